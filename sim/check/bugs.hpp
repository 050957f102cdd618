// Planted bugs. Each is declared once, and is one whole line of its protocol. Without these lines the protocol is right.
//
//   SIM_BUGS(Mutant,
//            (vote_not_persisted, shipped, "keeps its vote only in memory: it votes twice", "ktoso/akka-raft#56"),
//            (noop_missing, ours, "begins a term without an entry of its own", ""))
//
//   BUG(vote_not_persisted) return;
//   UNLESS_BUG(noop_missing) propose(ctx, {});
#pragma once

#include "sim/check/bug_list.hpp"

/// The statement after it runs only if that bug is planted. A variable or a member `mutant` must be in scope.
#define BUG(name) SIM_BUG(name)
/// The statement after it is a step that this bug leaves out.
#define UNLESS_BUG(name) SIM_UNLESS_BUG(name)

#undef SIM_BUGS
/// Declares the bugs of a protocol: see SIM_BUG_LIST.
#define SIM_BUGS(...) SIM_BUG_LIST(__VA_ARGS__)
