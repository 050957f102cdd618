// The predefined types, and the operators on them.
#include <complex>

#include "tools/parallel/mpi/runtime/conflicts.hpp"
#include "tools/parallel/mpi/runtime/types.hpp"

namespace faultline::mpi {

namespace {

template <class T, class F>
bool each_value(const char* left, char* right, std::size_t bytes, F f) {
  for (std::size_t at = 0; at < bytes; at += sizeof(T)) {
    T a;
    T b;
    std::memcpy(&a, left + at, sizeof a);
    std::memcpy(&b, right + at, sizeof b);
    b = static_cast<T>(f(a, b));
    std::memcpy(right + at, &b, sizeof b);
  }
  return true;
}

bool fold_nothing(Fold, const char*, char*, std::size_t) { return false; }

template <class T>
bool fold_complex(Fold op, const char* left, char* right, std::size_t bytes) {
  if (op == Fold::sum) return each_value<T>(left, right, bytes, std::plus());
  return op == Fold::prod && each_value<T>(left, right, bytes, std::multiplies());
}

template <class T>
bool fold_real(Fold op, const char* left, char* right, std::size_t bytes) {
  if (op == Fold::max) return each_value<T>(left, right, bytes, [](T a, T b) { return std::max(a, b); });
  if (op == Fold::min) return each_value<T>(left, right, bytes, [](T a, T b) { return std::min(a, b); });
  return fold_complex<T>(op, left, right, bytes);
}

bool fold_bits(Fold op, const char* left, char* right, std::size_t bytes) {
  if (op == Fold::band) return each_value<char>(left, right, bytes, std::bit_and());
  if (op == Fold::bor) return each_value<char>(left, right, bytes, std::bit_or());
  return op == Fold::bxor && each_value<char>(left, right, bytes, std::bit_xor());
}

template <class T>
bool fold_logical(Fold op, const char* left, char* right, std::size_t bytes) {
  if (op == Fold::land) return each_value<T>(left, right, bytes, std::logical_and());
  if (op == Fold::lor) return each_value<T>(left, right, bytes, std::logical_or());
  return op == Fold::lxor && each_value<T>(left, right, bytes, [](T a, T b) { return (a != 0) != (b != 0); });
}

template <class T>
bool fold_integer(Fold op, const char* left, char* right, std::size_t bytes) {
  return fold_real<T>(op, left, right, bytes) || fold_logical<T>(op, left, right, bytes) || fold_bits(op, left, right, bytes);
}

template <class T>
struct [[gnu::packed]] Located {
  T value;
  int index;
};

template <class T>
bool fold_located(Fold op, const char* left, char* right, std::size_t bytes) {
  const auto better = [op](Located<T> a, Located<T> b) {
    if (a.value == b.value) return a.index < b.index ? a : b;
    return (a.value > b.value) == (op == Fold::maxloc) ? a : b;
  };
  return (op == Fold::maxloc || op == Fold::minloc) && each_value<Located<T>>(left, right, bytes, better);
}

struct Predefined : Handles<MPI_Datatype, Type> {
  Predefined();

