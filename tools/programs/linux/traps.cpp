#include "tools/programs/linux/traps.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cctype>

#include "tools/programs/linux/mappings.hpp"

namespace sim::kernel {

namespace {

constexpr std::size_t kMaxPlaces = 1000;

/// Each word with a digit becomes '#', so that all segments of a log, and most temporary files, have one name.
std::string without_numbers(std::string_view path) {
  const auto is_in_word = [](unsigned char c) { return std::isalnum(c) != 0; };
  std::string out;
  while (!path.empty()) {
    const auto length = static_cast<std::size_t>(std::ranges::find_if_not(path, is_in_word) - path.begin());
    const std::string_view word = path.substr(0, std::max<std::size_t>(length, 1));
    out += word.find_first_of("0123456789") == std::string_view::npos ? word : "#";
    path.remove_prefix(word.size());
  }
  return out;
}

}  // namespace

// Most calls of a start never come again, so for a preemption only the recent places count.
std::uint64_t Traps::count_places(Trap::Kind kind) const {
  if (kind == Trap::Kind::crash) return places_of_changes_.size();
  const auto is_recent = [&](const auto& place) { return place.second + kSecond >= kernel_.clock.now(); };
  return static_cast<std::uint64_t>(std::ranges::count_if(places_of_calls_, is_recent));
}

void Traps::set(const std::vector<Trap>& traps) {
  std::erase_if(armed_, [&](const auto& entry) { return std::ranges::count(traps, entry.first, &Trap::fault) == 0; });
  for (const Trap& trap : traps) {
    if (!armed_.contains(trap.fault))
      armed_.emplace(trap.fault, Armed{.trap = trap, .aim = Aim(trap, count_places(trap.kind), kernel_.clock.now())});
  }
}

void Traps::forget(const Process& process) { last_changes_.erase(process.id); }

// Of two traps that spring in one step, only the first strikes.
void Traps::forget_processes() {
  exposed_.clear();
  last_changes_.clear();
  for (auto& [fault, armed] : armed_) armed.is_sprung = false;
}

const Trap* Traps::spring(Trap::Kind kind, PlaceId place, std::string_view call) {
  for (auto& [fault, armed] : armed_) {
    const Trap& trap = armed.trap;
    if (trap.kind != kind || armed.is_sprung) continue;
    armed.is_sprung =
        trap.call.empty() ? armed.aim.takes(place, kernel_.clock.now()) : call.find(trap.call) != std::string_view::npos;
    if (armed.is_sprung) return &trap;
  }
  return nullptr;
}

// ---- crashes --------------------------------------------------------------------------------------------------------

void Traps::before_change(Call& call, const Fd& file) {
  before_change(call, [&] {
    const std::string path = read_link(file.proc_path());
    return path.ends_with(" (deleted)") ? "a deleted file" : path;  // that name may have a real inode number
  });
}

void Traps::before_change(Call& call, const std::function<std::string()>& paths) {
  if (!kernel_.settings.crashes_at_calls || !exposed_.contains(call.process.task)) return;
  const std::string name = name_of_syscall(call.request.number);
  const std::string files = paths();
  const std::string description = name + " of " + files;
  const std::string change = name + " of " + without_numbers(files);
  const std::string previous = std::exchange(last_changes_[call.process.id], change);
  std::string place = previous.empty() ? change : change + ", after " + previous;
  if (places_of_changes_.size() >= kMaxPlaces && !places_of_changes_.contains(PlaceId{digest_of_text(place)}))
    place = name + " of a further file";
  const PlaceId id{digest_of_text(place)};
  if (places_of_changes_.insert(id).second) on_new_place(place);

  const Trap* const trap = spring(Trap::Kind::crash, id, description);
  if (trap == nullptr) return;
  on_strike(trap->fault, "before " + description + (previous.empty() ? "" : ", after " + previous), place);
  // The fault may have ended in this very moment. Then the thread goes on.
  call.block({.condition = [this, fault = trap->fault] { return !armed_.contains(fault); }, .on_signal = Wait::OnSignal::ignore});
  throw Held{};
}

// ---- preemptions ----------------------------------------------------------------------------------------------------

void Traps::before_call(Thread& thread) {
  const Syscall* const syscall = find_syscall(thread.request().number);
  if (syscall == nullptr || !exposed_.contains(thread.process->task)) return;
  constexpr unsigned kBitsOfCall = 10;
  constexpr std::uint64_t kThreeCalls = (std::uint64_t{1} << (3 * kBitsOfCall)) - 1;
  thread.last_calls = (thread.last_calls << kBitsOfCall | static_cast<std::uint64_t>(syscall->number)) & kThreeCalls;
  const PlaceId place{thread.last_calls};
  places_of_calls_[place] = kernel_.clock.now();

  const Trap* const trap = thread.preemption ? nullptr : spring(Trap::Kind::preemption, place, syscall->name);
  if (trap == nullptr) return;
  thread.preemption = Thread::Preemption{.fault = trap->fault};
  if (trap->instructions == 0) return;
  // The next call is often near, so short distances get more of the draws.
  Rng rng(trap->turn, "instructions", 0);
  const std::uint64_t farthest = std::max<std::uint64_t>(1, trap->instructions >> rng.below(4));
  thread.preemption->instructions = 1 + rng.below(farthest);
}

std::int64_t Traps::begin_preemption(Thread& thread) {
  const auto armed = armed_.find(thread.preemption->fault);
  thread.preemption.reset();
  if (armed == armed_.end()) return 0;  // faults have stopped while its call waited
  const Trap& trap = armed->second.trap;
  const std::int64_t lasts =
      std::clamp<std::int64_t>(trap.until - kernel_.clock.now(), 0, trap.lasts) / kMicrosecond * kMicrosecond;
  const std::string where = thread.is_before_syscall() ? "before " + name_of_syscall(thread.request().number)
                                                       : "at " + describe_address(thread, thread.registers().pc());
  on_strike(trap.fault, fmt::format("{}, thread {} for {}", where, thread.id, to_text(Duration{lasts})), "");
  return lasts;
}

}  // namespace sim::kernel
