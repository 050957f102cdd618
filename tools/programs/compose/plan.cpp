#include "tools/programs/compose/plan.hpp"

#include <fmt/chrono.h>
#include <fmt/format.h>

#include <algorithm>
#include <ctime>
#include <filesystem>

#include "sim/core/tree.hpp"
#include "sim/scenario/default_nemesis.hpp"
#include "sim/scenario/fault_classes.hpp"
#include "tools/images/engine.hpp"
#include "tools/manifests/compose_links.hpp"
#include "tools/programs/compose/environment.hpp"
#include "tools/programs/compose/selection.hpp"
#include "tools/programs/compose/service.hpp"
#include "tools/programs/rootfs/test_commands.hpp"

namespace sim::servers::compose {

namespace {

using manifests::compose::Draft;
using manifests::compose::group_name;
using manifests::compose::Project;
using manifests::compose::with_commas;

constexpr Duration kFaultsBegin = 5_s;
constexpr Duration kFaultsStop = 30_s;
constexpr Duration kLongestStart = 600_s;
constexpr Duration kMaxGrace = 10_s;  // a stop must fit between the other faults
/// A back-off of five minutes is slow, but it is not stuck.
constexpr Duration kPatience = 360_s;
constexpr std::int64_t kMostNodes = 100;  // each is a process with its own namespaces

void read_project(Project& project, const std::vector<cli::TextFile>& files, const cli::TestOptions& options) {
  std::vector<Error>& errors = project.findings.errors;
  std::vector<yaml::Document> documents;
  manifests::add_documents(documents, files, errors);
  for (const yaml::Document& document : documents) {
    const bool is_override = &document != documents.data();
    if (!is_override && !tree::has(document.value, "services") && !tree::has(document.value, "include"))
      errors.push_back(document.mistake("", "this is no compose file: it has no \"services\""));
    if (errors.empty()) project.add(document);
  }
  if (errors.empty() && project.services.empty()) errors.push_back({files.front().path, "found no service"});
  if (!errors.empty()) return;
  for (Draft& draft : project.services) manifests::compose::read_service(draft);
  if (!errors.empty()) return;
  manifests::compose::check_declarations(project.root);
  manifests::compose::link_under_profiles(project, active_profiles(project, options));
}

/// Whether the image or a mount has the folder of Antithesis's test commands.
bool has_test_commands(const Value& config, const std::optional<images::Image>& image) {
  if (image && !image->rootfs.empty() && rootfs::brings_test_commands({.source = image->rootfs, .target = ""})) return true;
  return std::ranges::any_of(tree::items(config, "files"), [](const Value& file) {
    const std::string entry = tree::text(file, "");
    const std::size_t colon = entry.rfind(':');
    return rootfs::brings_test_commands({.source = entry.substr(0, colon), .target = entry.substr(colon + 1)});
  });
}

/// Their entry scripts create a database in the first start, and skip that later. Other containers gain nothing from a reused disk,
/// and MongoDB's shutdown alone costs more than many starts.
bool creates_database(const images::Image& image) {
  static const std::set<std::string> kServers{"postgres", "mysqld", "mariadbd"};
  return !image.config.cmd.empty() && kServers.contains(image.config.cmd.front());
}

bool is_rabbitmq(const images::Image& image) {
  return !image.config.cmd.empty() && image.config.cmd.front().ends_with("rabbitmq-server");
}

/// What `--set` gives to nemesis.at, if that leaves any time for a start.
std::optional<std::string> stated_begin_of_faults(const cli::TestOptions& options) {
  std::optional<std::string> begin;
  for (const std::string& set : options.sweep.sets) {
    if (set.starts_with("nemesis.at=") || set.starts_with("/nemesis/at=")) begin = set.substr(set.find('=') + 1);
  }
  const auto time = parse_duration(begin.value_or(""));
  return time && *time > Duration{} ? begin : std::nullopt;
}

class Planner {
 public:
  Planner(Project& project, const cli::TestOptions& options, const Observed& observed)
      : project_(&project), options_(&options), observed_(&observed) {}

