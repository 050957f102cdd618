// Ui: the shared state of the panels: the open session, the selection and the view.
#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "imgui.h"
#include "viz/model/by_hand.hpp"
#include "viz/model/contents_reader.hpp"
#include "viz/model/detail/journal.hpp"
#include "viz/model/detail/slides.hpp"
#include "viz/model/door.hpp"
#include "viz/model/scene.hpp"
#include "viz/panels/input.hpp"
#include "viz/panels/inquiry.hpp"
#include "viz/panels/theme.hpp"

namespace viz {

inline constexpr std::uint32_t kNone = sim::Timeline::kNone;

/// The panels on the right. One of them is visible. `log` opens the table instead.
enum class Tab : std::uint8_t { event, state, history, claims, find, log, cluster, hand };
inline constexpr std::size_t kTabs = 8;
inline constexpr const char* kTabNames[kTabs] = {"Event", "State", "History", "Claims", "Find", "Log", "Cluster", "By hand"};

/// A checker's result for an operation, for its bar.
struct OperationNote {
  std::string label;    ///< its place in the order that explains the history, or empty
  bool guilty = false;  ///< it belongs to the core of a violation
};

/// The view of a branch.
struct View {
  Lanes lanes;
  std::vector<Log> logs{};            ///< all replicated logs whose members run beside other nodes
  std::optional<Lanes> all_lanes{};   ///< set while `lanes` has only those of one log
  std::vector<std::string> actors{};  ///< all of the run
  std::string actor{};                ///< if its branch is the actors' timeline of another: the one that is followed
  bool arranged = false;              ///< it is decided whether the lanes begin folded
  std::optional<SceneIndex> index;
  float scroll = 0;  ///< pixels that the lanes are moved up by
  Focus companion;   ///< for a branch that is not active: the focused event, if the branch also has it
  Scene scene;       ///< the scene of the last frame
  Metrics metrics;   ///< the same
  ImVec2 origin;     ///< the upper left corner of its plot on the screen
  ImVec2 size;
  Minimap minimap;  ///< computed again when the scale or the width changes
  Scale minimap_scale{};
  std::map<std::string, std::uint32_t> followed{};  ///< by list of operations: the focus at its last automatic scroll
  bool judged = false;                              ///< `notes` is complete
  std::map<std::uint32_t, OperationNote> notes{};   ///< by operation of the timeline
  std::unique_ptr<Inquiry> inquiry{};               ///< set while the reasons of its failure are searched for
  ContentsReader reader{};
  bool wants_subject = false;                   ///< the next subject is followed as soon as the reader has finished
  std::vector<std::string> captions{};          ///< by message: the fields on its arrow
  bool inquiry_skipped = false;                 ///< because of Ui::max_events_to_explain
  std::optional<sim::Timeline::Story> story{};  ///< these two are made when the table needs them
  std::unique_ptr<Journal> journal{};
  bool lacks_payloads = false;                 ///< it is a stored run with only a part of each packet
  std::optional<std::vector<Slide>> slides{};  ///< made when they are first needed
};

/// A saved place in a run.
struct Bookmark {
  std::size_t branch = 0;
  std::uint32_t event = 0;
  friend bool operator==(const Bookmark&, const Bookmark&) = default;
};

/// Moves the focus automatically.
struct Play {
  bool on = false;
  int speed = 2;        ///< an index into kSpeeds
  double position = 0;  ///< on the scale
};
/// The ratio of virtual time to real time. At Scale::events, it is a factor for a hundred events per second.
struct Speed {
  double factor;
  const char* label;
};
inline constexpr Speed kSpeeds[] = {{0.001, "1/1000x"}, {0.01, "1/100x"}, {0.1, "1/10x"}, {1, "1x"}, {10, "10x"}};

/// The scenarios that can be opened.
struct Picker {
  bool open = false;
  std::string filter;
  std::size_t chosen = 0;  ///< an index into Door::offers
  std::string seed = "1";
  std::string sets;       ///< one PATH=VALUE per line
  bool in_lines = false;  ///< `sets` has the keyboard, so Enter begins a new line
  std::string error;
  bool reveal = false;  ///< in the next frame, the list scrolls to the selected entry
};

/// The input fields of the fork panel.
struct ForkForm {
  std::string delay = "100ms";
  std::string last = "2s";  ///< duration of a crash or a partition; "0s": forever
  std::string seed = "1";
};

/// The state of the panel "By hand".
struct HandForm {
  std::optional<Rerun> rerun;  ///< set from an action until its run is over
  std::vector<RequestForm> forms;
  std::shared_ptr<const sim::Scenario> forms_of;
  std::size_t form = 0;                       ///< an index into `forms`
  std::string to;                             ///< the server of a request; empty: the client chooses
  std::map<std::string, std::size_t> groups;  ///< for a split, by the names of nodes; the others are in group 0
  std::string filter;
  std::string message;  ///< about the last action
  bool refused = false;
  std::size_t process = 0;     ///< the chosen node: an index into Pending::processes
  std::int64_t row_steps = 0;  ///< the chosen message or timer, as for row_from_node()
  enum class Reveal : std::uint8_t { nothing, process, row };
  Reveal reveal{};                               ///< in the next frame, the lists scroll to this choice
  std::optional<std::size_t> wanted_argument{};  ///< of the request; in the next frame, its field gets the keyboard
  std::optional<std::size_t> typed_argument{};   ///< its field has the keyboard
  std::optional<Bookmark> followed{};            ///< the place that the view has followed to; empty: the user was not acting
  bool zooms = false;                            ///< in the next frame, the view zooms to that place
};

/// What the user has asked for, and which would lose work done by hand. It waits for an answer.
struct Question {
  enum class Kind : std::uint8_t { quit, open_chosen, close_branch };
  Kind kind{};
  std::size_t branch = 0;  ///< to close
  std::string error{};     ///< of an attempt to save
};

/// A drag with the left or right button in a plot.
struct Grip {
  bool held = false;
  bool moved = false;    ///< it moved far enough to be a drag and not a click
  bool picking = false;  ///< right button: selects a range to zoom to, beginning at `from`
  float from = 0;
};

/// The results of a search, while its input stays the same.
struct Found {
  bool fresh = false;
  double wait_until = 0;  ///< by ImGui::GetTime(): the search waits until then, because the user is typing
  std::size_t branch = 0;
  std::vector<Find> all;
  std::size_t total = 0;
};

/// The charts below the lanes, by their names.
struct Curves {
  std::optional<std::vector<std::string>> chosen;  ///< empty: the viewer chooses
  bool hidden = false;
  std::vector<std::string> shown;  ///< in the last frame
};

/// The table below the lanes and the panels.
struct Table {
  enum class Rows : std::uint8_t { story, all, logs };
  bool is_open = false;
  Rows rows = Rows::all;
  float share = 0.36F;  ///< of the window's height
};

struct Ui {
  const Door* door = nullptr;
  std::unique_ptr<Session> session;  ///< nullptr: only the picker is shown

