// The functions that make datatypes, ask about them, and pack with them.
#include <climits>

#include "tools/parallel/mpi/runtime/communicators.hpp"
#include "tools/parallel/mpi/runtime/conflicts.hpp"
#include "tools/parallel/mpi/runtime/types.hpp"

using namespace faultline::mpi;

namespace {

struct Part {
  MPI_Datatype type;
  MPI_Aint offset;
  int length;
};

void hand_out_type(MPI_Datatype* to, Type type) { types().hand_out(to, std::make_shared<Type>(std::move(type))); }

/// The type whose i-th part is part(i). `in_bytes`: otherwise its offset counts extents.
template <class F>
Type of_parts(int count, bool in_bytes, F part) {
  Type out;
  for (int i = 0; i < not_negative(count, "count", MPI_ERR_COUNT); ++i) {
    const Part it = part(i);
    const auto type = types()[it.type];
    out.append(*type, in_bytes ? it.offset : it.offset * type->extent(), not_negative(it.length, "block length"));
  }
  return out;
}

/// `lengths` and `offsets` are arrays, or nullptr for `length` and `stride`.
template <class Offset>
Type of_blocks(int count, const int* lengths, int length, const Offset* offsets, MPI_Aint stride, MPI_Datatype old) {
  types()[old];
  not_negative(length, "block length");
  return of_parts(count, std::is_same_v<Offset, MPI_Aint>, [&](int i) {
    return Part{old, offsets == nullptr ? i * stride : offsets[i], lengths == nullptr ? length : lengths[i]};
  });
}

Type with_bounds(Type type, MPI_Aint lb, MPI_Aint extent) {
  type.lb = lb;
  type.ub = lb + extent;
  type.resized = true;
  type.committed = false;
  type.name.clear();
  return type;
}

/// The elements of one dimension that a process has: blocks of `block` elements go to the processes in rotation.
Type distributed(const Type& element, MPI_Aint size, MPI_Aint block, MPI_Aint processes, MPI_Aint process) {
  Type row;
  for (MPI_Aint at = process * block; at < size; at += processes * block)
    row.append(element, at * element.extent(), std::min(block, size - at));
  return with_bounds(std::move(row), 0, size * element.extent());
}

MPI_Aint block_of(int distribution, int argument, int size, int processes) {
  if (distribution < MPI_DISTRIBUTE_BLOCK || distribution > MPI_DISTRIBUTE_NONE)
    wrong(MPI_ERR_ARG, "distribution", distribution, "that is no MPI_DISTRIBUTE");
  if (distribution == MPI_DISTRIBUTE_NONE) return size;
  if (argument == MPI_DISTRIBUTE_DFLT_DARG)
    return distribution == MPI_DISTRIBUTE_CYCLIC ? 1 : (MPI_Aint{size} + processes - 1) / processes;
  if (argument < 1 || (distribution == MPI_DISTRIBUTE_BLOCK && MPI_Aint{argument} * processes < size))
    wrong(MPI_ERR_ARG, "a block of", argument, "the blocks must cover their dimension");
  return argument;
}

MPI_Count count_of(const MPI_Status* status, MPI_Datatype datatype, bool basic_values) {
  const auto type = types()[datatype];
  if (status == MPI_STATUS_IGNORE) throw Mistake{MPI_ERR_ARG, "with MPI_STATUS_IGNORE, which holds no count"};
  const MPI_Count bytes = to_read(status, "the status")->faultline_bytes;
  if (type->size == 0) return bytes == 0 ? 0 : MPI_UNDEFINED;
  if (basic_values) return static_cast<MPI_Count>(type->signature(bytes).items);
  return bytes % type->size == 0 ? bytes / type->size : MPI_UNDEFINED;
}

MPI_Count as_int(MPI_Count value) { return value > INT_MAX ? MPI_UNDEFINED : value; }

/// The next `bytes` of a packed buffer. It moves the position past them.
Buffer advance(const void* packed, int size, int* position, MPI_Aint bytes) {
  const int at = not_negative(*to_write(position, "the position"), "position");
  if (at + bytes > size) wrong(MPI_ERR_TRUNCATE, "a buffer of size", size, "it needs " + to_string(at + bytes) + " bytes");
  given(packed, "the packed buffer", static_cast<int>(bytes));
  *position += static_cast<int>(bytes);
  return {packed, bytes, MPI_BYTE, at};
}

void copy_at_once(const Buffer& from, const Buffer& to) {
  use_at_once(from, false);
  use_at_once(to, true);
  to.unpack(from.pack());
}

}  // namespace

