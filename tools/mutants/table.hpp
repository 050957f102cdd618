// The file of `simulate mutants --table`: a data file, or a table in a page. Internal to tools/mutants.
#pragma once

#include <optional>
#include <string>
#include <vector>

namespace sim::cli {

/// A row for each scenario. Its first cell is the scenario's name.
struct MutantRows {
  struct Title {
    std::string text;
    bool number = false;
  };
  std::vector<Title> titles;
  std::vector<std::vector<std::string>> rows;
};

/// A file whose name ends in .tsv keeps the rows of other scenarios, and need not exist yet. In a Markdown page, the whole table
/// between two marker lines is replaced. Errors are reported on stderr.
class MutantTable {
 public:
  static std::optional<MutantTable> read(const std::string& path);
  bool names(const std::string& scenario) const;
  bool write(const MutantRows& fresh) const;

 private:
  std::string path_;
  std::string before_;  // the page around the table
  std::string table_;
  std::string after_;
};

}  // namespace sim::cli
