#include "sim/scenario/vocabulary.hpp"

#include <algorithm>

#include "sim/core/parse_json.hpp"

namespace sim::reading {

namespace {

class VocabularyBuilder {
 public:
  explicit VocabularyBuilder(const Registry& registry) : registry_(&registry) {}

  void add_inbox(std::span<const check::InboxEntry> inbox) {
    for (const check::InboxEntry& entry : inbox) (entry.is_timer ? out_.timers : out_.messages).push_back(entry);
  }

  void add_protocol(const check::SystemInfo& protocol, const Value& config) {
    added_.push_back(&protocol);
    add_inbox(protocol.inbox);
    for (const std::string& role : protocol.roles) out_.roles.push_back({.name = role, .fields = {}});
    if (protocol.role != nullptr && protocol.roles.empty()) out_.roles.push_back({.name = {}, .fields = {}, .names_itself = true});
    if (protocol.launches != nullptr) {
      for (const check::Launched& process : protocol.launches(config))
        add_inner(process.program.protocol, process.program.settings);
    }
    if (protocol.starts != nullptr) {
      for (const std::string& name : protocol.starts(config)) add_inner(name, "{}");
    }
  }

  Vocabulary take() { return std::move(out_); }

 private:
  void add_inner(const std::string& name, std::string_view settings) {
    const check::SystemInfo* protocol = registry_->find(name);
    if (protocol == nullptr || std::ranges::count(added_, protocol) > 0) return;
    const Result<Value> config = parse_json(settings);
    add_protocol(*protocol, config ? *config : Value(Value::Map{}));
  }

  const Registry* registry_;
  std::vector<const check::SystemInfo*> added_;
  Vocabulary out_;
};

}  // namespace

Vocabulary vocabulary_of(const Scenario& scenario) {
  VocabularyBuilder builder(*scenario.registry);
  for (const SystemPlan& system : scenario.systems) builder.add_protocol(*system.protocol, system.config);
  for (const ClientPlan& group : scenario.clients) builder.add_inbox(group.kind->inbox);
  return builder.take();
}

}  // namespace sim::reading
