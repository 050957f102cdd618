// The models of sessions: read committed, read atomic, causal consistency and the session guarantees. They judge transactions on
// objects whose values show their writers.
//
// All models but one have the same form (Biswas and Enea, OOPSLA 2019). There must be an order of the transactions that contains
// the session order (so) and the reads-from relation (wr). Assume that t3 reads object x from t1, and t2 also wrote x. If t3 must
// see t2, then t2 must come before t1 in this order. The models differ in this condition. t3 must see t2 if:
// - monotonic atomic view: t3 read something from t2 before this read. This is Biswas and Enea's read committed, and so that of
//   logs with sessions_in_models. For other logs read committed is Adya's PL-2, in which t3 need not see anything;
// - read atomic: t3 reads anything from t2, or t2 came before t3 in its session;
// - causal convergence: t2 is in t3's causal past, by any number of so and wr (CyclicCF of Bouajjani et al., POPL 2017);
// - read your writes: t2 came before t3 in its session;
// - monotonic reads: something from t2 was read earlier in t3's session;
// - monotonic writes: t3 reads from a transaction that comes after t2 in the same session;
// - writes follow reads: t3 reads from a transaction t, and t or an earlier transaction of its session had read from t2.
//
// The four session guarantees (Terry et al., PDIS 1994; Viotti and Vukolić, CSUR 2016) need such an order for each session alone.
// Different sessions need not agree. Causal memory also needs one per session. There, each order that follows from the condition
// counts as causal past again (CyclicHB). Causal consistency proper needs one per transaction (WriteCORead). An object's initial
// value comes before every write (WriteCOInitRead, WriteHBInitRead).
//
// For lists, a transaction that reads an element sees its writer. The order of elements is part of every order.
#pragma once

#include <cstdint>
#include <span>
#include <string>
#include <vector>

#include "sim/consistency/judgement.hpp"
#include "sim/consistency/transactions/infer.hpp"

namespace sim::check::transactions {

/// The contradiction to a model.
struct WeakFinding {
  Consistency model = Consistency::causal;
  Finding finding;
};

/// The results for several models.
struct WeakStudy {
  std::vector<WeakFinding> findings;   ///< at most one per model
  std::vector<Consistency> undecided;  ///< models for which a limit was reached
  std::string explanation;             ///< the limit that was reached
  std::uint64_t steps = 0;
};

/// Whether a model is one of these. Read committed counts only for registers; for lists, the cycles of dependencies decide it.
bool is_weak(Consistency model, Kind kind);

/// Judges by each of the models. The result is exact, unless a limit is reached.
WeakStudy judge_weak(const Inferred& all, Kind kind, std::span<const Consistency> models, const Limits& limits);
/// The same for monotonic atomic view. Its findings are filed under read committed.
WeakStudy judge_monotonic_view(const Inferred& all, Kind kind, const Limits& limits);

}  // namespace sim::check::transactions
