// The window: GLFW and OpenGL 3 around the panels. It draws when the picture changes, and otherwise sleeps.
#include <algorithm>
#include <cmath>
#include <string_view>
#include <vector>

#include <GLFW/glfw3.h>

#if __has_include("backends/imgui_impl_glfw.h")
#include "backends/imgui_impl_glfw.h"
#include "backends/imgui_impl_opengl3.h"
#else
#include "imgui_impl_glfw.h"
#include "imgui_impl_opengl3.h"
#endif

#include "viz/app/detail/draw_lists.hpp"
#include "viz/app/detail/fonts.hpp"
#include "viz/app/start.hpp"
#include "viz/panels/actions.hpp"
#include "viz/panels/panels.hpp"
#include "viz/panels/unsaved.hpp"

namespace viz {

namespace {

constexpr double kFrame = 1.0 / 60;     // length of a frame in seconds, during an animation
constexpr double kRunFor = 0.012;       // seconds for which a run continues before the window looks for input
constexpr double kWorkPerFrame = 20;    // without input, a run gets this many times the duration of a frame before the next one
constexpr double kMaxProgressGap = 1;   // maximum seconds between two frames that show progress
constexpr double kPoll = 0.1;           // seconds between two checks for a change that sends no event
constexpr std::uint64_t kPiece = 2000;  // number of events between two checks of the clock
constexpr int kSettle = 6;              // frames after an event, until new parts know their size
constexpr int kMinWindow = 320;         // width and height, as for --size

std::string& glfw_error() {
  static std::string text;
  return text;
}

Key key_of(int key) {
  switch (key) {
    case GLFW_KEY_LEFT: return Key::left;
    case GLFW_KEY_RIGHT: return Key::right;
    case GLFW_KEY_UP: return Key::up;
    case GLFW_KEY_DOWN: return Key::down;
    case GLFW_KEY_HOME: return Key::home;
    case GLFW_KEY_END: return Key::end;
    case GLFW_KEY_ENTER:
    case GLFW_KEY_KP_ENTER: return Key::enter;
    case GLFW_KEY_ESCAPE: return Key::escape;
    case GLFW_KEY_PAGE_UP: return Key::page_up;
    case GLFW_KEY_PAGE_DOWN: return Key::page_down;
    default: return Key::character;
  }
}

/// The meaning of a key of the keypad without Num Lock.
Key keypad_key_of(int key) {
  switch (key) {
    case GLFW_KEY_KP_4: return Key::left;
    case GLFW_KEY_KP_6: return Key::right;
    case GLFW_KEY_KP_8: return Key::up;
    case GLFW_KEY_KP_2: return Key::down;
    case GLFW_KEY_KP_7: return Key::home;
    case GLFW_KEY_KP_1: return Key::end;
    case GLFW_KEY_KP_9: return Key::page_up;
    case GLFW_KEY_KP_3: return Key::page_down;
    default: return key_of(key);
  }
}

/// Two frames with the same hash look the same, if they have the same fonts and background.
std::size_t hash_of(const ImDrawData& frame) {
  std::size_t hash = 0;
  const auto add = [&](const void* data, std::size_t size) {
    hash = hash * 31 + std::hash<std::string_view>()({static_cast<const char*>(data), size});
  };
  for (const ImDrawList* list : draw_lists(frame)) {
    add(list->VtxBuffer.Data, static_cast<std::size_t>(list->VtxBuffer.size_in_bytes()));
    add(list->IdxBuffer.Data, static_cast<std::size_t>(list->IdxBuffer.size_in_bytes()));
    for (const ImDrawCmd& command : list->CmdBuffer) add(&command.ClipRect, sizeof command.ClipRect);
  }
  return hash;
}

struct WindowSize {
  int width = 0;
  int height = 0;
};

/// The size, or as much of it as the primary monitor has room for.
WindowSize within_monitor(WindowSize size) {
  WindowSize room;
  GLFWmonitor* monitor = glfwGetPrimaryMonitor();
  if (monitor != nullptr) glfwGetMonitorWorkarea(monitor, nullptr, nullptr, &room.width, &room.height);
  if (room.width <= 0 || room.height <= 0) return size;
  return {.width = std::min(size.width, room.width), .height = std::min(size.height, room.height)};
}

class Window {
 public:
  Window(Ui& ui, const Settings& settings) : ui_(ui), settings_(settings) {}
  Window(const Window&) = delete;
  Window& operator=(const Window&) = delete;
  ~Window() {
    if (window_ != nullptr) {
      ImGui_ImplOpenGL3_Shutdown();
      ImGui_ImplGlfw_Shutdown();
      ImGui::DestroyContext();
      glfwDestroyWindow(window_);
    }
    if (started_) glfwTerminate();
  }