  std::size_t active = 0;   ///< the active branch, which has the focus
  std::vector<View> views;  ///< by branch
  Scale scale = Scale::time;
  Range range;           ///< the same for all branches, because they share the axis
  Focus focus;           ///< in the active branch
  bool steered = false;  ///< the user has selected an event or a range, so the focus no longer moves automatically
  Filter filter;
  std::string log;                   ///< the log whose lanes are shown alone, as in Log::system; empty: all lanes are shown
  std::string wanted_actor;          ///< it is followed from the next frame on
  std::uint32_t message = kNone;     ///< the selected message, if a message was clicked
  std::vector<std::uint32_t> trail;  ///< for stepped()
  std::vector<Bookmark> bookmarks;
  Play play;
  Grip grip;
  std::optional<std::uint32_t> reveal;  ///< in the next frame, the lanes scroll to this node

  Curves curves;
  bool lifelines = true;
  std::uint32_t request = 0;  ///< an event of the request that is shown as a waterfall; 0: none is

  Tab tab = Tab::event;
  std::optional<std::uint32_t> node;  ///< the node whose state is shown; empty: the node of the focused event
  std::uint32_t log_node = kNone;     ///< the node whose log the table lists; kNone: all
  bool help = false;
  bool quit = false;
  bool find_typing = false;  ///< in this frame, the search field gets the keyboard
  bool finding = false;      ///< the search field has the keyboard
  Picker picker;
  ForkForm fork;
  HandForm hand;
  Found found;
  std::string notice;  ///< the newest message of the status line
  bool notice_bad = false;
  mutable std::optional<std::string> to_copy;  ///< right-clicked in this frame; the status line puts it into the clipboard

  const Theme* theme = &dark_theme();
  Fonts fonts;
  Colours colours;
  float side = 420;             ///< width of the panels on the right
  float font_scale = 1;         ///< chosen by the user; it is multiplied by the window's own scale
  bool rescaled = false;        ///< the fonts must be made again
  std::vector<Stroke> strokes;  ///< keys since the last frame

  std::optional<Inspection> inspection;  ///< the newest one, of `inspected`
  std::size_t inspected_branch = 0;
  bool of_lab = false;  ///< the session is a lab's run

  /// For tests: the places of all clickable items, by name.
  std::map<std::string, ImVec4, std::less<>>* places = nullptr;
  /// The reasons of a failure are not searched for in a run with more events.
  std::size_t max_events_to_explain = SIZE_MAX;
  Table table;
  std::optional<std::size_t> slide;  ///< an index into the slides of the first branch, while a caption is shown
  bool diagram_only = false;         ///< a picture is drawn, without toolbar and panels
  std::optional<Question> question{};
  /// Gives a name to the item that was drawn last.
  void mark(std::string_view name) const;

  float em(float pixels) const { return pixels * fonts.scale; }
  /// The active branch if it can be shown, else nullptr.
  Branch* branch() const;
  /// Its timeline, or nullptr if there is none yet.
  const sim::Timeline* timeline() const;
  /// The full range of the axis, from the longest branch.
  Range whole() const;
  /// Whether a branch is not finished yet, or is in a second pass.
  bool running() const;
};

/// A sign of the font, or its replacement in the built-in font.
inline const char* arrow(const Ui& ui) { return ui.fonts.rich ? "\xE2\x86\x92" : "->"; }
inline const char* dot(const Ui& ui) { return ui.fonts.rich ? " \xC2\xB7 " : ", "; }

}  // namespace viz
