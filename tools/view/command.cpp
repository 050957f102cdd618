// simulate view: opens the viewer's window, or draws a picture of it.
#include <fmt/format.h>

#include "tools/host/os/terminal.hpp"

#include <algorithm>
#include <cerrno>
#include <cstdlib>
#include <filesystem>
#include <fstream>
#include <iterator>
#include <memory>
#include <utility>

#include "sim/core/tree.hpp"
#include "sim/scenario/lenient_json.hpp"
#include "tools/host/files/scenario_document.hpp"
#include "tools/host/files/scenario_file.hpp"
#include "tools/host/files/source.hpp"
#include "tools/host/os/exit.hpp"
#include "tools/host/os/files.hpp"
#include "tools/host/os/guard.hpp"
#include "tools/host/os/outputs.hpp"
#include "tools/host/os/program_context.hpp"
#include "tools/host/report/words.hpp"
#include "tools/lab/lab.hpp"
#include "tools/lab/progress.hpp"
#include "tools/view/command.hpp"
#include "tools/view/diagrams.hpp"
#include "viz/app/app.hpp"
#include "viz/model/offers.hpp"

namespace sim::cli {

namespace {

namespace fs = std::filesystem;

std::string member(const Value& document, std::string_view key) {
  const Value* found = document.find(key);
  return found == nullptr || found->text() == nullptr ? std::string() : *found->text();
}

/// Whether an element of the list `key` has the member `name`.
bool any_has(const Value& document, std::string_view key, std::string_view name) {
  return std::ranges::any_of(tree::items(document, key), [&](const Value& element) { return element.find(name) != nullptr; });
}

bool is_directed(const Value& scenario) {
  return any_has(scenario, "clients", "steps") || any_has(scenario, "faults", "fire") || any_has(scenario, "faults", "message");
}

/// Whether a file lies in a lab's folder or a student's, or one level below, where failed runs are kept.
bool is_in_lab(const std::string& path) {
  std::error_code error;
  const fs::path folder = fs::absolute(located(path), error).parent_path();
  const auto is_lab = [&](const fs::path& one) { return lab::has_progress(one) || fs::exists(one / "lab.json", error); };
  return is_lab(folder) || is_lab(folder.parent_path());
}

/// The scenarios of a folder, in the order of their paths.
std::vector<viz::Offer> offers_in(const fs::path& folder) {
  std::vector<viz::Offer> out;
  std::error_code error;
  for (fs::recursive_directory_iterator it(folder, error), end; !error && it != end; it.increment(error)) {
    if (it->path().extension() != ".json") continue;
    const auto text = read_file(it->path().string());
    const auto document = text.ok() ? parse_lenient_json(*text) : Result<Value>(text.error());
    if (!document.ok() || document->find("systems") == nullptr) continue;
    viz::Offer offer{
        it->path().string(), member(*document, "name"), member(*document, "description"), {}, member(*document, "expect")};
    if (const Value* systems = document->find("systems"); systems->list() != nullptr && !systems->list()->empty())
      offer.system = member(systems->list()->front(), "protocol");
    if (offer.name.empty()) offer.name = it->path().stem().string();
    offer.directed = is_directed(*document);
    offer.to_play = viz::is_to_play(*document);
    out.push_back(std::move(offer));
  }
  std::sort(out.begin(), out.end(), [](const viz::Offer& a, const viz::Offer& b) { return a.path < b.path; });
  return out;
}

/// The labs of this program, if it has some.
std::vector<viz::Offer> labs() {
  std::vector<viz::Offer> out;
  const lab::Home home = lab::own_home();
  const auto all = home.labs.empty() ? std::nullopt : lab::all_labs(home);
  for (const lab::Lab& it : all ? *all : std::vector<lab::Lab>()) {
    out.push_back({it.folder.string(),
                   it.title,
                   fmt::format("After this lab you can {}. Begin it in a terminal: simulate lab start {}", it.teaches, it.name()),
                   "labs: lessons in stages",
                   {},
                   true});
  }
  return out;
}

/// The first run of a lab. Error: its scenarios need a program that the student writes.
Result<std::string> first_run(const std::string& folder) {
  const auto it = lab::read_lab(folder);
  if (!it) return it.error();
  if (it->kind == lab::Kind::build) return Error{"", "in this lab you write the program: simulate lab start " + it->name()};
  const lab::FullStage& stage = it->stages.front();
  return (it->folder / (stage.run.empty() ? stage.trials.front().scenario : stage.run)).string();
}

/// The folder with the scenarios: the given folder, the current one, or that of the stock scenarios.
fs::path scenarios_of(const std::string& path) {
  if (!path.empty()) return located(path);
  std::error_code error;
  if (fs::is_directory("scenarios", error)) return "scenarios";
  return stock_folder();
}

std::string settings_path() {
  const char* config = std::getenv("XDG_CONFIG_HOME");
  const char* home = std::getenv("HOME");
  if (config != nullptr && *config != '\0') return std::string(config) + "/faultline/view.ini";
  return home == nullptr || *home == '\0' ? std::string() : std::string(home) + "/.config/faultline/view.ini";
}

std::shared_ptr<const Scenario> for_inspection(Scenario scenario) {
  context_or_default(scenario.program_context)->lists_unsynced = true;
  return std::make_shared<const Scenario>(std::move(scenario));
}

Result<viz::Wish> wish_of(std::string path, const std::vector<std::string>& sets, std::uint64_t seed, const Registry& registry) {
  if (fs::is_directory(path)) {
    const auto first = first_run(path);
    if (!first) return first.error();
    path = *first;
  }
  const auto text = read_file(located(path));
  if (!text.ok()) return Error{path, text.error().what};
  const auto document = parse_lenient_json(*text);
  if (document.ok() && has_kind(*document, "bundle")) {
    auto opened = open_bundle(path, *text, registry);
    if (!opened) return Error{path, "this bundle cannot be opened"};
    return viz::Wish{for_inspection(std::move(opened->scenario)), opened->bundle.seed, std::move(opened->decisions)};
  }
  const Converted whole = scenario_document(path, *text, sets, registry);
  if (!whole.errors.empty()) return whole.errors.front();
  Loaded loaded = load_scenario(whole.scenario, registry);
  if (!loaded.scenario) return loaded.errors.front();
  return viz::Wish{for_inspection(*std::move(loaded.scenario)), seed, {}};
}

std::string save_branch(const viz::Branch& branch, const std::string& path) {
  if (!branch.live() || branch.report() == nullptr) return "a trace is no run: it cannot be kept as a bundle";
  std::string why = write_file(path, bundle_at(path, *branch.wish().scenario, *branch.report(), branch.wish().decisions));
  if (why.empty()) may_replace(path);  // the user may save it again
  return why;
}

/// Into the current folder, under the first name that is free.
Result<std::string> save_scenario(const std::string& name, const std::string& text, std::uint64_t seed) {
  std::string path = file_in("", name, ".json");
  std::error_code error;
  for (int n = 2; fs::exists(fs::symlink_status(path, error)); ++n) path = file_in("", name, fmt::format("-{}.json", n));
  if (std::string why = write_document(path, text); !why.empty()) return Error{"", std::move(why)};
  const std::string command = run_command({.program = program_invocation_name, .path = path, .seed = seed, .sets = {}}, "view");
  print(command + "\n");  // it cannot be copied from the window
  return "Saved. To repeat the run: " + command;
}

std::vector<viz::Offer> picker_offers(const std::string& folder) {
  std::vector<viz::Offer> offers;
  if (folder.empty()) offers = labs();
  for (viz::Offer& scenario : offers_in(scenarios_of(folder))) offers.push_back(std::move(scenario));
  // The picker begins with the first offer selected.
  const std::vector<std::size_t> order = viz::matching_offers(offers, "");
  if (!order.empty()) {
    const auto first = offers.begin() + static_cast<std::ptrdiff_t>(order.front());
    std::rotate(offers.begin(), first, first + 1);
  }
  return offers;
}

viz::Door door_of(const Registry& registry) {
  viz::Door door;
  door.open = [&registry](const std::string& path, const std::vector<std::string>& sets, std::uint64_t seed) {
    return wish_of(path, sets, seed, registry);
  };
  door.save = save_branch;
  door.save_scenario = save_scenario;
  door.settings_path = settings_path();
  door.read = [](const std::string& path) -> std::optional<std::string> {
    auto text = read_file(located(path));
    if (!text.ok()) return std::nullopt;
    return *std::move(text);
  };
  door.write = [settings = door.settings_path](const std::string& path, const std::string& text) {
    std::error_code error;
    if (path == settings) {
      fs::create_directories(fs::path(path).parent_path(), error);
      may_replace(path);
    }
    return write_bytes(path, text).empty();  // a picture is not text
  };
  door.fonts = {"/usr/share/fonts/truetype/dejavu/DejaVuSans.ttf", "/usr/share/fonts/TTF/DejaVuSans.ttf",
                "/usr/share/fonts/dejavu-sans-fonts/DejaVuSans.ttf"};
  // Chinese, Japanese and Korean, where Debian, Arch and Fedora install them.
  door.fallback_fonts = {"/usr/share/fonts/truetype/wqy/wqy-microhei.ttc", "/usr/share/fonts/opentype/noto/NotoSansCJK-Regular.ttc",
                         "/usr/share/fonts/noto-cjk/NotoSansCJK-Regular.ttc",
                         "/usr/share/fonts/google-noto-sans-cjk-fonts/NotoSansCJK-Regular.ttc",
                         "/usr/share/fonts/truetype/droid/DroidSansFallbackFull.ttf"};
  return door;
}

/// A Wish from a scenario or a bundle.
viz::Wish wish_of(RunSource& source) {
  viz::Wish wish{nullptr, source.seed, {}};
  if (source.bundle) wish.decisions = source.bundle->decisions;
  wish.scenario = for_inspection(source.bundle ? std::move(source.bundle->scenario) : *std::move(source.scenario));
  return wish;
}

/// Adds the run of a file to a session, or begins one with it. False if this fails (reported on stderr).
bool add_run(RunSource& source, std::unique_ptr<viz::Session>& session) {
  std::string notice = source.notice;
  if (source.trace) {
    auto timeline = read_trace(source, [](std::string_view) {});
    if (!timeline) return false;
    notice = timeline->notice;
    if (!timeline->numbers.empty()) {
      notice += fmt::format(" The window counts only stored events: its last one, {}, is event {} of the run.",
                            timeline->numbers.size(), timeline->numbers.back());
    }
    if (session)
      session->add(*std::move(timeline), source.path);
    else
      session = std::make_unique<viz::Session>(*std::move(timeline), source.path);
  } else if (session) {
    session->add(wish_of(source));
  } else {
    session = std::make_unique<viz::Session>(wish_of(source));
  }
  viz::Branch& branch = session->branch(session->size() - 1);
  branch.origin = source.label;
  branch.notice = notice;
  return true;
}

/// Opens a session for the given file. nullptr if this fails (reported on stderr).
std::unique_ptr<viz::Session> session_of(const ViewArguments& arguments, const Registry& registry) {
  auto source = open_source(arguments.path, arguments.seed, arguments.sets, registry, which_run(arguments.stored, arguments.today));
  std::unique_ptr<viz::Session> out;
  if (!source || !add_run(*source, out)) return nullptr;
  if (arguments.beside.empty()) return out;
  auto other = open_source(arguments.beside, {}, {}, registry);
  if (other && other->scenario) other->seed = source->seed;
  return other && add_run(*other, out) ? std::move(out) : nullptr;
}

/// Reads "1280x800". False: it is not a size, or it is too small or too large to draw (reported on stderr).
bool read_size(const std::string& text, viz::ViewOptions& into) {
  constexpr int least = 320;
  constexpr int most = 8192;
  const std::size_t x = text.find('x');
  char* end = nullptr;
  const long width = std::strtol(text.c_str(), &end, 10);
  const bool first = end == text.c_str() + std::min(x, text.size());
  const long height = x == std::string::npos ? 0 : std::strtol(text.c_str() + x + 1, &end, 10);
  const bool good =
      first && x != std::string::npos && *end == '\0' && width >= least && width <= most && height >= least && height <= most;
  if (!good) {
    complain(fmt::format("--size: found \"{}\", expected a width and a height from {} to {} pixels, for example 1280x800", text,
                         least, most));
    return false;
  }
  into.width = static_cast<int>(width);
  into.height = static_cast<int>(height);
  return true;
}

}  // namespace

Exit view_run(const ViewArguments& arguments, const Registry& registry) {
  viz::ViewOptions options;
  if (!read_size(arguments.size, options) || !all_writable({arguments.screenshot})) return Exit::usage;
  if (!arguments.diagram.empty() && !can_write_diagram(arguments)) return Exit::usage;
  if (arguments.caption == viz::kAllCaptions && !arguments.screenshot.empty()) {
    complain("--caption all: --screenshot draws one picture. Give a number, or use --diagram");
    return Exit::usage;
  }
  options.at = arguments.at;
  options.past = arguments.past;
  options.zoom = arguments.zoom;
  options.panel = arguments.panel;
  options.node = arguments.node;
  options.find = arguments.find;
  options.lanes = arguments.lanes;
  options.actor = arguments.actor;
  options.curves = arguments.curves;
  options.fork = arguments.fork;
  options.follow = arguments.follow;
  options.why = arguments.why;
  options.caption = arguments.caption;
  if (arguments.scale_given) options.scale = viz::Scale::time;
  if (arguments.scale == "events") options.scale = viz::Scale::events;
  options.light = arguments.light;
  options.help = arguments.keys;
  std::error_code error;
  const std::string place = located(arguments.path);
  const bool picks = place.empty() || (fs::is_directory(place, error) && !is_manifest_folder(place));
  if (picks && (arguments.seed || !arguments.sets.empty() || !arguments.beside.empty() || arguments.stored || arguments.today ||
                !arguments.follow.empty() || !arguments.diagram.empty() || !arguments.caption.empty())) {
    complain(
        "--diagram, --caption, --stored, --today, --follow, --seed, --set and --beside are for a run: name one, or choose one in "
        "the window");
    return Exit::usage;
  }
  std::unique_ptr<viz::Session> session;
  if (!picks) {
    session = session_of(arguments, registry);
    if (!session) return Exit::usage;
    options.of_lab = is_in_lab(arguments.path);
  }
  viz::Door door = door_of(registry);
  if (!arguments.diagram.empty()) return write_diagrams(arguments, *session, door, options);
  const bool can_show_picker = picks || arguments.screenshot.empty();
  if (can_show_picker) door.offers = picker_offers(picks ? arguments.path : "");
  const std::string why = arguments.screenshot.empty() ? viz::window(std::move(session), door, options)
                                                       : viz::screenshot(session.get(), door, options, arguments.screenshot);
  if (why.empty()) return Exit::ok;
  complain("view: " + why);
  return Exit::usage;
}

void faultline_draw_svg(RunSource& source, const WantedSvg& wanted, DrawnSvg& out) {
  const Registry nothing_to_open;
  std::unique_ptr<viz::Session> session;
  out.status = DrawnSvg::Status::refused;
  if (add_run(source, session)) out = draw_part_as_svg(*session, door_of(nothing_to_open), wanted);
}

}  // namespace sim::cli
