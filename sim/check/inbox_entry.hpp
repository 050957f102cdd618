// InboxEntry: the messages and timers of a type of node, so that a scenario can name them.
#pragma once

#include <array>
#include <span>
#include <string_view>

#include "sim/node/node.hpp"

namespace sim::check {

/// One type of an Inbox.
struct InboxEntry {
  std::string_view name;
  std::string_view fields;  ///< as in field_list()
  bool is_timer = false;
  bool names_itself = false;  ///< it has shown_as(), so only a run can tell the names of its values
};

namespace detail {

template <class M>
concept NamesItself = requires(const M& message) {
  message.shown_as();
};

template <class N, class... M>
inline constexpr std::array<InboxEntry, sizeof...(M)> kInbox{InboxEntry{
    .name = M::type_name(), .fields = M::field_list(), .is_timer = HandlesTimer<N, M>, .names_itself = NamesItself<M>}...};

template <class N, class... M>
constexpr std::span<const InboxEntry> inbox_of(Accepts<M...> /*inbox*/) {
  // For a type without SIM_DESCRIBE, the first error must be the assertion that says so.
  if constexpr ((Described<M> && ...)) {
    return kInbox<N, M...>;
  } else {
    return {};
  }
}

}  // namespace detail

}  // namespace sim::check
