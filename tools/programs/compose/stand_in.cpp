// A service whose image is not at hand: a program of the user's machine replaces it.
#include <fmt/format.h>

#include <algorithm>
#include <filesystem>

#include "sim/core/tree.hpp"
#include "tools/programs/compose/environment.hpp"
#include "tools/programs/compose/images.hpp"
#include "tools/programs/compose/service.hpp"
#include "tools/programs/rootfs/layout.hpp"

namespace sim::servers::compose {

namespace {

namespace fs = std::filesystem;
using manifests::compose::Field;

/// A stop signals the main process, which should not be a shell that only waits for the program.
std::string without_waiting_shell(const std::string& line) {
  const std::string first = line.substr(0, line.find(' '));
  const bool is_simple = line.find_first_of(";&|()\n") == std::string::npos && first.find('=') == std::string::npos;
  const bool is_program = !first.empty() && (first.find('/') != std::string::npos || is_installed(first));
  return is_simple && is_program ? "exec " + line : line;
}

class StandIn {
 public:
  explicit StandIn(const ServiceInput& input)
      : input_(&input), known_(input.line ? nullptr : known_image(tree::text(input.draft.settings, "image"))) {}

  Service read() && {
    add_files();
    if (input_->line) {
      tree::put(out_.config, "command", without_waiting_shell(*input_->line));
      out_.shown = *input_->line;
    } else {
      read_command();
    }
    read_healthcheck();
    const std::string_view usual_signal = known_ == nullptr ? "SIGTERM" : known_->stop_signal;
    tree::put(out_.config, "stop_signal", field("stop_signal").text().value_or(std::string(usual_signal)));
    if (field("user")) out_.unsimulated.insert("user");
    if (field("read_only")) out_.unsimulated.insert("read_only");
    describe();
    return std::move(out_);
  }

 private:
  Field field(const std::string& name) const { return input_->draft.definition[name]; }

  void describe() {
    const std::string reason = input_->line ? "--run" : input_->found.origin;
    const bool skips_entrypoint = input_->line || (known_ == nullptr && !field("entrypoint"));
    out_.origin = "a local program: " + reason;
    out_.assumed = fmt::format("a local program replaces the image of {}{} ({})", input_->draft.name,
                               skips_entrypoint ? ", and its ENTRYPOINT is skipped" : "", reason);
  }

  void refuse(const Field& where, const std::string& problem) const {
    where.wrong(fmt::format("{0}. Its image is not at hand: {1}\n  Give --pull, --image {2}=FILE, --run {2}=LINE or --without {2}",
                            problem, input_->line ? "--run replaces it" : input_->found.origin, input_->draft.name));
  }

  bool is_copied(const std::string& path) const {
    return std::ranges::any_of(copies_,
                               [&](const std::string& target) { return path == target || path.starts_with(target + "/"); });
  }

  void add_files() {
    const std::string folder = field("working_dir").text().value_or(known_ == nullptr ? "" : std::string(known_->folder));
    if (const Field build = field("build")) {
      const fs::path context = build_context(build);
      if (std::error_code none; !fs::is_directory(context, none)) return build.wrong("there is no folder " + context.string());
      copies_.push_back(folder.empty() ? std::string(rootfs::kHome) : folder);
      input_->mounts.copy(context, copies_.back(), out_);
      (input_->line ? out_.unsimulated : out_.gaps).insert("Dockerfile");
    }
    input_->mounts.apply(input_->table, out_);
    for (const auto& [target, mount] : input_->table) copies_.push_back(target);
    if (folder.empty()) return;
    tree::put(out_.config, "working_dir", folder);
    if (!is_copied(folder)) tree::append(out_.config, "folders", folder);
  }

  /// An image may have a program in another folder than this machine has.
  Words localized(Words words, const Field& where) const {
    std::string& program = words.front();
    if (const std::string named = text_with_values(where, program); !named.starts_with('-')) program = named;
    if (program.starts_with('/') && !is_copied(program) && !is_installed(program)) program = fs::path(program).filename();
    const bool may_be_there = program.find('/') != std::string::npos || program.starts_with('-') || known_ != nullptr ||
                              read_environment(input_->draft.definition).contains("PATH");
    if (!may_be_there && !is_installed(program))
      refuse(where, "this machine has no program " + program + " in /usr/bin or /usr/local/bin");
    return words;
  }

  /// Health checks too find the programs of a known image by its script.
  Words by_script(const char* step, Words words) const {
    if (known_ != nullptr) words.insert(words.begin(), {"/bin/sh", "/.image", step});
    return words;
  }

  void read_command() {
    Words words = words_in(field("entrypoint"));
    if (words == Words{""}) words.clear();
    const bool own_entry = static_cast<bool>(field("entrypoint"));
    std::ranges::copy(words_in(field("command")), std::back_inserter(words));
    if (words.empty() && known_ != nullptr) words = *split_command(known_->command);
    if (words.empty() || (known_ == nullptr && words.front().starts_with('-')))
      return refuse(input_->draft.where, "only the image knows its program");
    words = localized(std::move(words), field(own_entry ? "entrypoint" : "command"));
    out_.shown = line_of(words);
    tree::put(out_.config, "cmd", list_of(by_script(own_entry ? "exec" : "run", words)));
    if (known_ == nullptr) return;
    if (!is_installed(known_->program))
      refuse(field("image"), "a local program can replace it after: sudo apt-get install " + std::string(known_->package));
    tree::append(out_.config, "files", known_->script() + ":/.image");
    if (!own_entry) tree::put(out_.config, "setup", "exec " + line_of(by_script("setup", words)));
    // `redis-cli` or a script of the user's may run in the same image.
    const std::string own = split_command(known_->command)->front();
    out_.listens = !own_entry && (words.front().starts_with('-') || words.front() == own || words.front() == known_->program);
    if (out_.listens && known_->creates_database) tree::put(out_.config, "reuse", "setup");
  }

  void read_healthcheck() {
    const Words test = healthcheck_test(input_->draft);
    if (test.empty()) return;
    Words words(test.begin() + 1, test.end());
    if (test.front() == "CMD-SHELL") words.insert(words.begin(), {"/bin/sh", "-c"});
    words = by_script("exec", localized(std::move(words), field("healthcheck")["test"]));
    words.insert(words.begin(), "CMD");
    tree::put(out_.config, "healthcheck_test", list_of(words));
    out_.has_healthcheck = true;
  }

  const ServiceInput* input_;
  const Image* known_;               // nullptr: its command alone runs
  std::vector<std::string> copies_;  // the paths of a node that do not show the user's machine
  Service out_;
};

}  // namespace

Service as_stand_in(const ServiceInput& input) { return StandIn(input).read(); }

}  // namespace sim::servers::compose