int MPI_Type_contiguous(int count, MPI_Datatype old, MPI_Datatype* made) {
  return run(
      HERE, [&] { hand_out_type(made, of_blocks<int>(1, nullptr, not_negative(count, "count", MPI_ERR_COUNT), nullptr, 0, old)); });
}

int MPI_Type_vector(int count, int length, int stride, MPI_Datatype old, MPI_Datatype* made) {
  return run(HERE, [&] { hand_out_type(made, of_blocks<int>(count, nullptr, length, nullptr, stride, old)); });
}

int MPI_Type_create_hvector(int count, int length, MPI_Aint stride, MPI_Datatype old, MPI_Datatype* made) {
  return run(HERE, [&] { hand_out_type(made, of_blocks<MPI_Aint>(count, nullptr, length, nullptr, stride, old)); });
}

int MPI_Type_indexed(int count, const int lengths[], const int offsets[], MPI_Datatype old, MPI_Datatype* made) {
  return run(HERE, [&] {
    hand_out_type(made,
                  of_blocks(count, given(lengths, "the lengths", count), 0, given(offsets, "the displacements", count), 0, old));
  });
}

int MPI_Type_create_hindexed(int count, const int lengths[], const MPI_Aint offsets[], MPI_Datatype old, MPI_Datatype* made) {
  return run(HERE, [&] {
    hand_out_type(made,
                  of_blocks(count, given(lengths, "the lengths", count), 0, given(offsets, "the displacements", count), 0, old));
  });
}

int MPI_Type_create_indexed_block(int count, int length, const int offsets[], MPI_Datatype old, MPI_Datatype* made) {
  return run(HERE,
             [&] { hand_out_type(made, of_blocks(count, nullptr, length, given(offsets, "the displacements", count), 0, old)); });
}

int MPI_Type_create_hindexed_block(int count, int length, const MPI_Aint offsets[], MPI_Datatype old, MPI_Datatype* made) {
  return run(HERE,
             [&] { hand_out_type(made, of_blocks(count, nullptr, length, given(offsets, "the displacements", count), 0, old)); });
}

int MPI_Type_create_struct(int count, const int lengths[], const MPI_Aint offsets[], const MPI_Datatype old[], MPI_Datatype* made) {
  return run(HERE, [&] {
    Type type = of_parts(count, true, [&](int i) {
      return Part{given(old, "the datatypes")[i], given(offsets, "the displacements")[i], given(lengths, "the lengths")[i]};
    });
    if (!type.resized)
      type.ub += (type.alignment - type.extent() % type.alignment) % type.alignment;  // as the compiler pads a struct
    hand_out_type(made, std::move(type));
  });
}

int MPI_Type_create_subarray(int dimensions, const int sizes[], const int subsizes[], const int starts[], int order,
                             MPI_Datatype old, MPI_Datatype* made) {
  return run(HERE, [&] {
    if (dimensions < 1) wrong(MPI_ERR_DIMS, "a number of dimensions of", dimensions, "it must be positive");
    if (order != MPI_ORDER_C && order != MPI_ORDER_FORTRAN) wrong(MPI_ERR_ARG, "order", order, "that is no MPI_ORDER");
    Type type = *types()[old];
    for (int i = 0; i < dimensions; ++i) {
      const int d = order == MPI_ORDER_C ? dimensions - 1 - i : i;
      const MPI_Aint end = MPI_Aint{not_negative(given(starts, "the starts")[d], "start")} +
                           not_negative(given(subsizes, "the subsizes")[d], "subsize");
      if (end > given(sizes, "the sizes")[d]) wrong(MPI_ERR_ARG, "size", sizes[d], "the subarray ends at " + to_string(end));
      Type row;
      row.append(type, starts[d] * type.extent(), subsizes[d]);
      type = with_bounds(std::move(row), 0, sizes[d] * type.extent());
    }
    hand_out_type(made, std::move(type));
  });
}

