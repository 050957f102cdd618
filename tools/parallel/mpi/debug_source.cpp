#include "tools/parallel/mpi/debug_source.hpp"

#include <map>
#include <mutex>

#include "tools/host/symbols/source_lines.hpp"

namespace protocols::mpi {

namespace {

struct KnownStack {
  std::string binary;
  std::vector<std::uint64_t> addresses;
  std::string text{};  // empty until it is needed
};

struct KnownStacks {
  std::mutex mutex;
  std::map<std::uint64_t, KnownStack> by_site;
};

KnownStacks& known_stacks() {
  static auto* const all = new KnownStacks;
  return *all;
}

std::string text_of(const KnownStack& stack) {
  constexpr std::size_t kMostPlaces = 5;
  const std::vector<sim::cli::SourcePlace> places = sim::cli::source_stack(stack.binary, stack.addresses);
  std::string out = places.front().text();
  for (std::size_t i = 1; i < std::min(places.size(), kMostPlaces); ++i)
    out.append(i == 1 ? " (from " : ", ").append(places[i].text());
  return places.size() == 1 ? out : out + ")";
}

}  // namespace

std::string DebugSource::place(std::uint64_t site) const {
  KnownStacks& all = known_stacks();
  const std::lock_guard lock(all.mutex);
  auto known = all.by_site.find(site);
  if (known == all.by_site.end()) {
    // An address without callers.
    const std::uint64_t name = name_of_stack(binary_, {static_cast<std::uint32_t>(site)});
    known = all.by_site.try_emplace(name, KnownStack{.binary = binary_, .addresses = {site}}).first;
  }
  if (known->second.text.empty()) known->second.text = text_of(known->second);
  return known->second.text;
}

void DebugSource::add_stack(std::uint64_t site, const std::vector<std::uint32_t>& addresses) const {
  if (addresses.empty()) return;
  KnownStacks& all = known_stacks();
  const std::lock_guard lock(all.mutex);
  all.by_site.try_emplace(site, KnownStack{.binary = binary_, .addresses = {addresses.begin(), addresses.end()}});
}

std::uint64_t DebugSource::add_stack(const std::vector<std::uint32_t>& addresses) const {
  const std::uint64_t site = addresses.empty() ? 0 : name_of_stack(binary_, addresses);
  add_stack(site, addresses);
  return site;
}

}  // namespace protocols::mpi
