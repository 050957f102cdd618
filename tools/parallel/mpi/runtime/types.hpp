// Datatypes, buffers and operators.
#pragma once

#include "tools/parallel/mpi/runtime/intervals.hpp"
#include "tools/parallel/mpi/runtime/rank.hpp"

namespace faultline::mpi {

/// The predefined operators, in the order of their handles.
enum class Fold { max, min, sum, prod, land, band, lor, bor, lxor, bxor, maxloc, minloc };

/// A predefined type.
struct Basic {
  const char* name;
  MPI_Aint size;
  /// right = left op right, on packed values. False: the standard does not define this operator for this type.
  bool (*fold)(Fold op, const char* left, char* right, std::size_t bytes);
  MPI_Datatype handle = nullptr;
};

/// A type map (MPI 4.1, section 5.1), with neighbours joined.
struct Type {
  struct Block {
    MPI_Aint offset;
    MPI_Aint bytes;
  };
  struct Run {
    const Basic* basic;
    MPI_Aint count;
  };
  std::vector<Block> blocks;
  std::vector<Run> runs;
  const Basic* only = nullptr;  ///< the one predefined type that it is made of
  MPI_Aint size = 0;
  MPI_Aint lb = 0;
  MPI_Aint ub = 0;
  MPI_Aint true_lb = 0;
  MPI_Aint true_ub = 0;
  MPI_Aint alignment = 1;
  bool resized = false;  ///< its bounds were set, and so they decide those of a type that contains it
  bool committed = false;
  std::string name;

  MPI_Aint extent() const { return ub - lb; }
  bool dense() const { return blocks.size() == 1 && size == extent(); }
  /// Adds `count` copies of a type, one after the other.
  void append(const Type& part, MPI_Aint offset, MPI_Aint count);
  /// Of the first so many bytes of a row of these.
  Signature signature(MPI_Aint bytes) const;
};
Handles<MPI_Datatype, Type>& types();

/// The memory that a call names.
struct Buffer {
  /// It checks the arguments. `offset` counts extents of the type, or bytes.
  Buffer(const void* address, MPI_Aint elements, MPI_Datatype datatype, MPI_Aint offset = 0, bool in_bytes = false);
  Buffer(char* address, MPI_Aint elements, std::shared_ptr<const Type> of) : base(address), count(elements), type(std::move(of)) {}

  char* base;
  MPI_Aint count;
  std::shared_ptr<const Type> type;

  MPI_Aint bytes() const { return count * type->size; }
  Signature signature() const { return type->signature(bytes()); }
  std::string pack() const;
  /// Fills its beginning. What does not fit is left out.
  void unpack(std::string_view data) const;
  std::uint64_t checksum() const;
  /// The addresses of its first bytes, in the order of its datatype.
  Ranges parts(MPI_Aint first_bytes = PTRDIFF_MAX) const;
  /// From its lowest byte to its highest.
  Range bounds() const;
};

struct Op {
  std::string name;
  Fold fold{};
  MPI_User_function* function = nullptr;
  bool commutes = true;
};
Handles<MPI_Op, Op>& ops();

/// An operator with the type that it is used on.
struct Reduction {
  Reduction(MPI_Op operation, MPI_Datatype datatype);
  std::shared_ptr<const Op> op;
  std::shared_ptr<const Type> type;
  MPI_Datatype handle;
  std::string apply(std::string_view left, std::string_view right) const;
};

}  // namespace faultline::mpi
