#include "tools/images/engine.hpp"

#include <fcntl.h>
#include <fmt/ranges.h>
#include <sys/mman.h>

#include <algorithm>
#include <array>
#include <filesystem>
#include <sstream>

#include "tools/host/os/launcher.hpp"
#include "tools/host/os/spawn.hpp"
#include "tools/host/os/terminal.hpp"
#include "tools/images/cache.hpp"
#include "tools/images/dockerfile.hpp"
#include "tools/images/ignore_file.hpp"
#include "tools/images/limits.hpp"
#include "tools/images/process_group.hpp"
#include "tools/images/unpack.hpp"

namespace sim::images {

namespace fs = std::filesystem;

namespace {

using Command = std::vector<std::string>;

enum class Tool : std::uint8_t { docker, podman, buildah };
constexpr std::array kTools{Tool::docker, Tool::podman, Tool::buildah};

std::string name_of(Tool tool) { return std::array{"docker", "podman", "buildah"}[static_cast<std::size_t>(tool)]; }

struct Reply {
  bool ok = false;
  std::string out{};
  std::string errors{};
};

constexpr std::uint64_t kTailBytes = 1200;

std::string last_lines(Extent file, std::uint64_t max_bytes = kTailBytes) {
  file.offset = file.size - std::min(file.size, max_bytes);
  file.size -= file.offset;
  std::string text = file.text();
  text.erase(text.find_last_not_of(" \r\n") + 1);
  if (file.offset > 0) text.erase(0, text.find('\n') + 1);
  return text;
}

using Environment = std::map<std::string, std::string>;

std::vector<std::string> environment_with(const Environment& changes) {
  std::vector<std::string> variables;
  for (const std::string& variable : cli::whole_environment()) {
    if (!changes.contains(variable.substr(0, variable.find('=')))) variables.push_back(variable);
  }
  for (const auto& [name, value] : changes) variables.push_back(fmt::format("{}={}", name, value));
  return variables;
}

enum class Output : std::uint8_t { separate, with_errors };

Reply ask(Tool tool, Command command, Output output = Output::separate, const Environment& changes = {}) {
  command.insert(command.begin(), name_of(tool));
  File out(checked(::memfd_create("stdout", MFD_CLOEXEC), "start", command[0]));
  File errors(checked(::memfd_create("stderr", MFD_CLOEXEC), "start", command[0]));
  ::fcntl(errors.fd(), F_SETFL, O_APPEND);  // several processes write there
  const ProcessGroup group;
  const cli::Spawn plan{.arguments = std::move(command),
                        .environment = environment_with(changes),
                        .descriptors = {cli::Spawn::kNull, output == Output::separate ? out.fd() : errors.fd(), errors.fd()},
                        .family = cli::Spawn::Family::group,
                        .group = group.id()};
  const cli::Spawned child = cli::spawn(plan);
  if (!child) return {.errors = child.error == ENOENT ? "it is not installed" : child.why()};
  const bool ok = group.wait_for_success(child.pid);
  return {
      .ok = ok, .out = last_lines(Extent::of(std::move(out)), kMaxJsonBytes), .errors = last_lines(Extent::of(std::move(errors)))};
}

void perform(Tool tool, const Command& command, const std::string& task) {
  const cli::Waiting waiting(task);
  const Reply reply = ask(tool, command, Output::with_errors);
  if (!reply.ok) fail("{} failed while {}:\n{}", name_of(tool), task, reply.errors);
}

struct Engine {
  std::optional<Tool> tool{};
  std::string why_none{};
};

Engine choose_engine() {
  const char* variable = std::getenv("FAULTLINE_ENGINE");
  const std::string wanted = variable == nullptr ? "" : variable;
  if (wanted == "none") return {.why_none = "FAULTLINE_ENGINE is none"};
  std::vector<std::string> reasons;
  for (const Tool tool : kTools) {
    if (!wanted.empty() && wanted != name_of(tool)) continue;
    // Each needs the daemon or the store.
    const Reply reply =
        ask(tool, tool == Tool::docker ? Command{"version"} : Command{"images", "--quiet", "--filter", "label=faultline"});
    if (reply.ok) return {.tool = tool};
    if (!wanted.empty()) fail("FAULTLINE_ENGINE is {}, which does not work: {}", wanted, reply.errors);
    reasons.push_back(name_of(tool) + ": " + reply.errors.substr(reply.errors.rfind('\n') + 1));
  }
  if (!wanted.empty()) fail("FAULTLINE_ENGINE: found \"{}\", expected docker, podman, buildah or none", wanted);
  return {.why_none = fmt::format("no container engine works ({})", fmt::join(reasons, "; "))};
}

const Engine& engine() {
  static const Engine chosen = choose_engine();
  return chosen;
}

/// A tool must not take it for an option, a path or a URL.
void validate_reference(const std::string& reference) {
  const auto is_alphanumeric = [](char c) { return std::isalnum(static_cast<unsigned char>(c)) != 0; };
  const auto is_allowed = [&](char c) {
    return is_alphanumeric(c) || std::string_view("._-/:@").find(c) != std::string_view::npos;
  };
  if (!is_alphanumeric(reference[0]) || !std::all_of(reference.begin(), reference.end(), is_allowed) ||
      reference.find(":/") != std::string::npos)
    fail("found \"{}\", expected the name of an image, such as redis:7", reference);
}

/// A name without a registry means Docker Hub in a compose file. Podman and Buildah would search, ask or refuse.
std::string with_registry(const std::string& reference) {
  const std::string first = reference.substr(0, reference.find('/'));
  if (first == reference) return "docker.io/library/" + reference;
  return first == "localhost" || first.find_first_of(".:") != std::string::npos ? reference : "docker.io/" + reference;
}

/// Nothing: the store lacks it.
std::optional<std::string> stored_id(Tool tool, const std::string& reference) {
  validate_reference(reference);
  const Reply reply =
      ask(tool, tool == Tool::buildah ? Command{"inspect", "--type", "image", "--format", "{{.FromImageID}}", reference}
                                      : Command{"image", "inspect", "--format", "{{.Id}}", reference});
  if (reply.ok) return "sha256:" + hex_of(is_digest(reply.out) ? reply.out : "sha256:" + reply.out);
  for (const char* phrase : {"No such image", "image not known"}) {
    if (reply.errors.find(phrase) != std::string::npos) return std::nullopt;
  }
  fail("{} cannot inspect {}: {}", name_of(tool), reference, reply.errors);
}

std::optional<std::string> stored_or_pulled_id(Tool tool, const std::string& reference, Pull pull) {
  if (auto id = stored_id(tool, reference); id || pull == Pull::never) return id;
  perform(tool, {"pull", "--quiet", with_registry(reference)}, "pulling " + reference);
  auto id = stored_id(tool, with_registry(reference));
  if (!id) fail("{} has pulled {}, but its store lacks it", name_of(tool), reference);
  return id;
}

/// With Docker's containerd store, `id` is that of a manifest and not of the configuration: hence the alias.
const Image& exported(Tool tool, const std::string& id, const std::string& source) {
  if (const Image* image = find_cached(id)) return *image;
  if (const Image* image = find_by_alias(id)) return *image;
  const Scratch scratch("export-" + hex_of(id));
  if (const Image* image = find_by_alias(id)) return *image;  // by the process that was waited for
  const std::string path = scratch.path() + "/image";
  // Only the transport dir: converts no configuration, so the id and the health check stay.
  perform(tool,
          tool == Tool::docker ? Command{"image", "save", "--output", path, id}
                               : Command{"push", "--quiet", "--remove-signatures", hex_of(id), "dir:" + path},
          "exporting " + source);
  const Image& image = unpack(path, source);
  add_alias(id, image);
  remove_older_versions(source, kMaxCachedVersions);
  return image;
}

/// Docker's ids of its images: those of the repository of `name` first, and in each part the newest first.
std::vector<std::string> listed_ids(const std::string& name) {
  const Command list_all{"image", "ls", "--quiet", "--no-trunc", "--all"};
  Command list_repository = list_all;
  list_repository.back() = name.substr(0, std::min(name.find('@'), name.find(':', name.rfind('/') + 1)));
  std::vector<std::string> ids;
  for (const Command& command : {list_repository, list_all}) {
    std::istringstream lines(ask(Tool::docker, command).out);
    for (std::string id; ids.size() < kMaxSearchedImages && std::getline(lines, id);) {
      if (is_digest(id) && std::ranges::count(ids, id) == 0) ids.push_back(id);
    }
  }
  return ids;
}

/// The containerd store knows no ids of configurations, so only a saved image shows its own. Null: no image has it.
const Image* search_containerd_store(const std::string& wanted, const std::string& name) {
  const cli::Waiting waiting("searching Docker's images for " + short_id(wanted));
  for (const std::string& id : listed_ids(name)) {
    if (find_cached(id) != nullptr) return nullptr;  // the classic store, which would have known the wanted id
    if (find_by_alias(id) != nullptr) continue;      // it is cached, unlike the wanted one
    const Scratch scratch;
    const std::string path = scratch.path() + "/image";
    if (!ask(Tool::docker, {"image", "save", "--output", path, id}).ok) continue;
    const Result<std::string> found = result_of("", [&] { return read_manifest(Members(Extent::open(path))).id; });
    if (found && *found == wanted) return &unpack(path, name);
    if (found && *found == id) return nullptr;  // the classic store again
  }
  return nullptr;
}

/// Empty: the engine has all that the build needs.
std::string missing_inputs(Tool tool, const Build& build, Pull pull) {
  if (!fs::is_directory(build.context)) fail("the build context {} is not a folder", build.context);
  const Extent dockerfile = Extent::open(build.dockerfile);
  if (dockerfile.size > kMaxDockerfileBytes) fail("it has more than {} KiB", kMaxDockerfileBytes >> 10U);
  BuildInputs inputs = inputs_of(dockerfile.text(), build);
  if (tool == Tool::docker && !inputs.frontend.empty()) inputs.images.insert(inputs.frontend);
  std::vector<std::string> missing;
  for (const std::string& reference : inputs.images) {
    if (!stored_or_pulled_id(tool, reference, pull)) missing.push_back(reference);
  }
  for (const std::string& name : inputs.remote_contexts) {
    if (pull == Pull::never) missing.push_back("the remote context " + name);
  }
  if (missing.empty()) return {};
  return fmt::format("the build needs {}, which {} does not have; --pull downloads what is missing", fmt::join(missing, ", "),
                     name_of(tool));
}

Environment build_environment(Tool tool) {
  if (tool != Tool::docker) return {};
  const Reply context = ask(tool, {"context", "show"});
  const bool is_name = context.ok && context.out.find(' ') == std::string::npos;  // an old Docker prints its help
  return {{"BUILDX_BUILDER", is_name ? context.out : ""},  // only the builder of the context looks into the store
          {"DOCKER_BUILDKIT", "1"},                        // the legacy builder pulls for stages that nobody needs
          {"DOCKER_DEFAULT_PLATFORM", ""},                 // base images of another platform would be pulled
          {"BUILDX_NO_DEFAULT_ATTESTATIONS", "1"}};        // they give each build a new id
}

/// The Dockerfile, or a copy of it with an extended ignore file beside it, which each engine prefers to that of the context.
/// --ignorefile would not do: Docker lacks it, and with it Podman 4.3 misses the patterns that begin with a slash.
std::string dockerfile_for(Tool tool, const Build& build, const Scratch& scratch) {
  const IgnoreFiles files = tool == Tool::docker ? IgnoreFiles::dockerignore : IgnoreFiles::containerignore_first;
  const std::optional<std::string> patterns = extended_ignore_file(build, files);
  if (!patterns) return fs::absolute(build.dockerfile);
  std::string copy = scratch.path() + "/Dockerfile";
  write_at(create_file(copy), 0, Extent::open(build.dockerfile).text());
  write_at(create_file(copy + ".dockerignore"), 0, *patterns);
  return copy;
}

/// A value goes through the environment, since any user can read a command line.
void add_secrets(const Build& build, Command& command, Environment& environment) {
  for (const auto& [id, secret] : build.secrets) {
    if (secret.file.empty()) {
      const std::string variable = fmt::format("FAULTLINE_SECRET_{}", environment.size());
      environment[variable] = secret.value;
      command.push_back(fmt::format("--secret=id={},env={}", id, variable));
    } else {
      command.push_back(fmt::format("--secret=id={},src={}", id, secret.file));
    }
  }
}

/// Without the context, which comes last.
Command build_command(Tool tool, const Build& build, const Scratch& scratch, const std::string& id_file) {
  Command command{"build", "--file=" + dockerfile_for(tool, build, scratch), "--iidfile=" + id_file};
  // OCI's format has no HEALTHCHECK and no SHELL.
  if (tool != Tool::docker) command.insert(command.end(), {"--layers", "--force-rm", "--format=docker", "--pull=never"});
  if (!build.target.empty()) command.push_back("--target=" + build.target);
  if (!build.tag.empty()) command.push_back("--tag=" + build.tag);
  for (const std::string& arg : build.args) command.push_back("--build-arg=" + arg);
  for (const auto& [name, context] : build.contexts) command.push_back(fmt::format("--build-context={}={}", name, context));
  return command;
}

Lookup run_build(Tool tool, const Build& build) {
  const std::string& source = build.tag.empty() ? build.dockerfile : build.tag;
  const Scratch scratch;
  const std::string id_file = scratch.path() + "/id";
  Command command = build_command(tool, build, scratch, id_file);
  Environment environment = build_environment(tool);
  add_secrets(build, command, environment);
  command.push_back(fs::absolute(build.context));
  std::optional<cli::Waiting> waiting("building " + source);
  const Reply reply = ask(tool, command, Output::with_errors, environment);
  waiting.reset();
  for (const char* phrase : {"the buildx component is missing", "unknown flag: --build-context"}) {
    if (!reply.ok && tool == Tool::docker && reply.errors.find(phrase) != std::string::npos)
      return {.why_absent = "docker needs its plug-in buildx to build it"};
  }
  if (!reply.ok) fail("{} failed while building {}:\n{}", name_of(tool), source, reply.errors);
  auto id = stored_id(tool, last_lines(Extent::open(id_file)));
  if (!id && !build.tag.empty()) id = stored_id(tool, build.tag);  // the containerd store knows no ids of configurations
  if (!id) fail("{} has built {}, but its store lacks it", name_of(tool), source);
  return {.image = exported(tool, *id, source)};
}

}  // namespace

bool has_engine() {
  const Result<bool> works = result_of("", [] { return engine().tool.has_value(); });
  return works && *works;
}

Result<Lookup> stored_image(const std::string& reference, Pull pull) {
  return result_of(reference, [&]() -> Lookup {
    if (!engine().tool) return {.why_absent = engine().why_none};
    const Tool tool = *engine().tool;
    if (const auto id = stored_or_pulled_id(tool, reference, pull)) return {.image = exported(tool, *id, reference)};
    return {.why_absent = fmt::format("{0} has no image {1}; `simulate test --pull` or `{0} pull {2}` downloads it", name_of(tool),
                                      reference, with_registry(reference))};
  });
}

Result<Lookup> built_image(const Build& build, Pull pull) {
  return result_of(build.dockerfile, [&]() -> Lookup {
    if (!engine().tool) return {.why_absent = engine().why_none};
    const Tool tool = *engine().tool;
    if (std::string why = missing_inputs(tool, build, pull); !why.empty()) return {.why_absent = std::move(why)};
    return run_build(tool, build);
  });
}

Result<std::string> why_unbuildable(const Build& build) {
  return result_of(build.dockerfile,
                   [&] { return engine().tool ? missing_inputs(*engine().tool, build, Pull::never) : engine().why_none; });
}

Result<Lookup> stored_image_by_id(const std::string& id, const std::string& former_name) {
  Result<Lookup> lookup = stored_image(id, Pull::never);
  if (!lookup || lookup->image || engine().tool != Tool::docker) return lookup;
  return result_of(id, [&]() -> Lookup {
    const std::string& name = former_name.empty() ? id : former_name;
    validate_reference(name);
    const Image* image = search_containerd_store(id, name);
    return image == nullptr ? *lookup : Lookup{.image = *image};
  });
}

}  // namespace sim::images
