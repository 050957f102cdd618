#include "tools/parallel/mpi/runtime/fold_offer.hpp"

#include <cfenv>
#include <optional>

namespace faultline::mpi {

namespace {

std::optional<FoldOffer::Op> offered_op(const Op& op) {
  if (op.function != nullptr) return std::nullopt;
  if (op.fold == Fold::max) return FoldOffer::Op::max;
  if (op.fold == Fold::min) return FoldOffer::Op::min;
  if (op.fold == Fold::sum) return FoldOffer::Op::sum;
  return std::nullopt;
}

std::optional<FoldOffer::Element> offered_element(MPI_Datatype basic) {
  static_assert(sizeof(int) == 4 && sizeof(long) == 8);
  using enum FoldOffer::Element;
  if (basic == MPI_DOUBLE) return float64;
  if (basic == MPI_FLOAT) return float32;
  if (basic == MPI_INT || basic == MPI_INT32_T) return int32;
  if (basic == MPI_UNSIGNED || basic == MPI_UINT32_T) return uint32;
  if (basic == MPI_LONG || basic == MPI_LONG_LONG || basic == MPI_INT64_T) return int64;
  if (basic == MPI_UNSIGNED_LONG || basic == MPI_UNSIGNED_LONG_LONG || basic == MPI_UINT64_T) return uint64;
  return std::nullopt;
}

bool rounds_to_nearest_unnoticed() {
  if (std::fetestexcept(FE_INEXACT) == 0 || (fegetexcept() & FE_INEXACT) != 0) return false;
  // fegetround() would miss a mode that the program has set for SSE alone.
  const volatile double tiny = 0x1p-60;
  return 1 + tiny == 1 && 1 - tiny == 1;
}

}  // namespace

void offer_fold(Frame& wait, std::uint32_t request, const Reduction& reduction) {
  const std::optional<FoldOffer::Op> op = offered_op(*reduction.op);
  if (!op) return;
  const std::optional<FoldOffer::Element> element = offered_element(reduction.type->only->handle);
  if (!element) return;
  const bool real = *element == FoldOffer::Element::float32 || *element == FoldOffer::Element::float64;
  const FoldOffer offer{.request = request, .op = *op, .element = *element, .may_round = real && rounds_to_nearest_unnoticed()};
  wait.pieces.emplace_back(std::string(reinterpret_cast<const char*>(&offer), sizeof offer));
}

}  // namespace faultline::mpi
