#include "tools/programs/servers/compose/service.hpp"

#include <algorithm>
#include <filesystem>

#include "sim/core/tree.hpp"
#include "tools/host/report/words.hpp"
#include "tools/programs/servers/compose/images.hpp"

namespace sim::servers::compose {

namespace {

namespace fs = std::filesystem;
using manifests::compose::Draft;
using manifests::compose::Field;
using Words = std::vector<std::string>;

constexpr Duration kLongestProbe = 10_s;  // a check that began during a fault must end while the service has time to return

/// Compose splits a command as a shell does, but expands nothing. Nothing: a quote is not closed.
std::optional<Words> split_command(std::string_view text) {
  Words out;
  bool in_word = false;
  char quote = 0;
  for (std::size_t i = 0; i < text.size(); ++i) {
    const char c = text[i];
    const bool blank = quote == 0 && (c == ' ' || c == '\t' || c == '\n' || c == '\r');
    if (!blank && !in_word) out.emplace_back();
    in_word = !blank;
    if (blank) continue;
    if (c == '\\' && quote != '\'' && i + 1 < text.size()) {
      out.back() += text[++i];
    } else if (c == quote) {
      quote = 0;
    } else if (quote == 0 && (c == '\'' || c == '"')) {
      quote = c;
    } else {
      out.back() += c;
    }
  }
  return quote == 0 ? std::optional(out) : std::nullopt;
}

/// Of a command, which a later file replaces as a whole.
Words words_in(Field field) {
  field.earlier.clear();
  if (field.value->list() == nullptr) {
    const std::optional<Words> words = split_command(field.text().value_or(""));
    if (!words) field.wrong("a quote is not closed");
    return words.value_or(Words());
  }
  Words out;
  for (const Field& item : field.items()) out.push_back(item.text().value_or(""));
  return out;
}

std::string line_of(const Words& words) {
  std::string out;
  for (const std::string& word : words) out.append(out.empty() ? "" : " ").append(cli::shell_quoted(word));
  return out;
}

/// From the folder of the file that has the field.
fs::path path_beside(const Field& field, const std::string& path) {
  std::error_code none;
  return fs::weakly_canonical(fs::absolute(fs::path(field.source->document.file).parent_path() / path, none), none);
}

class Reader {
 public:
  Reader(const Draft& draft, const std::string& out)
      : draft_(&draft), fields_(&draft.definition), image_(known_image(tree::text(draft.settings, "image"))) {
    std::error_code none;
    out_folder_ = fs::weakly_canonical(fs::absolute(out, none), none);
  }

  Service read(const std::optional<std::string>& line) && {
    if (line) image_ = nullptr;
    folder_ = field("working_dir").text().value_or(image_ == nullptr ? "" : std::string(image_->folder));
    read_build();
    for (const Field& volume : field("volumes").items()) read_volume(volume);
    if (!folder_.empty() && !is_copied(folder_)) tree::append(out_.config, "folders", folder_);
    read_environment();
    read_names();
    if (line) {
      tree::put(out_.config, "command", in_folder(*line));
      out_.shown = *line;
    } else {
      read_command();
    }
    read_healthcheck();
    read_ending();
    note_unsimulated();
    return std::move(out_);
  }

 private:
  Field field(const std::string& name) const { return (*fields_)[name]; }

  std::string in_folder(const std::string& line) const {
    return folder_.empty() ? line : "cd " + cli::shell_quoted(folder_) + " || exit; " + line;
  }

  // ---- files ----
  bool is_copied(const std::string& path) const {
    return std::ranges::any_of(targets_, [&](const std::string& it) { return path == it || path.starts_with(it + "/"); });
  }

  /// A folder with results or a history is listed entry by entry, so that a later run finds the same files.
  void copy(const fs::path& source, const std::string& target) {
    std::error_code none;
    if (source == out_folder_ || source.filename() == ".git") return;
    const bool has_out = out_folder_.string().starts_with((source / "").string());
    if (!has_out && !fs::exists(source / ".git", none)) return tree::append(out_.config, "files", source.string() + ":" + target);
    std::set<fs::path> entries;
    for (const fs::directory_entry& entry : fs::directory_iterator(source, none)) entries.insert(entry.path());
    tree::append(out_.config, "folders", target);
    for (const fs::path& entry : entries) copy(entry, target + "/" + entry.filename().string());
  }

