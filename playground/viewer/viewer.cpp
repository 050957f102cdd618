#include "playground/viewer/viewer.hpp"

#include <GLES3/gl3.h>
#include <emscripten.h>

#include <algorithm>

#include "backends/imgui_impl_opengl3.h"
#include "playground/host/request.hpp"
#include "playground/page.hpp"
#include "playground/viewer/input.hpp"
#include "playground/viewer/state.hpp"
#include "sim/core/parse_json.hpp"
#include "sim/core/tree.hpp"
#include "tools/host/files/source.hpp"
#include "tools/host/os/terminal.hpp"
#include "viz/app/canvas.hpp"
#include "viz/app/start.hpp"
#include "viz/panels/actions.hpp"
#include "viz/panels/panels.hpp"

namespace playground {

namespace {

using sim::cli::Exit;

constexpr double kSliceSeconds = 0.1;   // of a frame, for runs that are not over. Only the viewer waits, not the page
constexpr std::uint64_t kPiece = 2000;  // events between two looks at the clock
constexpr std::size_t kMaxForks = 32;   // of a link; each is a whole run in memory

struct Viewer {
  viz::Door door;
  viz::Ui ui;
  viz::ViewOptions options;
  viz::Glyphs glyphs;
  Places places;
  bool started = false;  ///< the options are applied
  bool drawn = false;
  float scale = 0;    ///< of the fonts
  std::string state;  ///< as it was last sent
};

Viewer& viewer() {
  static Viewer one;
  return one;
}

void send(const char* kind, std::string_view text) { page_send(kind, text.data(), text.size()); }

std::unique_ptr<viz::Session> session_of(sim::cli::RunSource& source) {
  if (source.trace) {
    auto timeline = read_trace(source, [](std::string_view) {});
    if (!timeline) return nullptr;
    source.notice = timeline->notice;
    return std::make_unique<viz::Session>(*std::move(timeline), source.path);
  }
  viz::Wish wish{.seed = source.seed};
  if (source.bundle) wish.decisions = source.bundle->decisions;
  wish.scenario =
      std::make_shared<const sim::Scenario>(source.bundle ? std::move(source.bundle->scenario) : *std::move(source.scenario));
  return std::make_unique<viz::Session>(std::move(wish));
}

/// Each fork is the JSON of its decisions. Returns the first mistake, or an empty text.
std::string add_forks(viz::Session& session, const std::vector<std::string>& forks) {
  if (forks.size() > kMaxForks) return "a link has at most " + std::to_string(kMaxForks) + " forks";
  if (!forks.empty() && !session.branch(0).live()) return "a trace cannot be forked";
  for (const std::string& text : forks) {
    viz::Wish wish = session.branch(0).wish();
    const auto value = sim::parse_json(text);
    const auto decisions = value ? sim::read_decisions(*value, *wish.scenario, "") : value.error();
    if (!decisions) return "fork: " + decisions.error().where + ": " + decisions.error().what;
    wish.decisions = *decisions;
    const std::size_t number = session.add(std::move(wish));
    session.branch(number).origin = "fork " + std::to_string(number);
  }
  return {};
}

viz::Door browser_door() {
  viz::Door door;
  door.save = [](const viz::Branch& branch, const std::string& path) {
    const std::string bundle = sim::cli::bundle_of(*branch.wish().scenario, *branch.report(), branch.wish().decisions);
    send("save", sim::Value(sim::Value::Map{{"name", path}, {"text", bundle}}).to_json());
    return std::string();
  };
  door.save_scenario = [](const std::string& name, const std::string& text, std::uint64_t seed) -> sim::Result<std::string> {
    send("scenario", sim::Value(sim::Value::Map{{"name", name}, {"text", text}, {"seed", std::to_string(seed)}}).to_json());
    return std::string("The scenario is in the editor, where Ctrl+Z brings the earlier text back.");
  };
  door.read = [](const std::string& path) -> std::optional<std::string> {
    auto bytes = sim::cli::read_bytes(path);
    return bytes ? std::optional(*std::move(bytes)) : std::nullopt;
  };
  door.fonts = {"/fonts/DejaVuSans.ttf"};
  return door;
}

viz::ViewOptions options_of(const sim::Value& request) {
  const auto text = [&](std::string_view key) { return sim::tree::text(sim::tree::at(request, "view"), key); };
  viz::ViewOptions out;
  out.at = text("at");
  out.zoom = text("zoom");
  out.panel = text("panel");
  out.node = text("node");
  out.find = text("find");
  out.lanes = text("lanes");
  out.actor = text("actor");
  out.follow = text("follow");
  out.caption = text("caption");
  out.of_lab = sim::tree::flag(request, "ofLab");
  out.curves = texts_of(request, "curves");
  return out;
}

void rescale(Viewer& it, float scale) {
  it.scale = scale;
  it.ui.rescaled = false;
  it.ui.fonts = viz::make_fonts(it.door, it.ui.font_scale * scale, it.glyphs);
#if IMGUI_VERSION_NUM < 19200  // later backends renew their texture themselves
  if (it.drawn) {
    ImGui_ImplOpenGL3_DestroyFontsTexture();
    ImGui_ImplOpenGL3_CreateFontsTexture();
  }
#endif
  apply(*it.ui.theme, it.ui.fonts.scale);
}

void go_on(Viewer& it, double seconds) {
  const double until = sim::cli::wall_seconds() + kSliceSeconds;
  while (it.ui.running() && sim::cli::wall_seconds() < until) advance(it.ui, kPiece);
  play_on(it.ui, std::min(seconds, 0.1));
  if (!it.started && !it.ui.running()) {
    it.started = true;
    if (const std::string error = start(it.ui, it.options); !error.empty()) say(it.ui, error, true);
  }
  take_reasons(it.ui);
}

void paint(Viewer& it, int width, int height) {
  it.places.clear();
  ImGui_ImplOpenGL3_NewFrame();
  it.drawn = true;
  ImGui::NewFrame();
  draw(it.ui);
  ImGui::Render();
  if (viz::request_missing(it.glyphs)) it.ui.rescaled = true;
  glViewport(0, 0, width, height);
  const ImVec4 ground = ImGui::ColorConvertU32ToFloat4(it.ui.theme->background);
  glClearColor(ground.x, ground.y, ground.z, 1);
  glClear(GL_COLOR_BUFFER_BIT);
  ImGui_ImplOpenGL3_RenderDrawData(ImGui::GetDrawData());
}

}  // namespace

viz::Ui& the_ui() { return viewer().ui; }

Exit open_viewer(const sim::Value& request, const sim::Registry& registry) {
  auto source =
      sim::cli::open_source(sim::tree::text(request, "path"), number_of(request, "seed"), texts_of(request, "sets"), registry);
  std::unique_ptr<viz::Session> session = source ? session_of(*source) : nullptr;
  if (session == nullptr) return Exit::usage;
  session->branch(0).origin = source->label;
  session->branch(0).notice = source->notice;
  if (const std::string mistake = add_forks(*session, texts_of(request, "forks")); !mistake.empty()) {
    sim::cli::complain(mistake);
    return Exit::usage;
  }
  if (source->bundle) send("bundle", sim::tree::pretty(recipe_of(session->branch(0))));

  Viewer& it = viewer();
  it.door = browser_door();
  it.options = options_of(request);
  it.ui.door = &it.door;
  it.ui.places = &it.places;
  if (sim::tree::flag(request, "light")) it.ui.theme = &viz::light_theme();
  ImGui::CreateContext();
  ImGui::GetIO().IniFilename = nullptr;
  ImGui::GetIO().LogFilename = nullptr;
  const auto copy = [](auto* /*context*/, const char* text) { send("copy", text); };
#if IMGUI_VERSION_NUM >= 19110
  ImGui::GetPlatformIO().Platform_SetClipboardTextFn = copy;
#else
  ImGui::GetIO().SetClipboardTextFn = copy;
#endif
  map_keys();
  ImGui_ImplOpenGL3_Init("#version 300 es");
  open_session(it.ui, std::move(session));
  return Exit::ok;
}

/// Draws a frame of so many pixels, `seconds` after the last. Returns whether the picture moves by itself.
extern "C" EMSCRIPTEN_KEEPALIVE bool viewer_frame(int width, int height, float scale, double seconds) {
  Viewer& it = viewer();
  ImGuiIO& io = ImGui::GetIO();
  io.DisplaySize = ImVec2(static_cast<float>(width), static_cast<float>(height));
  io.DeltaTime = std::max(static_cast<float>(seconds), 0.001F);
  go_on(it, seconds);
  if (it.ui.rescaled || scale != it.scale) rescale(it, scale);
  paint(it, width, height);
  // Scenarios are chosen on the page.
  if (it.ui.picker.open) send("pick", "");
  it.ui.picker.open = false;
  std::string state = state_of(it.ui).to_json();
  if (it.started && state != it.state) {
    send("state", state);
    it.state = std::move(state);
  }
  return it.ui.running() || it.ui.play.on || it.ui.rescaled || io.WantTextInput;
}

/// Sends the active branch as a recipe.
extern "C" EMSCRIPTEN_KEEPALIVE void viewer_recipe() {
  const viz::Ui& ui = the_ui();
  send("recipe", recipe_of(ui.session->branch(ui.active)).to_json());
}

/// Sends the places of the last frame's buttons and fields.
extern "C" EMSCRIPTEN_KEEPALIVE void viewer_places() { send("places", value_of(viewer().places).to_json()); }

}  // namespace playground
