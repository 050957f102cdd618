// What a blocked rank waits for, in words.
#include <algorithm>

#include "protocols/compute/mpi/node.hpp"

namespace protocols::mpi {

namespace {

std::string rank_text(std::uint32_t rank) { return rank == kAny ? "any rank" : "rank " + std::to_string(rank); }
std::string tag_text(std::uint32_t tag) { return tag == kAny ? "any tag" : "tag " + std::to_string(tag); }

}  // namespace

// Names a message of the right sender that has come, but does not fit.
std::string Node::near_miss(const Envelope& wants) const {
  for (const Packet& message : unexpected_) {
    if (wants.source != kAny && wants.source != message.envelope.source) continue;
    return ", but the message of " + message.call.text() + " has " +
           (wants.context == message.envelope.context ? tag_text(message.envelope.tag) : "another communicator");
  }
  for (const auto& [key, collective] : collectives_) {
    if (collective.request != 0 || collective.arrived.empty()) continue;
    const std::uint32_t sender = collective.arrived.begin()->first;
    if (wants.source != kAny && !collective.arrived.contains(wants.source)) continue;
    return ", but " + rank_text(wants.source == kAny ? sender : wants.source) + " has called " + collective.call.text() +
           ", which no receive can match: all ranks must call it";
  }
  return {};
}

Obstacle Node::obstacle() const {
  if (state == State::finished) return {{}, finalized_ ? "has called MPI_Finalize" : "has ended"};
  if (state != State::waiting && state != State::polling)
    return {{}, state == State::failed ? "has failed" : "is " + sim::enum_name(state)};
  Obstacle out{{}, (state == State::waiting ? "waits in " : "polls in ") + wait_.call.text()};
  const auto add = [&](std::uint32_t request, const Call& call, std::uint32_t peer, const auto& what) {
    if (!std::binary_search(wait_.requests.begin(), wait_.requests.end(), request)) return false;
    constexpr std::size_t kNamed = 3;
    if (out.ranks.size() == kNamed) out.text += " and more";
    if (out.ranks.size() < kNamed)
      out.text += (out.ranks.empty() ? " for " : " and for ") + what(call == wait_.call ? "" : ", " + call.text());
    out.ranks.push_back(peer);
    return true;
  };
  for (const Receive& r : posted_) {
    add(r.request, r.call, r.wants.source, [&](const std::string& by) {
      return "a message from " + rank_text(r.wants.source) + " (" + tag_text(r.wants.tag) + by + ")" + near_miss(r.wants);
    });
  }
  for (const auto& entry : sending_) {
    const Sending& s = entry.second;
    const bool blocks = add(entry.first, s.message.call, s.to, [&](const std::string& by) {
      return rank_text(s.to) + " to receive " + s.message.holds.signature.text() + " (" + tag_text(s.message.envelope.tag) + by +
             ")";
    });
    out.unbuffered = out.unbuffered || (blocks && s.message.mode != Mode::synchronous);
  }
  for (const auto& entry : collectives_) {
    const Collective& c = entry.second;
    const auto absent =
        std::find_if(c.receivers.begin(), c.receivers.end(), [&](std::uint32_t one) { return !c.entered.contains(one); });
    const bool receives = c.next < c.plan.steps.size();
    if (c.request == 0 || (receives ? c.plan.steps[c.next].local : absent == c.receivers.end())) continue;
    const std::uint32_t peer = receives ? c.world_rank(c.plan.steps[c.next].peer) : *absent;
    const bool blocks = add(c.request, c.call, peer,
                            [&](const std::string& by) { return rank_text(peer) + (by.empty() ? "" : " (" + by.substr(2) + ")"); });
    out.unbuffered = out.unbuffered || (blocks && !receives);
  }
  for (const auto& entry : asked_) {
    const Asked& asked = entry.second;
    add(entry.first, asked.call, asked.peer, [&](const std::string& by) {
      return rank_text(asked.peer) + " " + asked.what + (by.empty() ? "" : " (" + by.substr(2) + ")");
    });
  }
  out.text += wait_.remark;
  return out;
}

}  // namespace protocols::mpi