  void read_build() {
    const Field build = field("build");
    if (!build) return;
    const fs::path context = path_beside(build, (build.value->map() == nullptr ? build : build["context"]).text().value_or("."));
    if (std::error_code none; !fs::is_directory(context, none)) return build.wrong("there is no folder " + context.string());
    targets_.push_back(folder_.empty() ? "/node" : folder_);
    copy(context, targets_.back());
    out_.unsimulated.insert("Dockerfile");
  }

  void read_volume(const Field& volume) {
    const bool long_form = volume.value->map() != nullptr;
    const std::string text = long_form ? "" : volume.text().value_or("");
    const std::size_t colon = text.find(':');
    const std::string rest = colon == std::string::npos ? text : text.substr(colon + 1);
    const std::string source =
        long_form ? volume["source"].text().value_or("") : text.substr(0, colon == std::string::npos ? 0 : colon);
    std::string target = long_form ? volume["target"].text().value_or("") : rest.substr(0, rest.find(':'));
    target = target.substr(0, target.find_last_not_of('/') + 1);
    if (!target.starts_with('/')) return volume.wrong("expected an absolute path in the container, other than /");
    const bool read_only = long_form ? volume["read_only"].flag().value_or(false) : rest.find(":ro") != std::string::npos;
    if (source.starts_with('~')) return volume.wrong("write the path without ~");
    const bool is_path = long_form ? volume["type"].text() == "bind" : source.starts_with('.') || source.starts_with('/');
    if (long_form && volume["type"].text() == "tmpfs") out_.unsimulated.insert("tmpfs");
    std::error_code none;
    const fs::file_status kind =
        is_path ? fs::status(path_beside(volume, source), none) : fs::file_status(fs::file_type::not_found);
    if (!source.empty() && !read_only && !fs::is_regular_file(kind)) out_.volumes.insert(source);
    if (!fs::exists(kind)) return tree::append(out_.config, "folders", target);  // Docker makes it too
    if (!fs::is_regular_file(kind) && !fs::is_directory(kind))
      return static_cast<void>(out_.unsimulated.insert("the volume " + source));
    targets_.push_back(target);
    copy(path_beside(volume, source), target);
  }

  // ---- names and variables ----
  void read_environment() {
    manifests::compose::Variables variables;
    for (const Field& file : field("env_file").items()) {
      const bool long_form = file.value->map() != nullptr;
      const auto text = manifests::compose::read_named_file((long_form ? file["path"] : file).path().value_or(""));
      if (!text && (!long_form || file["required"].flag().value_or(true))) file.wrong(text.error().what);
      for (auto& [name, value] : manifests::compose::read_variables(text ? *text : "")) variables[name] = std::move(value);
    }
    for (const Field& layer : field("environment").layers()) {
      const auto inherit = [&](const std::string& name) {
        if (layer.source->variables.contains(name)) {
          variables[name] = layer.source->variables.at(name);
        } else {
          layer.findings->unset.insert(name);
        }
      };
      for (const std::string& name : layer.value->map() == nullptr ? Words() : layer.keys()) {
        if (layer[name]) variables[name] = layer[name].text().value_or("");
        if (!layer[name]) inherit(name);
      }
      for (const Field& item : layer.value->map() == nullptr ? layer.items() : std::vector<Field>()) {
        const std::string text = item.text().value_or("");
        const std::size_t equals = text.find('=');
        if (equals != std::string::npos) variables[text.substr(0, equals)] = text.substr(equals + 1);
        if (equals == std::string::npos) inherit(text);
      }
    }
    for (const auto& [name, value] : variables) tree::append(out_.config, "env", std::string(name).append("=").append(value));
    own_path_ = variables.contains("PATH");
  }

  void read_names() {
    std::vector<Field> names{field("container_name"), field("hostname")};
    const Field networks = field("networks");
    for (const std::string& network : networks.value->map() == nullptr ? Words() : networks.keys())
      std::ranges::copy(networks[network]["aliases"].items(), std::back_inserter(names));
    for (const Field& name : names) {
      if (const auto text = name.text(); text && *text != draft_->name) tree::append(out_.config, "aliases", *text);
    }
  }

  // ---- commands ----
  /// An image may have a program in another folder than this machine has.
  Words localized(Words words, const Field& where) const {
    std::string& program = words.front();
    if (program.starts_with('/') && !is_copied(program) && !is_installed(program)) program = fs::path(program).filename();
    const bool may_be_there = program.find('/') != std::string::npos || program.starts_with('-') || own_path_ || image_ != nullptr;
    if (!may_be_there && !is_installed(program)) {
      where.wrong("this machine has no program " + program + " in /usr/bin or /usr/local/bin. Install it, or give --run " +
                  draft_->name + "=LINE or --without " + draft_->name);
    }
    return words;
  }

