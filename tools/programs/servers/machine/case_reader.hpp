// CaseReader: finds the cases of test runners in what one command prints and writes.
#pragma once

#include <deque>
#include <map>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "tools/programs/guest/test_case.hpp"

namespace sim::servers {

class CaseReader {
 public:
  static constexpr std::size_t kMaxCases = 5'000;
  static constexpr std::size_t kMaxNameBytes = 300;
  static constexpr std::size_t kMaxMessageBytes = 8'000;
  static constexpr std::size_t kMaxXmlBytes = std::size_t{32} << 20U;

  CaseReader() = default;
  CaseReader(const CaseReader&) = delete;
  CaseReader& operator=(const CaseReader&) = delete;

  /// Of `go test` with -v or -json, of TAP, or of Node's reporter `spec`. Any other line is passed over.
  void read_line(std::string_view line);
  /// A document that is not JUnit XML is passed over.
  void read_xml(std::string_view document);

  /// Their names differ, and each is one line.
  std::vector<guest::TestCase> cases() const;
  /// Why cases may be missing, as predicates about the node.
  const std::set<std::string>& remarks() const { return remarks_; }

 private:
  struct GoPackage {
    std::map<std::string, guest::TestCase*> latest{};  // by name
    std::vector<guest::TestCase*> all{};
    guest::TestCase* current = nullptr;
  };
  struct JunitParser;
  using Suites = std::map<std::size_t, std::string>;  // full names, by indent
  struct TapPoint {
    guest::TestCase test{};
    bool is_subtest = false;
  };
  /// Other programs print "ok" too, so a test point counts only with a version line or a plan, and that may come last.
  struct Tap {
    bool was_seen = false;      // from then on, a point with a number always counts
    bool has_version = false;   // and no plan yet
    std::size_t due = 0;        // the points that a leading plan still promises
    std::size_t unplanned = 0;  // the points that a trailing plan would cover. Neither counts subtests
    std::deque<TapPoint> unconfirmed{};
    Suites suites{};
  };

  guest::TestCase& add(guest::TestCase test);
  void read_go_json(std::string_view line);
  void read_go(GoPackage& package, std::string_view line);
  void read_tap(std::size_t indent, std::string_view text);
  void read_tap_plan(std::size_t count);
  void read_tap_point(std::size_t indent, std::string_view text);
  void read_spec(std::size_t indent, std::string_view text);
  void read_spec_failure(std::string_view line);
  static void open_suite(Suites& suites, std::size_t indent, std::string_view name);
  /// With the names of the suites around it. Those that are indented as far have ended.
  static std::string nested_name(Suites& suites, std::size_t indent, std::string_view name);

  std::deque<guest::TestCase> cases_;  // pointers to them stay valid
  guest::TestCase surplus_;            // stands for all beyond the limit
  std::set<std::string> remarks_;
  std::map<std::string, GoPackage> go_;  // only -json mixes the lines of several
  Suites spec_suites_;
  guest::TestCase* described_ = nullptr;  // by the next block of YAML in TAP
  Tap tap_;
  bool is_in_yaml_ = false;
  std::vector<guest::TestCase> unconfirmed_;   // other tools print the marks of spec too, but not its summary
  std::vector<guest::TestCase*> unexplained_;  // spec prints its failures after the summary
  guest::TestCase* explained_ = nullptr;       // by the next lines of that list
};

}  // namespace sim::servers
