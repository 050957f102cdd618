#!/bin/sh
# A protocol with a mistake does not compile, and the first error names the cause.
#
#   errors.sh CXX
set -eu

scratch=$(mktemp -d)
trap 'rm -rf "$scratch"' EXIT

# The header that every protocol includes is read once.
cxx=$1
echo '#include "sim/check/spec.hpp"' >"$scratch/spec.hpp"
"$cxx" -std=c++23 -x c++-header -I"$FAULTLINE_SOURCE_DIR" "$scratch/spec.hpp" -o "$scratch/spec.hpp.gch"

# compiled SED: compiles the protocol below with that change; the first error is in $scratch/error.
compiled() {
  sed "$1" >"$scratch/own.cpp" <<'END'
#include <unordered_map>

#include "sim/check/spec.hpp"
struct Ask { SIM_DESCRIBE(Ask) };
struct Grant { std::uint64_t loan = 0; SIM_DESCRIBE(Grant, loan) };
struct Try { SIM_DESCRIBE(Try) };
struct Member {
  std::map<std::string, std::uint64_t> shares;
  SIM_DESCRIBE(Member, shares)
  using Inbox = sim::Accepts<Ask, Grant, Try>;
  void start(sim::Ctx& ctx) { ctx.set_timer(Try{}, sim::Duration{1}); }
  void on(sim::Ctx&, sim::NodeId, const Ask&) {}
  void on(sim::Ctx&, sim::NodeId, const Grant&) {}
  void on(sim::Ctx&, const Try&) {}
};
struct Client : Member {
  explicit Client(const sim::check::Workload&) {}
};
sim::check::Spec<Member> spec() {
  sim::check::Spec<Member> spec{"own", "a protocol"};
  spec.clients<Client>("loans", "asks and waits");
  spec.always("few-shares", "nobody has two", [](const sim::check::Cluster<Member>&, sim::NodeId) { return sim::check::Violation(); });
  return spec;
}
END
  "$cxx" -std=c++23 -fsyntax-only -I"$FAULTLINE_SOURCE_DIR" -include "$scratch/spec.hpp" "$scratch/own.cpp" 2>"$scratch/said" && return 0
  grep 'error:' "$scratch/said" | head -n 1 >"$scratch/error"
  return 1
}

# refused SED EXPECTED: with that change it does not compile, and the first error says so.
refused() {
  if compiled "$1"; then echo "errors: it compiles with $1"; exit 1; fi
  grep -qF -e "$2" "$scratch/error" || { echo "errors: expected \"$2\" after $1, got:"; cat "$scratch/error"; exit 1; }
  sed 's/.*error: //' "$scratch/error"
}

compiled '' || { cat "$scratch/said"; exit 1; }
refused '/const Grant&/d' 'NoHandlerFor<Grant, Member>'
refused 's/.*const Grant&.*/& void on(sim::Ctx\&, const Grant\&) {}/' 'BothMessageAndTimer<Grant, Member>'
refused 's/Ask, Grant, Try/Ask, Try/' 'NotInTheInbox<Grant, Member>'
refused 's/Ask, Grant, Try/Ask, Grant/' 'NotInTheInbox<Try, Member>'
refused 's/Ask, Grant, Try/Try/' 'NotInTheInbox<Ask, Member>'
refused 's/std::uint64_t loan/double loan/' 'Grant::loan is a float, a double, a pointer or an unordered container'
refused 's/, std::uint64_t>/, float>/' 'Member::shares is a float, a double, a pointer or an unordered container, or holds one'
refused 's/std::map</std::unordered_map</' 'Member::shares is a float, a double, a pointer or an unordered container'
refused 's/struct Try {.*/struct Try {};/' 'a message, a timer and whatever is saved or told needs SIM_DESCRIBE'
refused '/using Inbox/d' 'a node needs `using Inbox'
refused '/void start/d' 'a node needs `void start'
refused '/SIM_DESCRIBE(Member/d' 'a node needs SIM_DESCRIBE'
refused '/explicit Client/d' 'a client is made from a sim::check::Workload'
refused 's/return sim::check::Violation()/return true/' 'an always claim returns a sim::check::Violation'