  /// Health checks too find the programs of an image by its script.
  std::string by_image(std::string_view step, const Words& words) const {
    if (image_ == nullptr) return in_folder("exec " + line_of(words));
    return in_folder("exec sh /.image " + std::string(step) + " " + line_of(words));
  }

  void read_command() {
    Words words = words_in(field("entrypoint"));
    const bool own_entry = static_cast<bool>(field("entrypoint"));
    std::ranges::copy(words_in(field("command")), std::back_inserter(words));
    if (words.empty() && image_ != nullptr) words = *split_command(image_->command);
    if (words.empty() || (image_ == nullptr && words.front().starts_with('-'))) {
      return draft_->where.wrong("only the image knows its program, and no image is run. Give --run " + draft_->name +
                                 "=LINE or --without " + draft_->name +
                                 ". Local programs stand for these images: " + known_image_names());
    }
    words = localized(std::move(words), field(own_entry ? "entrypoint" : "command"));
    out_.shown = line_of(words);
    tree::put(out_.config, "command", by_image(own_entry ? "exec" : "run", words));
    if (image_ == nullptr) return;
    if (!is_installed(image_->program))
      field("image").wrong("a local program stands for it. Install that: sudo apt-get install " + std::string(image_->package));
    tree::append(out_.config, "files", image_->script() + ":/.image");
    if (!own_entry) tree::put(out_.config, "setup", by_image("setup", words));
    // `redis-cli` or a script of the user's may run in the same image.
    const std::string own = split_command(image_->command)->front();
    serves_ = !own_entry && (words.front().starts_with('-') || words.front() == own || words.front() == image_->program);
  }

  void read_healthcheck() {
    const Field test = field("healthcheck")["test"];
    if (draft_->unchecked || !test) return;
    Words words = test.value->list() == nullptr ? Words{"CMD-SHELL", test.text().value_or("")} : words_in(test);
    if (words.size() < 2 || (words[0] != "CMD" && words[0] != "CMD-SHELL"))
      return test.wrong("expected CMD or CMD-SHELL, and a command");
    words = words[0] == "CMD" ? localized({words.begin() + 1, words.end()}, test) : Words{"sh", "-c", words[1]};
    tree::put(out_.config, "healthcheck", by_image("exec", words));
    const Duration timeout = manifests::compose::time_at(draft_->settings, "healthcheck/timeout", kLongestProbe);
    tree::put(out_.config, "probe_timeout", to_text(std::clamp(timeout, Duration{10_ms}, kLongestProbe)));
  }

  void read_ending() {
    const auto is_tcp = [](const Field& port) { return port.value->to_json().find("udp") == std::string::npos; };
    const bool listens =
        serves_ || std::ranges::any_of(field("ports").items(), is_tcp) || std::ranges::any_of(field("expose").items(), is_tcp);
    const std::string restart = tree::text(draft_->settings, "restart", "no");
    if (draft_->job) return tree::put(out_.config, "on_exit", "done");
    if (listens) tree::put(out_.config, "listens", true);
    if (restart != "no") tree::put(out_.config, "on_exit", "restart");
    const bool serves = listens || tree::has(out_.config, "healthcheck");
    if (!serves && (restart == "no" || restart == "on-failure")) tree::put(out_.config, "may_finish", true);
  }

  void note_unsimulated() {
    static const std::set<std::string> kRead{"build",    "command",     "container_name", "depends_on", "entrypoint",
                                             "env_file", "environment", "expose",         "extends",    "healthcheck",
                                             "image",    "labels",      "ports",          "profiles",   "restart",
                                             "scale",    "volumes",     "working_dir"};
    for (const std::string& key : fields_->keys()) {
      if (!key.starts_with("x-") && !kRead.contains(key) && key != "deploy") out_.unsimulated.insert(key);
    }
    for (const std::string& key : field("deploy").keys()) {
      if (key != "replicas" && key != "restart_policy") out_.unsimulated.insert("deploy." + key);
    }
  }

  const Draft* draft_;
  const Field* fields_;
  const Image* image_;  // nullptr: its command alone runs
  fs::path out_folder_;
  std::string folder_;  // its working directory; empty: /node
  Words targets_;       // of copies
  bool own_path_ = false;
  bool serves_ = false;  // it runs the server of its image
  Service out_;
};

}  // namespace

Service service_of(const Draft& draft, const std::optional<std::string>& line, const std::string& out) {
  return Reader(draft, out).read(line);
}

}  // namespace sim::servers::compose
