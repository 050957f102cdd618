// Acceptance: findings that the user knows of and lives with. They are listed, get no fix, and do not fail the drill.
#pragma once

#include <map>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "tools/drill/baseline.hpp"
#include "tools/drill/result.hpp"

namespace sim::drill {

/// Its value is a list of rules, with commas or spaces between them.
inline constexpr std::string_view kAcceptAnnotation = "faultline.dev/accept";

enum class AcceptedBy : std::uint8_t { annotation, baseline };

struct AcceptedFinding {
  Rule rule{};
  std::string what{};
  Occurrence occurrence{};
  AcceptedBy by{};
  std::string reason{};
};

/// An acceptance without effect.
struct UnusedAcceptance {
  std::string rule{};  ///< as it was typed
  std::string object{};
  AcceptedBy by{};
};

class Acceptances {
 public:
  void add_baseline(const std::vector<BaselineEntry>& entries);
  /// The annotation of the object, and that of its pod template, since many charts let their users set only this one.
  void add_annotations(const Value& manifest);
  /// The same for an object of a scenario. A service of a compose file has a label instead.
  void add_annotations(const DrilledObject& object);

  /// Whether a finding of that rule on that object is accepted, at least as a warning.
  bool covers(Rule rule, const DrilledObject& object) const;

  /// Takes the accepted occurrences out of the findings. One counts as accepted on the object that it blames, or on its workload.
  std::vector<AcceptedFinding> take_from(DrillResult& result);
  /// After take_from().
  std::vector<UnusedAcceptance> unused() const;

 private:
  struct Entry {
    bool only_warning = false;
    std::string reason{};
    bool used = false;
  };
  struct Key {
    std::string rule;
    std::string object;
    AcceptedBy by;
    friend auto operator<=>(const Key&, const Key&) = default;
  };

  void add_rules(const Value& listed, const std::string& object);
  /// Marks all entries that name it as used, and returns the first that accepts it. nullptr: there is none.
  const std::pair<const Key, Entry>* use(Rule rule, const Occurrence& occurrence, const DrillResult& result);

  std::map<Key, Entry> entries_;
};

}  // namespace sim::drill