  /// Opens the window. It is larger than the monitor only if `is_size_given`. Returns the error, or an empty text.
  std::string open(bool is_size_given) {
    glfwSetErrorCallback([](int, const char* text) { glfw_error() = text; });
    started_ = glfwInit() == GLFW_TRUE;
    if (!started_) return "no display: " + glfw_error() + "; --screenshot FILE draws without one";
    glfwWindowHint(GLFW_CONTEXT_VERSION_MAJOR, 3);
    glfwWindowHint(GLFW_CONTEXT_VERSION_MINOR, 2);
    glfwWindowHint(GLFW_OPENGL_PROFILE, GLFW_OPENGL_CORE_PROFILE);
    glfwWindowHint(GLFW_OPENGL_FORWARD_COMPAT, GLFW_TRUE);
    glfwWindowHint(GLFW_SCALE_TO_MONITOR, GLFW_TRUE);
    glfwWindowHint(GLFW_VISIBLE, GLFW_FALSE);
    WindowSize wanted{.width = settings_.width, .height = settings_.height};
    if (!is_size_given) wanted = within_monitor(wanted);
    window_ = glfwCreateWindow(wanted.width, wanted.height, "Faultline", nullptr, nullptr);
    if (window_ == nullptr) return "no window with OpenGL 3.2: " + glfw_error();
    if (!is_size_given) {
      // GLFW has multiplied the size by the monitor's scale.
      const WindowSize fitting = within_monitor(size());
      glfwSetWindowSize(window_, fitting.width, fitting.height);
    }
    glfwSetWindowSizeLimits(window_, kMinWindow, kMinWindow, GLFW_DONT_CARE, GLFW_DONT_CARE);
    glfwShowWindow(window_);
    glfwMakeContextCurrent(window_);
    glfwSwapInterval(1);
    listen();
    ImGui::CreateContext();
    ImGuiIO& io = ImGui::GetIO();
    io.IniFilename = nullptr;
    io.LogFilename = nullptr;
    io.ConfigInputTextCursorBlink = false;  // a blinking cursor would keep the window awake
    // The backend replaces the callbacks of listen(), and calls them itself.
    ImGui_ImplGlfw_InitForOpenGL(window_, true);
    ImGui_ImplOpenGL3_Init("#version 150");
    rescale();
    return {};
  }

  /// Runs until the window is closed. Returns a mistake in the options, or an empty text.
  std::string stay(const ViewOptions& options) {
    bool begun = false;
    double last = glfwGetTime();
    while (!ui_.quit) {
      await_frame();
      const double now = glfwGetTime();
      play_on(ui_, std::min(now - last, 0.1));
      last = now;
      if (!begun && !ui_.running()) {
        begun = true;
        if (std::string error = start(ui_, options); !error.empty()) return error;
      }
      take_reasons(ui_);
      if (ui_.rescaled) rescale();
      draw_frame();
    }
    return {};
  }

  /// The settings with the window's present size, which they hold without the monitor's scale.
  Settings settings() const {
    // GLFW rounds down when it scales, so rounding up gives the same size at the next start.
    const auto unscaled = [&](int length) {
      return static_cast<int>(std::ceil(static_cast<float>(length) / monitor_scale() - 0.01F));
    };
    Settings out = settings_;
    out.width = unscaled(size().width);
    out.height = unscaled(size().height);
    return out;
  }

 private:
  static Window& self(GLFWwindow* window) { return *static_cast<Window*>(glfwGetWindowUserPointer(window)); }

  /// Every event that can change the picture must wake the window.
  void listen() {
    const auto wakes = [](GLFWwindow* window, auto...) { self(window).wake(); };
    const auto damages = [](GLFWwindow* window, auto...) { self(window).damage(); };
    glfwSetWindowUserPointer(window_, this);
    glfwSetInputMode(window_, GLFW_LOCK_KEY_MODS, GLFW_TRUE);
    glfwSetKeyCallback(window_, on_key);
    glfwSetCharCallback(window_, on_character);
    glfwSetMouseButtonCallback(window_, wakes);
    glfwSetCursorPosCallback(window_, wakes);
    glfwSetCursorEnterCallback(window_, wakes);
    glfwSetScrollCallback(window_, wakes);
    glfwSetWindowFocusCallback(window_, wakes);
    glfwSetWindowCloseCallback(window_, [](GLFWwindow* window) {
      ask_to_quit(self(window).ui_);
      self(window).wake();
    });
    glfwSetWindowRefreshCallback(window_, damages);
    glfwSetFramebufferSizeCallback(window_, damages);
    glfwSetWindowContentScaleCallback(window_, [](GLFWwindow* window, float, float) {
      self(window).ui_.rescaled = true;
      self(window).wake();
    });
  }

