// Lab: a lesson in stages, and a program that tests each stage.
//
// A lab is a folder with a file `lab.json`. There are three kinds. In an experiment, the student changes settings of a scenario.
// In a hunt, the student finds the decisive event of a failing run. In a build, the student writes C++ code, or a program in
// one of the lab's languages (language.hpp). It keeps its earlier editions (edition.hpp).
#pragma once

#include <cstdint>
#include <filesystem>
#include <limits>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "sim/core/describe.hpp"
#include "sim/core/result.hpp"
#include "sim/core/value.hpp"

namespace sim::cli::lab {

/// In a lab's folder. It has a folder for each earlier edition, named by its number.
inline constexpr std::string_view kEditionsFolder = "editions";
inline constexpr std::uint64_t kMaxEdition = 100;

enum class Kind : std::uint8_t { experiment, hunt, build };
SIM_DESCRIBE_ENUM(Kind, experiment, hunt, build)

/// A limit for a measure of a run.
struct Goal {
  std::string measure{};  ///< its full name, as in the report of `simulate run`. "clients.ok": the number of successful operations
  std::int64_t at_least = std::numeric_limits<std::int64_t>::min();
  std::int64_t at_most = std::numeric_limits<std::int64_t>::max();
  std::string promise{};  ///< the goal as a sentence
  SIM_DESCRIBE(Goal, measure, at_least, at_most, promise)
};

/// One scenario of a stage.
struct Trial {
  std::string scenario{};    ///< its file, in the lab's folder
  std::uint64_t seeds = 50;  ///< number of fixed seeds. A teacher's key adds the same number of secret ones
  bool fails = false;        ///< true: a claim must fail with at least one seed. false: all claims must hold with all seeds
  std::string about{};       ///< what must be true, if it is simpler than the words of the claims. With `fails`: the bug that the
                             ///< claims must find ("a store that forgets writes")
  SIM_DESCRIBE(Trial, scenario, seeds, fails, about)
};

/// A part of a lab that is solved and counted by itself.
struct Stage {
  std::string name{};   ///< in kebab-case
  std::string title{};  ///< a few words
  std::string task{};   ///< one or two sentences: what to do
  std::uint64_t minutes = 10;
  std::uint64_t points = 1;
  std::vector<std::string> hints{};       ///< each says a little more than the one before
  std::string explained{};                ///< the answer to the question at the end of the stage, for students who have solved it
  std::vector<std::string> claims{};      ///< the claims that this stage is about; empty: all. If another one is violated, the
                                          ///< mistake belongs to an earlier stage
  std::string run{};                      ///< a hunt: the bundle with the failing run
  std::vector<std::string> rules{};       ///< a hunt: rules of which one is missing in the run, one sentence each
  std::uint64_t missing = 0;              ///< a hunt: the number of that rule, from 1
  std::string first_digest{};             ///< a hunt: the digest of the run that answers were first given for
  std::vector<std::string> may_change{};  ///< an experiment: the only paths that may change, such as "systems.0.config"
  std::uint64_t most_changes = 0;         ///< maximum number of paths that change; 0: no limit
  std::vector<std::string> accepts{};     ///< an experiment: the right values of the first path in may_change; empty: any
  bool optional = false;                  ///< it comes after the others, is checked only on request, and is not graded
  bool withheld = false;                  ///< a hand-out lacks its `missing` or `accepts`, so only the teacher can judge it
  SIM_DESCRIBE(Stage, name, title, task, minutes, points, hints, explained, claims, run, rules, missing, first_digest, may_change,
               most_changes, accepts, optional, withheld)
};

/// A stage with its trials and the goals of its runs.
struct FullStage : Stage {
  std::vector<Trial> trials;
  std::vector<Goal> goals;
};

/// A language in which a lab can be solved. Its skeleton lies in the lab's folder of that name.
struct Language {
  std::string name{};
  std::vector<std::string> edit{};
  std::vector<std::string> build{};  ///< a command that runs in the student's folder; empty: there is nothing to build
  std::string program{};             ///< the file that runs
  std::uint64_t seeds = 0;           ///< a trial has at most so many; 0: no limit
  bool whole_folder = false;         ///< `grade` takes all other files of a submission too
  SIM_DESCRIBE(Language, name, edit, build, program, seeds, whole_folder)
};

/// The facts about a lab in `lab.json`, without its stages.
struct Facts {
  std::uint64_t number = 0;  ///< its place in the list
  std::string title{};
  Kind kind{};
  std::string teaches{};                  ///< what a student can do after it, as the end of "you can ..."
  std::vector<std::string> edit{};        ///< the files that the student changes
  std::vector<std::string> may_change{};  ///< the same for all stages that have no such list
  std::string module{};       ///< for its languages: the module that has the protocols of lab.cpp; empty: they are stock ones
  std::string continues{};    ///< the lab whose program it begins with, and whose languages it has; empty: none
  std::uint64_t edition = 1;  ///< it rises when the lab judges differently
  SIM_DESCRIBE(Facts, number, title, kind, teaches, edit, may_change, module, continues, edition)
};

struct Lab : Facts {
  std::filesystem::path folder;  ///< with the original files
  std::vector<FullStage> stages;
  std::vector<Language> languages;
  std::optional<Language> language;   ///< that of this student; empty: C++, or none
  std::vector<std::string> left_out;  ///< the files of C++ that a student with a language does not get
  std::filesystem::path skeletons{};  ///< has a folder for each language: `folder`, or that of the first lab that it continues
  std::filesystem::path newest{};     ///< in an earlier edition: the folder of the newest one

  bool is_earlier_edition() const { return !newest.empty(); }
  /// The lab's folder among those of the other labs.
  const std::filesystem::path& root() const { return is_earlier_edition() ? newest : folder; }
  std::string name() const { return root().filename().string(); }
  /// The stages before the first optional one. Only they count for minutes() and points().
  std::span<const FullStage> required() const;
  std::uint64_t minutes() const;
  std::uint64_t points() const;
  bool edits(const std::string& file) const;
  /// The stage that a violation of `claim` in stage `at` belongs to: the same one, or an earlier one. Both count from 0. An empty
  /// name belongs to the same stage.
  std::size_t stage_of(const std::string& claim, std::size_t at) const;
  /// The files that a student gets, in order. `lab.json` is not one of them, because it contains the hints.
  std::vector<std::string> files() const;
  /// The content of such a file, as students get it: without names of mutants, and without links to other folders.
  Result<std::string> content(const std::string& file) const;
};

/// The same document, in which names of mutants do not tell what they do.
std::string hide_mutants(std::string document);

/// Reads a lab. Error: `where` is a file with a JSON path in it.
Result<Lab> read_lab(const std::filesystem::path& folder);
/// The same for a folder in kEditionsFolder of `newest`.
Result<Lab> read_earlier_edition(const Lab& newest, const std::filesystem::path& folder);

/// The place of the labs, and of the package that a student's program is built with.
struct Home {
  std::filesystem::path labs;
  std::filesystem::path package;  ///< empty: there is none
};
/// The home that belongs to this program. Empty: it was copied without its labs.
Home own_home();
/// `labs`: another folder of labs; empty: the labs that belong to this program. Returns nothing if there are none (reported on
/// stderr).
std::optional<Home> find_home(const std::string& labs);

/// All labs, by number. Mistakes in labs are reported on stderr. Returns nothing if there is no lab without a mistake.
std::optional<std::vector<Lab>> all_labs(const Home& home);

}  // namespace sim::cli::lab