  void add_basic(MPI_Datatype handle, const Basic& basic, MPI_Aint alignment) {
    const auto type = std::make_shared<Type>();
    type->only = new Basic{basic.name, basic.size, basic.fold, handle};
    type->blocks = {{0, basic.size}};
    type->runs = {{type->only, 1}};
    type->size = type->ub = type->true_ub = basic.size;
    type->alignment = alignment;
    type->committed = true;
    type->name = basic.name;
    predefine(handle, type);
  }
  // struct { T value; int index; }
  void add_pair(MPI_Datatype handle, const Basic& basic, MPI_Datatype value) {
    const auto type = std::make_shared<Type>();
    type->append(*(*this)[value], 0, 1);
    type->append(*(*this)[MPI_INT], std::max<MPI_Aint>(type->size, alignof(int)), 1);
    type->ub = (type->ub + type->alignment - 1) / type->alignment * type->alignment;
    type->only = new Basic{basic.name, basic.size, basic.fold, handle};
    type->committed = true;
    type->name = basic.name;
    predefine(handle, type);
  }
};

#define BASIC(handle, T, fold) add_basic(handle, {#handle, sizeof(T), fold}, alignof(T))
#define INTEGER(handle, T) add_basic(handle, {#handle, sizeof(T), fold_integer<T>}, alignof(T))
#define PAIR(handle, T, value) add_pair(handle, {#handle, sizeof(Located<T>), fold_located<T>}, value)

Predefined::Predefined() : Handles("datatype", MPI_ERR_TYPE) {
  INTEGER(MPI_CHAR, char);  // the standard has no operators for it, but MPICH and Open MPI do
  INTEGER(MPI_SIGNED_CHAR, signed char);
  INTEGER(MPI_UNSIGNED_CHAR, unsigned char);
  INTEGER(MPI_SHORT, short);
  INTEGER(MPI_UNSIGNED_SHORT, unsigned short);
  INTEGER(MPI_INT, int);
  INTEGER(MPI_UNSIGNED, unsigned);
  INTEGER(MPI_LONG, long);
  INTEGER(MPI_UNSIGNED_LONG, unsigned long);
  INTEGER(MPI_LONG_LONG, std::int64_t);
  INTEGER(MPI_UNSIGNED_LONG_LONG, std::uint64_t);
  INTEGER(MPI_INT8_T, std::int8_t);
  INTEGER(MPI_INT16_T, std::int16_t);
  INTEGER(MPI_INT32_T, std::int32_t);
  INTEGER(MPI_INT64_T, std::int64_t);
  INTEGER(MPI_UINT8_T, std::uint8_t);
  INTEGER(MPI_UINT16_T, std::uint16_t);
  INTEGER(MPI_UINT32_T, std::uint32_t);
  INTEGER(MPI_UINT64_T, std::uint64_t);
  INTEGER(MPI_AINT, MPI_Aint);
  INTEGER(MPI_COUNT, std::int64_t);
  INTEGER(MPI_OFFSET, std::int64_t);
  BASIC(MPI_FLOAT, float, fold_real<float>);
  BASIC(MPI_DOUBLE, double, fold_real<double>);
  BASIC(MPI_LONG_DOUBLE, long double, fold_real<long double>);
  BASIC(MPI_C_FLOAT_COMPLEX, std::complex<float>, fold_complex<std::complex<float>>);
  BASIC(MPI_C_DOUBLE_COMPLEX, std::complex<double>, fold_complex<std::complex<double>>);
  BASIC(MPI_C_LONG_DOUBLE_COMPLEX, std::complex<long double>, fold_complex<std::complex<long double>>);
  BASIC(MPI_C_BOOL, bool, fold_logical<unsigned char>);
  BASIC(MPI_BYTE, char, fold_bits);
  BASIC(MPI_WCHAR, wchar_t, fold_nothing);
  BASIC(MPI_PACKED, char, fold_nothing);
  PAIR(MPI_2INT, int, MPI_INT);
  PAIR(MPI_SHORT_INT, short, MPI_SHORT);
  PAIR(MPI_LONG_INT, long, MPI_LONG);
  PAIR(MPI_FLOAT_INT, float, MPI_FLOAT);
  PAIR(MPI_DOUBLE_INT, double, MPI_DOUBLE);
  PAIR(MPI_LONG_DOUBLE_INT, long double, MPI_LONG_DOUBLE);
}

struct Operators : Handles<MPI_Op, Op> {
  Operators() : Handles("operator", MPI_ERR_OP) {
    int fold = 0;
    const auto add = [&](MPI_Op handle, const char* name) { predefine(handle, std::make_shared<Op>(Op{name, Fold{fold++}})); };
#define OPERATOR(handle) add(handle, #handle)
    OPERATOR(MPI_MAX), OPERATOR(MPI_MIN), OPERATOR(MPI_SUM), OPERATOR(MPI_PROD), OPERATOR(MPI_LAND), OPERATOR(MPI_BAND);
    OPERATOR(MPI_LOR), OPERATOR(MPI_BOR), OPERATOR(MPI_LXOR), OPERATOR(MPI_BXOR), OPERATOR(MPI_MAXLOC), OPERATOR(MPI_MINLOC);
    OPERATOR(MPI_REPLACE), OPERATOR(MPI_NO_OP);  // only for one-sided calls, so no type has them
  }
};

}  // namespace

Handles<MPI_Datatype, Type>& types() { return the<Predefined>(); }
Handles<MPI_Op, Op>& ops() { return the<Operators>(); }

Reduction::Reduction(MPI_Op operation, MPI_Datatype datatype) : op(ops()[operation]), type(types()[datatype]), handle(datatype) {
  if (op->function != nullptr || (type->only != nullptr && type->only->fold(op->fold, nullptr, nullptr, 0))) return;
  throw Mistake{MPI_ERR_OP,
                "with " + op->name + ", which is not defined for " + (type->name.empty() ? "its datatype" : type->name)};
}

std::string Reduction::apply(std::string_view left, std::string_view right) const {
  if (op->function == nullptr || right.empty()) {
    std::string out(right);
    if (!out.empty()) type->only->fold(op->fold, left.data(), out.data(), out.size());
    return out;
  }
  // The program's operator expects its own layout, with holes.
  int count = static_cast<int>(static_cast<MPI_Aint>(right.size()) / type->size);
  const MPI_Aint span = (count - 1) * type->extent();
  const MPI_Aint low = std::min(type->lb, type->true_lb) + std::min<MPI_Aint>(span, 0);
  const MPI_Aint size = std::max(type->ub, type->true_ub) + std::max<MPI_Aint>(span, 0) - low;
  std::vector<char> in_memory(size);
  std::vector<char> inout_memory(size);
  const Buffer in(in_memory.data() - low, count, type);
  const Buffer inout(inout_memory.data() - low, count, type);
  in.unpack(left);
  inout.unpack(right);
  MPI_Datatype datatype = handle;
  op->function(in.base, inout.base, &count, &datatype);
  return inout.pack();
}

}  // namespace faultline::mpi

using namespace faultline::mpi;

int MPI_Op_create(MPI_User_function* function, int commutes, MPI_Op* op) {
  return run(HERE, [&] {
    const char* name = commutes != 0 ? "an operator of its own that commutes" : "an operator of its own that does not commute";
    ops().hand_out(op, std::make_shared<Op>(Op{name, {}, given(function, "the function"), commutes != 0}));
  });
}

int MPI_Op_free(MPI_Op* op) {
  return run(HERE, [&] { ops().free(op); });
}

int MPI_Op_commutative(MPI_Op op, int* commutes) {
  return run(HERE, [&] { give(commutes, ops()[op]->commutes); });
}

int MPI_Reduce_local(const void* in, void* inout, int count, MPI_Datatype type, MPI_Op op) {
  return run(HERE, [&] {
    const Buffer right(inout, count, type);
    const Reduction reduction(op, type);
    const Buffer left(in, count, type);
    use_at_once(left, false);
    use_at_once(right, true);
    right.unpack(reduction.apply(left.pack(), right.pack()));
  });
}