  void wake() { settling_ = kSettle; }

  /// The next frame is presented even if it equals the last one.
  void damage() {
    presented_.reset();
    wake();
  }

  static void on_key(GLFWwindow* window, int code, int, int action, int mods) {
    self(window).wake();
    if (action == GLFW_RELEASE) return;
    if (action == GLFW_PRESS && code != GLFW_KEY_UNKNOWN) self(window).pressed_.push_back({.code = code, .mods = mods});
    const bool may_be_digit = (mods & (GLFW_MOD_NUM_LOCK | GLFW_MOD_SHIFT)) != 0;
    const Key key = may_be_digit ? key_of(code) : keypad_key_of(code);
    if (key == Key::character) return;
    self(window).ui_.strokes.push_back({.key = key,
                                        .shift = (mods & GLFW_MOD_SHIFT) != 0,
                                        .ctrl = (mods & GLFW_MOD_CONTROL) != 0,
                                        .alt = (mods & GLFW_MOD_ALT) != 0});
  }
  static void on_character(GLFWwindow* window, unsigned character) {
    self(window).wake();
    self(window).ui_.strokes.push_back({.character = character});
  }

  WindowSize size() const {
    WindowSize out;
    glfwGetWindowSize(window_, &out.width, &out.height);
    return out;
  }

  /// The factor by which the monitor's scale enlarges the window and its letters.
  float monitor_scale() const {
    float scale = 1;
    glfwGetWindowContentScale(window_, &scale, nullptr);
    int pixels = 0;
    glfwGetFramebufferSize(window_, &pixels, nullptr);
    // On macOS and Wayland, the window's unit grows with the monitor's scale, so everything grows by itself.
    const int width = size().width;
    const float grown = width > 0 && pixels > 0 ? static_cast<float>(pixels) / static_cast<float>(width) : 1.0F;
    return scale / grown;
  }

  /// Makes the fonts, in the size that the monitor and the user ask for.
  void rescale() {
    ui_.rescaled = false;
    ui_.fonts = make_fonts(*ui_.door, ui_.font_scale * monitor_scale(), glyphs_);
    damage();
#if IMGUI_VERSION_NUM < 19200  // later backends renew their texture themselves
    // Not before the first frame: the backend creates its texture only then.
    if (drawn_) {
      ImGui_ImplOpenGL3_DestroyFontsTexture();
      ImGui_ImplOpenGL3_CreateFontsTexture();
    }
#endif
    apply(*ui_.theme, ui_.fonts.scale);
  }

  bool is_animated() const { return settling_ > 0 || ui_.play.on || ImGui::IsAnyMouseDown(); }

  /// Returns when the next frame is due.
  void await_frame() {
    if (ui_.running()) {
      continue_runs();
    } else if (is_animated()) {
      // Some drivers do not wait for the monitor, and a frame that is not presented does not either.
      glfwWaitEventsTimeout(std::max(frame_began_ + kFrame - glfwGetTime(), 0.0));
    } else {
      sleep_until_change();
    }
  }

  /// Continues unfinished runs until there is input, or until it is time to show their progress. With software rendering, a
  /// frame costs more than several slices of a run.
  void continue_runs() {
    const double due = glfwGetTime() + std::min(kWorkPerFrame * frame_seconds_, kMaxProgressGap);
    do {
      const double slice_end = glfwGetTime() + kRunFor;
      while (ui_.running() && glfwGetTime() < slice_end) advance(ui_, kPiece);
      glfwPollEvents();
    } while (ui_.running() && !is_animated() && glfwGetTime() < due);
    if (!ui_.running()) wake();
  }