  Plan plan(const std::string& name, ImageFinder* finder) && {
    read_options();
    check_size(name);
    find_images(finder);
    if (!errors().empty()) return {.errors = errors()};
    tree::put(out_.scenario, "name", name);
    if (options_->store_packets) tree::put(out_.scenario, "stored_packets", "bytes");
    read_services();
    fit_start_period();
    for (const Draft& draft : project_->services) {
      if (runs(draft)) add_system(draft);
      if (!runs(draft)) left_out_.push_back(draft.name);
    }
    out_.traffic = read_traffic(*project_, out_.scenario, *options_);
    if (!errors().empty()) return {.errors = errors()};
    add_nemesis();
    add_grace_periods();
    if (!options_->crash_first_start) {
      spare_first_starts();
      if (!options_->no_nemesis) spare_insides_of_stock_servers();
    }
    add_times();
    add_caveats();
    return std::move(out_);
  }

 private:
  std::vector<Error>& errors() { return project_->findings.errors; }

  void assume(std::string text) { tree::append(out_.scenario, "remarks", std::move(text)); }

  void read_options() {
    date_ = options_->date;
    if (date_.empty()) date_ = fmt::format("{:%F}", fmt::gmtime(std::time(nullptr)));
    replacements_ = select_services(*project_, *options_);
    if (const auto timeout = parse_duration(options_->test_timeout)) test_timeout_ = *timeout;
    if (test_timeout_ <= Duration{} || test_timeout_ >= manifests::compose::kLongestRun)
      errors().push_back({"--test-timeout", "expected a duration between 0s and 48h, such as 5min"});
    read_patience();
    read_fault_options();
    if (options_->test_at.empty()) return;
    const auto time = parse_duration(options_->test_at);
    if (time) test_at_ = *time;
    if (!time) errors().push_back({"--test-at", time.error().what});
  }

