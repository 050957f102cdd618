#include "tools/parallel/mpi/folds.hpp"

#include <cassert>
#include <cmath>

namespace protocols::mpi {

namespace {

/// A rank may flush subnormal numbers to zero, as with -ffast-math, and may trap on an overflow or a NaN.
template <class Real>
bool is_ordinary(Real value) {
  return std::isnormal(value) || value == 0;
}

/// Whether every mode of rounding gives this sum, and none raises a flag.
template <class Real>
bool is_exact_sum(Real a, Real b, Real sum) {
  // 1 - 1 is -0 when rounding down.
  if (sum == 0) return std::signbit(a) == std::signbit(b);
  return sum - a == b && sum - b == a;
}

template <class T>
std::optional<T> folded_value(const FoldOffer& offer, T a, T b) {
  if constexpr (std::is_floating_point_v<T>) {
    if (!is_ordinary(a) || !is_ordinary(b)) return std::nullopt;
  }
  if (offer.op == FoldOffer::Op::max) return std::max(a, b);
  if (offer.op == FoldOffer::Op::min) return std::min(a, b);
  if constexpr (std::is_floating_point_v<T>) {
    const T sum = a + b;
    if (!is_ordinary(sum)) return std::nullopt;
    if (!offer.may_round && !is_exact_sum(a, b, sum)) return std::nullopt;
    return sum;
  } else {
    using Wrapping = std::make_unsigned_t<T>;
    return static_cast<T>(static_cast<Wrapping>(a) + static_cast<Wrapping>(b));
  }
}

template <class T>
std::optional<std::string> folded_values(const FoldOffer& offer, std::string_view left, std::string_view right) {
  if (left.size() != right.size() || left.size() % sizeof(T) != 0) return std::nullopt;
  std::string out(right);
  for (std::size_t at = 0; at < out.size(); at += sizeof(T)) {
    T a{};
    T b{};
    std::memcpy(&a, left.data() + at, sizeof a);
    std::memcpy(&b, right.data() + at, sizeof b);
    const std::optional<T> value = folded_value(offer, a, b);
    if (!value) return std::nullopt;
    std::memcpy(out.data() + at, &*value, sizeof(T));
  }
  return out;
}

std::optional<std::string> folded_piece(const FoldOffer& offer, std::string_view left, std::string_view right) {
  switch (offer.element) {
    case FoldOffer::Element::int32: return folded_values<std::int32_t>(offer, left, right);
    case FoldOffer::Element::uint32: return folded_values<std::uint32_t>(offer, left, right);
    case FoldOffer::Element::int64: return folded_values<std::int64_t>(offer, left, right);
    case FoldOffer::Element::uint64: return folded_values<std::uint64_t>(offer, left, right);
    case FoldOffer::Element::float32: return folded_values<float>(offer, left, right);
    case FoldOffer::Element::float64: return folded_values<double>(offer, left, right);
  }
  return std::nullopt;
}

}  // namespace

void Folds::take_offer(Frame& last) {
  offer_.reset();
  if (last.verb != Verb::wait || last.pieces.empty()) return;
  std::string_view bytes = last.pieces.front().view();
  FoldOffer offer;
  if (wire::take_bytes(bytes, &offer, sizeof offer)) offer_ = offer;
  last.pieces.clear();
}

std::optional<Frame> Folds::answer(std::string_view replies) const {
  if (!offer_) return std::nullopt;
  Head first;
  std::string_view peeked = replies;
  if (!wire::take_bytes(peeked, &first, sizeof first)) return std::nullopt;
  if (first.verb != Verb::fold || first.request != offer_->request) return std::nullopt;
  std::vector<Frame> question;
  const bool decoded = decode(replies, question);
  assert(decoded && question.size() == 1 && question.front().pieces.size() == 2);
  const std::vector<Bytes>& operands = question.front().pieces;
  std::optional<std::string> result = folded_piece(*offer_, operands[0].view(), operands[1].view());
  if (!result) return std::nullopt;
  Frame folded{{.verb = Verb::folded}};
  folded.pieces.emplace_back(*std::move(result));
  return folded;
}

}  // namespace protocols::mpi