  /// Sleeps until there is an event, a search for reasons has ended, or Find has waited long enough for further typing.
  void sleep_until_change() {
    const auto has_inquiry = [](const View& view) { return view.inquiry != nullptr; };
    const auto has_reasons = [](const View& view) { return view.inquiry != nullptr && view.inquiry->over(); };
    const double pause = ui_.found.wait_until - ImGui::GetTime();
    const bool find_waits = pause > 0;
    const bool polls = find_waits || std::ranges::any_of(ui_.views, has_inquiry);
    while (settling_ == 0 && std::ranges::none_of(ui_.views, has_reasons)) {
      if (find_waits && glfwGetTime() > frame_began_ + pause) break;
      if (polls) {
        glfwWaitEventsTimeout(kPoll);
      } else {
        glfwWaitEvents();
      }
    }
    wake();
  }

  /// Begins a frame in which text fields see each key that was pressed since the last one.
  void begin_frame() {
    ImGui_ImplOpenGL3_NewFrame();
    drawn_ = true;
    ImGui_ImplGlfw_NewFrame();
#if IMGUI_VERSION_NUM < 18700
    // This version has no queue of events, so it would miss a key that is released before the frame.
    ImGuiIO& io = ImGui::GetIO();
    const auto is_down = [&](int code) { return glfwGetKey(window_, code) == GLFW_PRESS; };
    for (int code = GLFW_KEY_SPACE; code <= GLFW_KEY_LAST; ++code) io.KeysDown[code] = is_down(code);
    io.KeyCtrl = is_down(GLFW_KEY_LEFT_CONTROL) || is_down(GLFW_KEY_RIGHT_CONTROL);
    for (const Press& press : pressed_) {
      io.KeysDown[press.code] = true;
      io.KeysDownDuration[press.code] = -1;  // it is a new press, even if the last frame had one too
      if ((press.mods & GLFW_MOD_CONTROL) != 0) io.KeyCtrl = true;
    }
#endif
    pressed_.clear();
    ImGui::NewFrame();
  }

  void draw_frame() {
    frame_began_ = glfwGetTime();
    settling_ = std::max(settling_ - 1, 0);
    begin_frame();
    draw(ui_);
    ImGui::Render();
    if (request_missing(glyphs_)) ui_.rescaled = true;
    if (ui_.rescaled) wake();
    const std::size_t hash = hash_of(*ImGui::GetDrawData());
    if (presented_ == hash) return;
    presented_ = hash;
    present();
    frame_seconds_ = glfwGetTime() - frame_began_;
  }

  void present() {
    int width = 0;
    int height = 0;
    glfwGetFramebufferSize(window_, &width, &height);
    glViewport(0, 0, width, height);
    const ImVec4 ground = ImGui::ColorConvertU32ToFloat4(ui_.theme->background);
    glClearColor(ground.x, ground.y, ground.z, 1);
    glClear(GL_COLOR_BUFFER_BIT);
    ImGui_ImplOpenGL3_RenderDrawData(ImGui::GetDrawData());
    glfwSwapBuffers(window_);
  }

  struct Press {
    int code = 0;
    int mods = 0;
  };

  Ui& ui_;
  Settings settings_;
  Glyphs glyphs_;
  GLFWwindow* window_ = nullptr;
  bool started_ = false;
  bool drawn_ = false;
  std::vector<Press> pressed_;            ///< since the last frame
  int settling_ = 0;                      ///< frames that are still to be made
  std::optional<std::size_t> presented_;  ///< the hash of the frame on the screen
  double frame_began_ = 0;
  double frame_seconds_ = 0;  ///< of the last frame that was presented
};

}  // namespace

std::string window(std::unique_ptr<Session> session, const Door& door, const ViewOptions& options) {
  Ui ui;
  ui.door = &door;
  Settings settings;
  const bool remembers = !door.settings_path.empty() && door.read && door.write;
  if (remembers) settings = read_settings(door.read(door.settings_path).value_or(""));
  const Settings before = settings;
  const bool is_size_given = options.width != ViewOptions{}.width || options.height != ViewOptions{}.height;
  if (is_size_given) {
    settings.width = options.width;
    settings.height = options.height;
  }
  ui.theme = settings.light || options.light ? &light_theme() : &dark_theme();
  ui.side = settings.side;
  ui.font_scale = settings.font_scale;
  Window shown(ui, settings);
  if (std::string error = shown.open(is_size_given); !error.empty()) return error;
  open_session(ui, std::move(session));
  if (std::string error = shown.stay(options); !error.empty()) return error;
  Settings after = shown.settings();
  after.light = ui.theme->light;
  after.side = ui.side;
  after.font_scale = ui.font_scale;
  if (remembers && !(after == before)) static_cast<void>(door.write(door.settings_path, to_text(after)));
  return {};
}

}  // namespace viz