  void read_patience() {
    if (options_->patience.empty()) return;
    const auto patience = parse_duration(options_->patience);
    if (patience) patience_ = *patience;
    if (!patience || patience_ < 1_s || patience_ > 3'600_s)
      errors().push_back({"--patience", "expected a duration between 1s and 1h, such as 10min"});
  }

  bool is_surveyed() const { return !observed_->habits.empty(); }
  Habits habits_of(const std::string& name) const {
    return observed_->habits.contains(name) ? observed_->habits.at(name) : Habits();
  }

  std::int64_t count_nodes() const {
    std::int64_t nodes = 0;
    for (const Draft& draft : project_->services) nodes += runs(draft) ? replicas_of(draft) : 0;
    return nodes;
  }

  void check_size(const std::string& name) {
    if (count_nodes() > kMostNodes)
      errors().push_back({name, fmt::format("at most {} containers can run as real servers", kMostNodes)});
    if (std::ranges::none_of(project_->services, [](const Draft& draft) { return runs(draft) && !draft.job; }))
      errors().push_back({name, "no service is left that runs on, so faults would hit nothing"});
  }

  // A Dockerfile may begin with the image of a dependency. No build is worth its time after a mistake.
  void find_images(ImageFinder* finder) {
    for (const Draft* draft : start_order(*project_)) {
      const bool is_wanted = finder != nullptr && errors().empty() && !replacements_.lines.contains(draft->name);
      images_[draft->name] = is_wanted ? finder->find(*draft, *project_, replacements_.images) : FoundImage();
    }
  }

  // Docker does not start a container again that has done its work, but a fault would.
  void add_observed_jobs() {
    const auto runs_on = [&](const Draft& draft) { return runs(draft) && !draft.job && !observed_->finished.contains(draft.name); };
    if (std::ranges::none_of(project_->services, runs_on)) return;
    for (Draft& draft : project_->services) {
      if (draft.job || !observed_->finished.contains(draft.name)) continue;
      draft.job = true;
      assume(draft.name + " is a job, since it soon exits with 0");
    }
  }

  void read_services() {
    add_observed_jobs();
    awaited_ = awaited_services(*project_);
    std::map<std::string, Words> image_volumes;
    std::map<std::string, MountTable> tables;
    std::set<std::string> running;
    Mounts mounts(options_->sweep.out);
    const std::string project = project_->name();
    for (const Draft* draft : start_order(*project_)) {
      running.insert(draft->name);
      if (const auto& image = images_.at(draft->name).image) image_volumes[draft->name] = image->config.volumes;
      tables[draft->name] = mounts_of(*draft, *project_, image_volumes);
      mounts.count(tables.at(draft->name), replicas_of(*draft));
    }
    for (const auto& [name, table] : tables) {
      const auto line = replacements_.lines.contains(name) ? std::optional(replacements_.lines.at(name)) : std::nullopt;
      services_[name] = service_of({.draft = *project_->find(name),
                                    .found = images_.at(name),
                                    .table = table,
                                    .mounts = mounts,
                                    .line = line,
                                    .was_listening = observed_->listening.contains(name),
                                    .habits = habits_of(name),
                                    .project = project,
                                    .root = project_->root,
                                    .running = running});
    }
  }

  // Rounded up, so that a slightly slower start gives the same faults.
  void fit_start_period() {
    for (const auto& [name, service] : services_) {
      if (!is_surveyed()) start_period_ = std::clamp(service.start_period, start_period_, kLongestStart);
    }
    const Duration needed = observed_->start + 1_s;  // in another seed, it may just miss a health check
    if (needed <= kFaultsBegin + start_period_) return;
    start_period_ = kFaultsBegin * (observed_->start.ns / kFaultsBegin.ns + 1);
    assume("the services start within " + to_text(start_period_) + ", as they do without faults");
  }

  Value::List node_names(const Draft& draft) const {
    Value::List out;
    for (std::int64_t i = 1; i <= replicas_of(draft); ++i) {
      std::string name = fmt::format("{}-{}", draft.name, i);
      while (project_->find(name) != nullptr) name += "n";
      out.emplace_back(name);
    }
    return out;
  }

  void add_dependencies(const Draft& draft, Value& config) {
    for (const std::string& name : awaited_.at(draft.name)) tree::append(config, "depends_on", group_name(name));
    for (const auto& [name, where] : draft.dependencies) {
      const bool has_only_to_start = services_.contains(name) && !awaited_.at(draft.name).contains(name);
      if (has_only_to_start) tree::append(config, "starts_after", group_name(name));
    }
    for (const auto& [name, on] : draft.depends_on) {
      if (tree::text(on, "condition") != "healthy" || !services_.contains(name) || services_.at(name).has_healthcheck) continue;
      const auto& image = images_.at(name).image;
      if (!image) services_.at(draft.name).gaps.insert("the wait for " + name + "'s HEALTHCHECK");
      if (image && !image->id.empty() && tree::flag(on, "required", true))
        draft.dependencies.at(name).wrong("it waits for " + name +
                                          " to be healthy, but neither it nor its image has a health check");
    }
  }

  // All nodes share their names, while Docker gives a link's alias to one container alone.
  void add_link_aliases(const Draft& draft, Value& config) {
    for (const std::string& alias : link_aliases(*project_, draft.name)) {
      if (services_.contains(alias) || !link_aliases_.insert(alias).second)
        draft.where.wrong("a link calls it " + alias + ", which also names another service. That is not simulated");
      tree::append(config, "aliases", alias);
    }
  }

  bool is_retried(const Draft& draft) const { return draft.job && draft.name != options_->exit_code_from; }

  /// False: the user has chosen local programs throughout.
  bool uses_images() const {
    return std::ranges::any_of(images_, [](const auto& found) { return found.second.image.has_value(); }) || images::has_engine();
  }

  PlannedService described(const Draft& draft, const Service& service) const {
    const auto& image = images_.at(draft.name).image;
    PlannedService out{.name = draft.name,
                       .system = group_name(draft.name),
                       .command = service.shown,
                       .origin = service.origin,
                       .gaps = service.gaps,
                       .has_image = image.has_value(),
                       .is_unbuilt = image && image->id.empty(),
                       .is_stand_in = !image && !replacements_.lines.contains(draft.name),
                       .exposes_ports = image && !image->config.exposed_ports.empty(),
                       .inherits_healthcheck = service.inherits_healthcheck,
                       .is_job = draft.job,
                       .is_test = draft.name == options_->exit_code_from,
                       .listens = tree::flag(service.config, "listens"),
                       .must_run_on = service.must_run_on,
                       .habits = habits_of(draft.name)};
    out.needs_own_image = out.is_test && out.is_stand_in && uses_images();
    out.retries_only_after_faults = is_retried(draft) && tree::text(draft.settings, "restart", "no") == "no";
    out.reuses_first_start =
        image && creates_database(*image) && tree::flag(service.config, "listens") && !options_->crash_first_start;
    for (const auto& [name, where] : draft.dependencies) out.dependencies.insert(name);
    for (const auto& [name, other] : services_) {  // it changes the addresses at which others find it
      if (other.gaps.contains("network_mode")) out.gaps.insert("network_mode");
    }
    return out;
  }

  // One client runs the commands of all containers.
  void add_test_commands(const std::string& system) {
    if (tree::has(out_.scenario, "clients")) return;
    tree::append(out_.scenario, "clients", Value::Map{{"workload", "test-commands"}, {"target", system}});
  }

  void add_habits(const PlannedService& service, Value& config) {
    if (service.habits.ignores_ports && !service.habits.is_served)
      assume(service.name + " does not use the ports that the file gives it");
    if (service.is_job) return;
    if (service.habits.reports_setup) tree::put(config, "setup_complete", true);
    for (const Partner& partner : service.habits.partners) tree::append(config, "talks_to", partner.text());
  }

  void add_system(const Draft& draft) {
    Service& service = services_.at(draft.name);
    add_dependencies(draft, service.config);
    add_variable_origins(draft.definition, service.config);
    const PlannedService& planned = out_.services.emplace_back(described(draft, service));
    if (is_retried(draft)) tree::put(service.config, "retry", true);
    if (planned.retries_only_after_faults) assume("the job " + draft.name + " is run again if a fault makes it fail");
    if (planned.reuses_first_start) tree::put(service.config, "reuse", "first-start");
    if (tree::has(service.config, "reuse")) assume(draft.name + " creates the same database in every seed");
    if (!service.assumed.empty()) assume(service.assumed);
    add_link_aliases(draft, service.config);
    tree::put(service.config, "date", date_);
    if (planned.is_test) tree::put(service.config, "start_at", to_text(test_at()));
    if (planned.is_test) tree::put(service.config, "test_cases", true);
    const std::string name = group_name(draft.name);
    if (name != draft.name) tree::append(service.config, "aliases", draft.name);
    if (has_test_commands(service.config, images_.at(draft.name).image)) add_test_commands(name);
    add_habits(planned, service.config);
    if (!draft.job) targets_.push_back({.name = name, .nodes = static_cast<std::size_t>(replicas_of(draft))});
    if (tree::flag(service.config, "may_finish")) assume(draft.name + " may exit with 0, since it has no port and no health check");
    for (const std::string& field : service.unsimulated) unsimulated_[field].push_back(draft.name);
    for (const std::string& field : service.gaps) unsimulated_[field].push_back(draft.name);
    tree::append(out_.scenario, "systems",
                 Value::Map{{"name", name}, {"protocol", "servers"}, {"nodes", node_names(draft)}, {"config", service.config}});
  }

  void read_fault_options() {
    const auto select = [&](const char* key, const std::vector<std::string>& classes) {
      if (!classes.empty()) tree::put(fault_selection_, key, Value::List(classes.begin(), classes.end()));
    };
    select("without", options_->without_faults);
    select("only", options_->only_faults);
    if (const auto selection = reading::FaultSelection::of(fault_selection_); !selection)
      errors().push_back({"--" + selection.error().where + "-faults", selection.error().what});
  }

  void add_nemesis() {
    Value nemesis = reading::nemesis_for_servers(targets_, {.begin = kFaultsBegin + start_period_});
    for (const reading::Servers& system : targets_) {
      const Value one = Value::Map{{"random", std::int64_t{1}}, {"of", system.name}};
      const Value lasts = Value::Map{{"uniform", Value::List{"500ms", "6s"}}};
      tree::append(nemesis, "mix", Value::Map{{"kill", one}, {"for", lasts}, {"new_address", true}});
    }
    for (const auto& [key, classes] : tree::members(fault_selection_)) tree::slot(nemesis, key) = classes;
    tree::put(out_.scenario, "nemesis", std::move(nemesis));
  }

  // The entry scripts of PostgreSQL and MariaDB do not survive a crash while they create a database, and leave files unsynced. That
  // would fail each application that has one, and hide its own bugs. Whoever says when the faults begin spares stand-ins too.
  void spare_first_starts() {
    const Duration begin = kFaultsBegin + start_period_;
    const Duration first_fault = std::clamp(test_at(), Duration{1_ms}, begin);
    const std::optional<std::string> stated_begin = stated_begin_of_faults(*options_);
    std::set<std::string> spared;
    for (Value& system : tree::list_at(out_.scenario, "systems")) {
      if (tree::text(system, "config/on_exit") == "done") continue;
      const bool has_image = tree::has(system, "config/image");
      if (has_image) tree::put(system, "config/sync_at", to_text(first_fault - 1_ms));
      if (has_image || stated_begin) spared.insert(tree::text(system, "name"));
    }
    if (spared.empty()) return;
    Value::List& mix = tree::list_at(out_.scenario, "nemesis/mix");
    std::erase_if(mix, [&](const Value& fault) {
      return tree::has(fault, "at") && spared.contains(tree::text(fault, "crash/of") + tree::text(fault, "kill/of"));
    });
    for (Value& fault : mix) {
      if (tree::has(fault, "at") && tree::has(fault, "disk")) tree::put(fault, "at", stated_begin.value_or(to_text(begin)));
    }
    tree::append(out_.scenario, "not_simulated", "faults in the first start of a container (--crash-first-start)");
  }

  // The same holds for their later starts. PostgreSQL never starts again if it dies before it has filled its new PID file, and
  // RabbitMQ ends if its epmd is preempted before it listens.
  void spare_insides_of_stock_servers() {
    Value::List& mix = tree::list_at(out_.scenario, "nemesis/mix");
    for (const PlannedService& service : out_.services) {
      if (!is_stock_server(service)) continue;
      for (Value& fault : mix) {
        if (tree::has(fault, "at_call") && tree::at(fault, "crash").list() != nullptr)
          std::erase(tree::list_at(fault, "crash"), Value(service.system));
      }
      std::erase_if(mix, [&](const Value& fault) {
        const bool hits_only_it = tree::text(fault, "crash/of") + tree::text(fault, "kill/of") == service.system;
        const bool aims_at_call = tree::has(fault, "at_call") && (hits_only_it || tree::at(fault, "crash") == Value(Value::List()));
        const auto is_at_call = [](const Value& link) { return tree::has(link, "at_call"); };
        const bool leads_to_call =
            tree::text(fault, "partition/of") == service.system && std::ranges::any_of(tree::items(fault, "then"), is_at_call);
        return aims_at_call || leads_to_call || tree::text(fault, "preempt/of") == service.system;
      });
      tree::append(out_.scenario, "not_simulated", "faults that aim at the code of " + service.name + " (--crash-first-start)");
    }
  }

  bool is_stock_server(const PlannedService& service) const {
    const auto& image = images_.at(service.name).image;
    const bool is_database = tree::has(services_.at(service.name).config, "reuse");
    return is_database || (image && service.listens && is_rabbitmq(*image));
  }

  void add_grace_periods() {
    for (const Draft& draft : project_->services) {
      if (!runs(draft) || draft.job || !tree::has(draft.settings, "stop_grace_period")) continue;
      const Duration grace = manifests::compose::time_at(draft.settings, "stop_grace_period", {});
      if (grace > kMaxGrace && !options_->no_nemesis)
        unsimulated_["in the seeds, stop_grace_period beyond " + to_text(kMaxGrace)].push_back(draft.name);
      for (Value& fault : tree::list_at(out_.scenario, "nemesis/mix")) {
        if (tree::text(fault, "stop/of") != group_name(draft.name)) continue;
        tree::put(fault, "for", to_text(std::clamp(grace, Duration{1_ms}, kMaxGrace) * 5 / 4));
        tree::put(fault, "grace", "80%");
      }
    }
  }

  bool tests_at_once() const { return options_->no_nemesis && !options_->exit_code_from.empty(); }
  // A service may take its start period before the faults, and again after them.
  Duration faults_stop() const { return (tests_at_once() ? kFaultsBegin : kFaultsStop) + start_period_; }
  Duration recovery() const { return kRecovery + start_period_; }
  Duration test_at() const { return test_at_.value_or(tests_at_once() ? faults_stop() : faults_stop() + recovery() + back_off()); }
  /// What a restart policy may add after a crash loop.
  Duration back_off() const {
    const auto restarts = [](const auto& service) { return tree::text(service.second.config, "on_exit").starts_with("restart"); };
    return std::ranges::any_of(services_, restarts) ? Duration{10_s} : Duration{};
  }

  void add_times() {
    const std::string& test = options_->exit_code_from;
    const Duration quiet = test.empty() ? recovery() : std::max(recovery(), test_at() - faults_stop()) + test_timeout_;
    tree::put(out_.scenario, "duration", to_text(faults_stop() + quiet));
    tree::put(out_.scenario, "quiet", to_text(quiet));
    out_.faults_begin = Time{} + kFaultsBegin + start_period_;
    out_.recovery = recovery();
    out_.patience = patience_ + start_period_;
    const bool alone = std::ranges::count_if(project_->services, runs) == 1;  // then its claims are named after the protocol
    for (const Draft& draft : project_->services) {
      const std::string claim = (alone ? "servers" : group_name(draft.name)) + ".service-returns";
      const Duration bound = draft.name == test ? quiet : out_.patience;
      if (runs(draft) && bound != kRecovery) tree::slot(tree::slot(out_.scenario, "within"), claim) = to_text(bound);
    }
  }

  std::set<std::string> unreached_dependencies() const {
    std::set<std::string> names;
    for (const PlannedService& service : out_.services) {
      const auto needs_it = [&](const PlannedService& other) { return other.needs(service); };
      const auto reaches_it = [&](const PlannedService& other) { return other.habits.reached.contains(service.system); };
      if (!service.habits.is_served && std::ranges::any_of(out_.services, needs_it) &&
          std::ranges::none_of(out_.services, reaches_it))
        names.insert(service.name);
    }
    return names;
  }

  void add_caveats() {
    const auto leave_out = [&](std::string text) { tree::append(out_.scenario, "not_simulated", std::move(text)); };
    assume("a container that a fault ends is started again");
    for (const std::string& remark : remarks_on_variables(*project_)) assume(remark);
    if (options_->exit_code_from.empty() && !tree::has(out_.scenario, "clients"))
      leave_out("the data: no test writes or reads any (--exit-code-from)");
    if (options_->no_nemesis) leave_out("faults that no test asks for (--no-nemesis)");
    if (const std::set<std::string> names = unreached_dependencies(); is_surveyed() && !names.empty())
      leave_out("dependencies that no request has reached (--request): " + with_commas(names));
    if (!left_out_.empty()) leave_out("services that do not run: " + with_commas(left_out_));
    for (const auto& [field, services] : unsimulated_) leave_out(fmt::format("{} of {}", field, with_commas(services)));
  }

  Project* project_;
  const cli::TestOptions* options_;
  const Observed* observed_;
  Replacements replacements_;
  std::map<std::string, FoundImage> images_;  // these three have the services that run
  std::map<std::string, Service> services_;
  std::map<std::string, std::set<std::string>> awaited_;
  std::set<std::string> link_aliases_;
  std::optional<Duration> test_at_;
  Duration test_timeout_{};
  Duration patience_ = kPatience;
  std::string date_;                       // certificates of today are valid then
  Duration start_period_{};                // the longest
  Value fault_selection_;                  // "without" or "only", for the nemesis
  std::vector<reading::Servers> targets_;  // the systems that faults hit
  std::vector<std::string> left_out_;
  std::map<std::string, std::vector<std::string>> unsimulated_;  // the services, by field
  Plan out_;
};

}  // namespace

Plan plan_of(const std::vector<cli::TextFile>& files, const cli::TestOptions& options, ImageFinder* finder,
             const Observed& observed) {
  Project project;
  project.variable_options = {.env_files = options.env_files, .reads_shell = options.shell_env};
  read_project(project, files, options);
  if (!project.findings.errors.empty()) return {.errors = project.findings.errors, .warnings = remarks_on_variables(project)};
  Plan plan = Planner(project, options, observed).plan(std::filesystem::path(files.front().path).stem(), finder);
  plan.warnings = remarks_on_variables(project);
  return plan;
}

}  // namespace sim::servers::compose