int MPI_Type_create_darray(int size, int rank, int dimensions, const int sizes[], const int distributions[], const int arguments[],
                           const int processes[], int order, MPI_Datatype old, MPI_Datatype* made) {
  return run(HERE, [&] {
    if (dimensions < 1) wrong(MPI_ERR_DIMS, "a number of dimensions of", dimensions, "it must be positive");
    if (order != MPI_ORDER_C && order != MPI_ORDER_FORTRAN) wrong(MPI_ERR_ARG, "order", order, "that is no MPI_ORDER");
    if (rank < 0 || rank >= size) wrong(MPI_ERR_RANK, "rank", rank, "the size is " + to_string(size));
    std::vector<int> place(dimensions);  // the grid of processes is in the order of C, whatever the array's is
    MPI_Aint grid = 1;
    for (int d = dimensions - 1; d >= 0 && grid <= size; --d) {
      if (given(processes, "the processes")[d] < 1 || given(sizes, "the sizes")[d] < 1)
        throw Mistake{MPI_ERR_ARG, "with a dimension that is empty"};
      place[d] = static_cast<int>(rank / grid % processes[d]);
      grid *= processes[d];
    }
    if (grid != size) wrong(MPI_ERR_ARG, "size", size, "the grid has another number of processes");
    Type type = *types()[old];
    for (int i = 0; i < dimensions; ++i) {
      const int d = order == MPI_ORDER_C ? dimensions - 1 - i : i;
      const MPI_Aint block =
          block_of(given(distributions, "the distributions")[d], given(arguments, "the arguments")[d], sizes[d], processes[d]);
      type = distributed(type, sizes[d], block, processes[d], place[d]);
    }
    hand_out_type(made, std::move(type));
  });
}

int MPI_Type_create_resized(MPI_Datatype old, MPI_Aint lb, MPI_Aint extent, MPI_Datatype* made) {
  return run(HERE, [&] { hand_out_type(made, with_bounds(*types()[old], lb, extent)); });
}

int MPI_Type_dup(MPI_Datatype old, MPI_Datatype* made) {
  return run(HERE, [&] { hand_out_type(made, *types()[old]); });
}

int MPI_Type_commit(MPI_Datatype* type) {
  return run(HERE, [&] { types()[*given(type, "the datatype")]->committed = true; });
}

int MPI_Type_free(MPI_Datatype* type) {
  return run(HERE, [&] { types().free(type); });
}

int MPI_Type_size(MPI_Datatype type, int* size) {
  return run(HERE, [&] { give(size, as_int(types()[type]->size)); });
}

int MPI_Type_size_x(MPI_Datatype type, MPI_Count* size) {
  return run(HERE, [&] { give(size, types()[type]->size); });
}

int MPI_Type_get_extent(MPI_Datatype type, MPI_Aint* lb, MPI_Aint* extent) {
  return run(HERE, [&] { give(lb, types()[type]->lb), give(extent, types()[type]->extent()); });
}

int MPI_Type_get_true_extent(MPI_Datatype type, MPI_Aint* lb, MPI_Aint* extent) {
  return run(HERE, [&] { give(lb, types()[type]->true_lb), give(extent, types()[type]->true_ub - *lb); });
}

int MPI_Type_set_name(MPI_Datatype type, const char* name) {
  return run(HERE, [&] { types()[type]->name = given(name, "the name"); });
}

