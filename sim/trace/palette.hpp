// Palette: the colours of every picture of a run, in the window and in exports. Each colour has one meaning, and colour-blind
// people can distinguish it from its neighbours.
#pragma once

#include <algorithm>
#include <array>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <string_view>

#include "sim/trace/fault_kind.hpp"

namespace sim {

/// Whether a node in this role leads others. A coordinator does not: in a store without a leader, every node is one for a moment.
constexpr bool role_leads(std::string_view role) {
  constexpr std::array<std::string_view, 5> names{"leader", "primary", "controller", "holder", "active"};
  return std::find(names.begin(), names.end(), role) != names.end();
}

/// Whether a node in this role tries to become a leader.
constexpr bool role_campaigns(std::string_view role) {
  constexpr std::array<std::string_view, 4> names{"candidate", "preparing", "electing", "recovering"};
  return std::find(names.begin(), names.end(), role) != names.end();
}

/// Whether this is the role of a node about which there is nothing to say.
constexpr bool role_is_usual(std::string_view role) {
  constexpr std::array<std::string_view, 17> names{"follower", "acceptor",   "replica", "participant", "standby", "idle",
                                                   "outside",  "up to date", "closed",  "computing",   "running", "ready",
                                                   "host",     "store",      "worker",  "other",       ""};
  return std::find(names.begin(), names.end(), role) != names.end();
}

/// Colours as 0xRRGGBB.
struct Palette {
  using Rgb = std::uint32_t;
  Rgb background;  ///< behind everything
  Rgb panel;
  Rgb raised;  ///< buttons and fields
  Rgb hovered;
  Rgb border;
  Rgb text;
  Rgb dim;    ///< less important text
  Rgb faint;  ///< lines, and disabled parts
  Rgb accent;
  Rgb on_accent;  ///< text on it
  Rgb plot;
  Rgb stripe;  ///< every second lane
  Rgb grid;
  Rgb past;    ///< causes of the focus
  Rgb future;  ///< effects of the focus
  Rgb self;    ///< the focus
  Rgb bad;     ///< violated, lost
  Rgb good;
  Rgb unsure;
  Rgb changed;               ///< behind a value that changed at the event
  Rgb bar;                   ///< a client's operation
  Rgb rate;                  ///< a histogram of events
  std::array<Rgb, 7> hues;   ///< types of messages; see hue_of()
  Rgb other;                 ///< what has no type
  std::array<Rgb, 4> roles;  ///< see colour_of_role()
  Rgb usual_role;            ///< the role that nodes have most of the time
  Rgb on_role;
  Rgb down;  ///< a crash
  Rgb paused;
  Rgb cut;     ///< a partition
  Rgb ailing;  ///< any other fault
};

/// One of `count` numbers, by a name alone (FNV-1a). So a name has the same colour in every run and every release.
constexpr std::size_t slot_of_name(std::string_view name, std::uint32_t seed, std::size_t count) {
  std::uint32_t hash = seed;
  for (const char letter : name) hash = (hash ^ static_cast<unsigned char>(letter)) * 16'777'619U;
  return (hash >> 16U) % count;
}

/// The index of a message's colour in Palette::hues. With this seed, the messages of Raft, of Paxos and of the other directed
/// scenarios all differ.
constexpr std::size_t hue_of(std::string_view type) { return slot_of_name(type, 67'241'622, 7); }

/// The colours of roles: those of Palette::roles, then Palette::usual_role, then three that both themes share.
inline constexpr std::size_t kUsualRole = 4;
inline constexpr std::size_t kRoleColours = 8;

/// The index of a role's colour. Leaders have one colour in every protocol, and so have candidates. With this seed, the other roles
/// of each stock protocol differ.
constexpr std::size_t colour_of_role(std::string_view role) {
  constexpr std::array<std::size_t, 5> others{2, 3, 5, 6, 7};
  if (role_leads(role)) return 0;
  if (role_campaigns(role)) return 1;
  return role_is_usual(role) ? kUsualRole : others[slot_of_name(role, 1333, others.size())];
}

constexpr Palette::Rgb role_rgb(const Palette& palette, std::size_t colour) {
  if (colour < kUsualRole) return palette.roles[colour];
  if (colour == kUsualRole) return palette.usual_role;
  constexpr std::array<Palette::Rgb, 3> further{0xb0a6f5, 0xa6d65e, 0xf2a99b};
  return further[colour - kUsualRole - 1];
}

/// The colour of a kind of fault: `palette.*colour_of_fault(kind)`.
constexpr Palette::Rgb Palette::*colour_of_fault(std::optional<FaultKind> kind) {
  if (kind == FaultKind::crash || kind == FaultKind::kill) return &Palette::down;
  if (kind == FaultKind::pause) return &Palette::paused;
  return kind == FaultKind::partition ? &Palette::cut : &Palette::ailing;
}
constexpr Palette::Rgb Palette::*colour_of_fault(std::string_view kind) { return colour_of_fault(fault_kind_named(kind)); }

inline constexpr Palette kDarkPalette{
    .background = 0x14171c,
    .panel = 0x1a1e25,
    .raised = 0x2a303b,
    .hovered = 0x38404e,
    .border = 0x323945,
    .text = 0xe4e8ee,
    .dim = 0x9da8b7,
    .faint = 0x5d6878,
    .accent = 0x4c9be8,
    .on_accent = 0x0b1118,
    .plot = 0x10131a,
    .stripe = 0x151922,
    .grid = 0x232934,
    .past = 0x7cc4f5,
    .future = 0xf5c26b,
    .self = 0xffffff,
    .bad = 0xf0703c,
    .good = 0x2fc79a,
    .unsure = 0xe9c94b,
    .changed = 0x4a3f14,
    .bar = 0x36506e,
    .rate = 0x55718f,
    .hues = {0x6eaaf9, 0xf9b200, 0x52f1a8, 0xb0608f, 0xf8ff82, 0x6e67ef, 0xbff2fa},
    .other = 0x8590a0,
    .roles = {0xf0c94b, 0xc86fae, 0x86d6ff, 0x2f9f78},
    .usual_role = 0x2f3744,
    .on_role = 0x10131a,
    .down = 0xd4552a,
    .paused = 0x8792a5,
    .cut = 0x22b8c8,
    .ailing = 0xb07fd0,
};

inline constexpr Palette kLightPalette{
    .background = 0xeceff3,
    .panel = 0xf8f9fb,
    .raised = 0xe3e8ee,
    .hovered = 0xd3dbe4,
    .border = 0xc9d1da,
    .text = 0x1b2430,
    .dim = 0x556170,
    .faint = 0x98a3b0,
    .accent = 0x1668b8,
    .on_accent = 0xffffff,
    .plot = 0xffffff,
    .stripe = 0xf5f7fa,
    .grid = 0xe3e8ee,
    .past = 0x0b76c2,
    .future = 0xb36a00,
    .self = 0x111722,
    .bad = 0xc0410a,
    .good = 0x00765a,
    .unsure = 0x5a4d00,
    .changed = 0xfff0b8,
    .bar = 0xc3d5e8,
    .rate = 0x8aa5c2,
    .hues = {0x0591fb, 0xd57f00, 0x006b4c, 0xa7539f, 0x9a8a4e, 0x4832dc, 0x283048},
    .other = 0x7d8794,
    .roles = {0xe8b80c, 0xc76fa8, 0x5cc0f5, 0x2a9f74},
    .usual_role = 0xdde3ea,
    .on_role = 0x1b2430,
    .down = 0xd55e00,
    .paused = 0x8792a5,
    .cut = 0x0e95a6,
    .ailing = 0x9a62c0,
};

}  // namespace sim