int MPI_Type_get_name(MPI_Datatype type, char* name, int* length) {
  return run(HERE, [&] { copy_text(name, length, types()[type]->name, MPI_MAX_OBJECT_NAME); });
}

int MPI_Type_match_size(int type_class, int size, MPI_Datatype* type) {
  return run(HERE, [&] {
    std::vector<MPI_Datatype> known;
    if (type_class == MPI_TYPECLASS_INTEGER) known = {MPI_SIGNED_CHAR, MPI_SHORT, MPI_INT, MPI_LONG_LONG};
    if (type_class == MPI_TYPECLASS_REAL) known = {MPI_FLOAT, MPI_DOUBLE, MPI_LONG_DOUBLE};
    if (type_class == MPI_TYPECLASS_COMPLEX) known = {MPI_C_FLOAT_COMPLEX, MPI_C_DOUBLE_COMPLEX, MPI_C_LONG_DOUBLE_COMPLEX};
    for (MPI_Datatype one : known) {
      if (types()[one]->size == size) return give(type, one);
    }
    wrong(MPI_ERR_ARG, "size", size, "that class has no such type");
  });
}

int MPI_Get_address(const void* location, MPI_Aint* address) {
  return run_any_time(HERE, [&] { give(address, reinterpret_cast<MPI_Aint>(location)); });
}

MPI_Aint MPI_Aint_add(MPI_Aint base, MPI_Aint displacement) { return base + displacement; }

MPI_Aint MPI_Aint_diff(MPI_Aint a, MPI_Aint b) { return a - b; }

int MPI_Get_count(const MPI_Status* status, MPI_Datatype type, int* count) {
  return run(HERE, [&] { give(count, as_int(count_of(status, type, false))); });
}

int MPI_Get_elements(const MPI_Status* status, MPI_Datatype type, int* count) {
  return run(HERE, [&] { give(count, as_int(count_of(status, type, true))); });
}

int MPI_Get_elements_x(const MPI_Status* status, MPI_Datatype type, MPI_Count* count) {
  return run(HERE, [&] { give(count, count_of(status, type, true)); });
}

int MPI_Pack(const void* buffer, int count, MPI_Datatype type, void* packed, int size, int* position, MPI_Comm comm) {
  return run(HERE, [&] {
    comm_of(comm);
    const Buffer from(buffer, count, type);
    copy_at_once(from, advance(packed, size, position, from.bytes()));
  });
}

int MPI_Unpack(const void* packed, int size, int* position, void* buffer, int count, MPI_Datatype type, MPI_Comm comm) {
  return run(HERE, [&] {
    comm_of(comm);
    const Buffer to(buffer, count, type);
    copy_at_once(advance(packed, size, position, to.bytes()), to);
  });
}

int MPI_Pack_size(int count, MPI_Datatype type, MPI_Comm comm, int* size) {
  return run(HERE, [&] {
    comm_of(comm);
    give(size, as_int(not_negative(count, "count", MPI_ERR_COUNT) * types()[type]->size));
  });
}

// The names of MPI 1, which courses still teach.
int MPI_Address(const void* location, MPI_Aint* address) { return MPI_Get_address(location, address); }

int MPI_Type_hvector(int count, int length, MPI_Aint stride, MPI_Datatype old, MPI_Datatype* made) {
  return MPI_Type_create_hvector(count, length, stride, old, made);
}

int MPI_Type_hindexed(int count, const int lengths[], const MPI_Aint offsets[], MPI_Datatype old, MPI_Datatype* made) {
  return MPI_Type_create_hindexed(count, lengths, offsets, old, made);
}

int MPI_Type_struct(int count, const int lengths[], const MPI_Aint offsets[], const MPI_Datatype old[], MPI_Datatype* made) {
  return MPI_Type_create_struct(count, lengths, offsets, old, made);
}

int MPI_Type_extent(MPI_Datatype type, MPI_Aint* extent) {
  return run(HERE, [&] { give(extent, types()[type]->extent()); });
}
