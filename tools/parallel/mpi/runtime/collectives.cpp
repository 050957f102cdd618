// Collectives: each call becomes the pieces that this rank gives and the buffers for those that it gets. The node runs the
// algorithm.
#include <numeric>

#include "tools/parallel/mpi/runtime/requests.hpp"
#include "tools/parallel/mpi/runtime/threads.hpp"

namespace faultline::mpi {

namespace {

/// A buffer with a part for each rank, as the plain, the "v" and the "w" form of a collective describe it.
struct Parts {
  const void* address;
  int count = 0;
  MPI_Datatype type = MPI_DATATYPE_NULL;
  bool irregular = false;
  const int* counts = nullptr;
  const int* offsets = nullptr;
  const MPI_Aint* wide_offsets = nullptr;
  const MPI_Datatype* types = nullptr;

  bool in_place() const { return address == MPI_IN_PLACE; }
  Buffer at(int i) const {
    if (!irregular) return {address, count, type, MPI_Aint{i} * count};
    const int elements = given(counts, "the counts")[i];
    const MPI_Aint offset = wide_offsets != nullptr ? wide_offsets[i] : given(offsets, "the displacements")[i];
    if (types == nullptr) return {address, elements, type, offset};
    return {address, elements, elements == 0 ? MPI_BYTE : types[i], offset, true};
  }
  std::vector<Buffer> first(int parts) const {
    std::vector<Buffer> out;
    out.reserve(parts);
    for (int i = 0; i < parts; ++i) out.push_back(at(i));
    return out;
  }
};
Parts v(const void* address, const int* counts, const int* offsets, MPI_Datatype type) {
  return {address, 0, type, true, counts, offsets};
}
Parts w(const void* address, const int* counts, const int* offsets, const MPI_Datatype* types) {
  return {address, 0, nullptr, true, counts, offsets, nullptr, types};
}
Parts w(const void* address, const int* counts, const MPI_Aint* offsets, const MPI_Datatype* types) {
  return {address, 0, nullptr, true, counts, nullptr, offsets, types};
}

std::vector<Signature> signatures(const std::vector<Buffer>& buffers, bool irregular) {
  std::vector<Signature> out;
  for (std::size_t i = 0; i < buffers.size() && (irregular || i == 0); ++i) out.push_back(buffers[i].signature());
  return out;
}

std::uint64_t total(const std::vector<Buffer>& buffers) {
  return std::accumulate(buffers.begin(), buffers.end(), MPI_Aint{0},
                         [](MPI_Aint sum, const Buffer& b) { return sum + b.bytes(); });
}

/// One call, while it is put together.
struct Collective {
  Collective(Kind kind, Comm& on) : comm(on) { request->frame = frame_of({.verb = Verb::collective, .kind = kind, .amount = 1}); }
  Collective(Kind kind, MPI_Comm handle) : Collective(kind, intracomm_of(handle)) {}

  Comm& comm;
  Pending request = std::make_shared<Request>();
  Frame& frame = request->frame;
  std::vector<Buffer>& reads = request->reads;
  std::vector<Buffer>& writes = request->writes;

  /// Returns whether this rank is the root.
  bool root_is(int root) {
    frame.peer = comm.checked(root, "root", MPI_ERR_ROOT);
    return root == comm.rank;
  }
  void reduce_by(MPI_Op op, MPI_Datatype type) {
    const Reduction& reduction = request->reduction.emplace(op, type);
    frame.text = reduction.op->name;
    frame.tag |= (reduction.op->function != nullptr ? kOwnOperator : 0) | (reduction.op->commutes ? 0 : kKeepsOrder);
    frame.amount = std::max<MPI_Aint>(reduction.type->size, 1);
  }
  /// What the ranks compare: the buffers as they are now.
  void declare(bool irregular, bool in_place) {
    if (irregular) frame.tag |= kIrregular;
    frame.gives = signatures(reads, irregular);
    frame.takes = signatures(writes, irregular);
    if (!in_place && overlap(reads, writes))
      throw Mistake{MPI_ERR_BUFFER, "with send and receive buffers that overlap; that needs MPI_IN_PLACE"};
  }
  /// `bytes` chooses the algorithm, so all ranks must have the same.
  Pending begin(std::uint64_t bytes) {
    frame.rank = comm.rank;
    frame.context = comm.context;
    check_order_of_collectives(comm);
    frame.sequence = comm.collectives++;
    frame.signature.bytes = bytes;
    if (comm.handle != MPI_COMM_WORLD) frame.numbers.assign(comm.group.begin(), comm.group.end());
    return start(request);
  }
};

Pending bcast(const Parts& data, int root, MPI_Comm comm) {
  Collective c(Kind::bcast, comm);
  const Buffer buffer = data.at(0);
  (c.root_is(root) ? c.reads : c.writes) = {buffer};
  c.frame.gives = c.frame.takes = {buffer.signature()};
  return c.begin(buffer.bytes());
}

Pending gather(const Parts& out, const Parts& in, int root, MPI_Comm comm) {
  Collective c(Kind::gather, comm);
  if (c.root_is(root)) c.writes = in.first(c.comm.size());
  c.reads = {out.in_place() && c.root_is(root) ? in.at(root) : out.at(0)};
  c.declare(in.irregular, out.in_place());
  return c.begin(0);
}

Pending scatter(const Parts& out, const Parts& in, int root, MPI_Comm comm) {
  Collective c(Kind::scatter, comm);
  if (c.root_is(root)) c.reads = out.first(c.comm.size());
  if (!in.in_place() || !c.root_is(root)) c.writes = {in.at(0)};
  c.declare(out.irregular, false);
  return c.begin(0);
}

Pending allgather(const Parts& out, const Parts& in, MPI_Comm comm) {
  Collective c(Kind::allgather, comm);
  c.writes = in.first(c.comm.size());
  c.reads = {out.in_place() ? in.at(c.comm.rank) : out.at(0)};
  c.declare(in.irregular, out.in_place());
  return c.begin(total(c.writes));
}

Pending alltoall(const Parts& out, const Parts& in, MPI_Comm comm) {
  Collective c(Kind::alltoall, comm);
  c.writes = in.first(c.comm.size());
  c.reads = out.in_place() ? c.writes : out.first(c.comm.size());
  c.declare(in.irregular, out.in_place());
  return c.begin(c.writes[0].bytes());
}

/// `root`: only of Kind::reduce.
Pending reduce(Kind kind, const void* out, void* in, int count, MPI_Datatype type, MPI_Op op, int root, MPI_Comm comm) {
  Collective c(kind, comm);
  const bool gets = kind == Kind::reduce ? c.root_is(root) : kind != Kind::exscan || c.comm.rank > 0;
  const bool in_place = out == MPI_IN_PLACE && (gets || kind == Kind::exscan);
  c.reads = {{in_place ? in : out, count, type}};
  if (gets) c.writes = {{in, count, type}};
  c.reduce_by(op, type);
  c.declare(false, in_place);
  c.frame.takes = c.frame.gives;
  return c.begin(c.reads[0].bytes());
}

/// `counts`: nullptr if each rank gets `count`.
Pending reduce_scatter(const void* out, void* in, const int* counts, int count, MPI_Datatype type, MPI_Op op, MPI_Comm comm) {
  Collective c(Kind::reduce_scatter, comm);
  MPI_Aint offset = 0;
  for (int i = 0; i < c.comm.size(); offset += c.reads[i++].count)
    c.reads.emplace_back(out == MPI_IN_PLACE ? in : out, counts == nullptr ? count : counts[i], type, offset);
  c.writes = {{in, c.reads[c.comm.rank].count, type}};
  c.reduce_by(op, type);
  c.declare(counts != nullptr, out == MPI_IN_PLACE);
  return c.begin(total(c.reads));
}

/// `same`: every neighbour gets the one part of `out`.
Pending neighbors(const Parts& out, const Parts& in, bool same, MPI_Comm comm) {
  Collective c(Kind::neighbors, comm);
  const Topology& topology = c.comm.topology;
  if (topology.kind == MPI_UNDEFINED) throw Mistake{MPI_ERR_TOPOLOGY, "with a communicator that has no topology"};
  for (int i = 0; i < std::ssize(topology.destinations); ++i) {
    if (topology.destinations[i] == MPI_PROC_NULL) continue;
    c.frame.to.push_back(topology.destinations[i]);
    c.reads.push_back(out.at(same ? 0 : i));
  }
  for (int n = 0; n < std::ssize(topology.sources); ++n) {
    // On a grid, what goes down arrives from above. That matters where both neighbours are one rank.
    const int i = topology.kind == MPI_CART ? n ^ 1 : n;
    if (topology.sources[i] == MPI_PROC_NULL) continue;
    c.frame.from.push_back(topology.sources[i]);
    c.writes.push_back(in.at(i));
  }
  if (overlap(c.reads, c.writes)) throw Mistake{MPI_ERR_BUFFER, "with send and receive buffers that overlap"};
  return c.begin(0);
}

}  // namespace

Pending start_barrier(Comm& comm, std::string argument) {
  Collective c(Kind::barrier, comm.both ? *comm.both : comm);
  c.frame.text = std::move(argument);
  return c.begin(0);
}

std::vector<std::vector<int>> share(Comm& comm, const std::vector<int>& mine) {
  Collective c(Kind::allgather, comm);
  c.reads = {{mine.data(), std::ssize(mine), MPI_INT}};
  std::vector<std::vector<int>> all;
  const Frame result = result_of(c.begin(0));
  for (const Bytes& piece : result.pieces) {
    std::vector<int>& one = all.emplace_back(piece.size() / sizeof(int));
    Buffer(one.data(), std::ssize(one), MPI_INT).unpack(piece.view());
  }
  return all;
}

}  // namespace faultline::mpi

using namespace faultline::mpi;

// The blocking and the immediate form of a collective. `begin` starts it, and the parameters follow.
#define COLLECTIVE(Blocking, Immediate, begin, ...)              \
  int MPI_##Blocking(__VA_ARGS__) {                              \
    return run(HERE, [&] { finish(begin); });                    \
  }                                                              \
  int MPI_##Immediate(__VA_ARGS__, MPI_Request* request) {       \
    return run(HERE, [&] { hand_out_request(request, begin); }); \
  }

#define OUT const void *out, int out_count, MPI_Datatype out_type
#define OUT_V const void *out, const int out_counts[], const int out_offsets[], MPI_Datatype out_type
#define OUT_W(Offset) const void *out, const int out_counts[], const Offset out_offsets[], const MPI_Datatype out_types[]
#define IN void *in, int in_count, MPI_Datatype in_type
#define IN_V void *in, const int in_counts[], const int in_offsets[], MPI_Datatype in_type
#define IN_W(Offset) void *in, const int in_counts[], const Offset in_offsets[], const MPI_Datatype in_types[]
#define FOLDED const void *out, void *in, int count, MPI_Datatype type, MPI_Op op

// clang-format off
COLLECTIVE(Barrier, Ibarrier, start_barrier(comm_of(comm)), MPI_Comm comm)
COLLECTIVE(Bcast, Ibcast, bcast({in, in_count, in_type}, root, comm), IN, int root, MPI_Comm comm)
COLLECTIVE(Gather, Igather, gather({out, out_count, out_type}, {in, in_count, in_type}, root, comm), OUT, IN, int root, MPI_Comm comm)
COLLECTIVE(Gatherv, Igatherv, gather({out, out_count, out_type}, v(in, in_counts, in_offsets, in_type), root, comm),
           OUT, IN_V, int root, MPI_Comm comm)
COLLECTIVE(Scatter, Iscatter, scatter({out, out_count, out_type}, {in, in_count, in_type}, root, comm),
           OUT, IN, int root, MPI_Comm comm)
COLLECTIVE(Scatterv, Iscatterv, scatter(v(out, out_counts, out_offsets, out_type), {in, in_count, in_type}, root, comm),
           OUT_V, IN, int root, MPI_Comm comm)
COLLECTIVE(Allgather, Iallgather, allgather({out, out_count, out_type}, {in, in_count, in_type}, comm), OUT, IN, MPI_Comm comm)
COLLECTIVE(Allgatherv, Iallgatherv, allgather({out, out_count, out_type}, v(in, in_counts, in_offsets, in_type), comm),
           OUT, IN_V, MPI_Comm comm)
COLLECTIVE(Alltoall, Ialltoall, alltoall({out, out_count, out_type}, {in, in_count, in_type}, comm), OUT, IN, MPI_Comm comm)
COLLECTIVE(Alltoallv, Ialltoallv, alltoall(v(out, out_counts, out_offsets, out_type), v(in, in_counts, in_offsets, in_type), comm),
           OUT_V, IN_V, MPI_Comm comm)
COLLECTIVE(Alltoallw, Ialltoallw, alltoall(w(out, out_counts, out_offsets, out_types), w(in, in_counts, in_offsets, in_types), comm),
           OUT_W(int), IN_W(int), MPI_Comm comm)
COLLECTIVE(Reduce, Ireduce, reduce(Kind::reduce, out, in, count, type, op, root, comm), FOLDED, int root, MPI_Comm comm)
COLLECTIVE(Allreduce, Iallreduce, reduce(Kind::allreduce, out, in, count, type, op, 0, comm), FOLDED, MPI_Comm comm)
COLLECTIVE(Scan, Iscan, reduce(Kind::scan, out, in, count, type, op, 0, comm), FOLDED, MPI_Comm comm)
COLLECTIVE(Exscan, Iexscan, reduce(Kind::exscan, out, in, count, type, op, 0, comm), FOLDED, MPI_Comm comm)
COLLECTIVE(Reduce_scatter_block, Ireduce_scatter_block, reduce_scatter(out, in, nullptr, count, type, op, comm), FOLDED, MPI_Comm comm)
COLLECTIVE(Reduce_scatter, Ireduce_scatter, reduce_scatter(out, in, given(counts, "the counts"), 0, type, op, comm),
           const void* out, void* in, const int counts[], MPI_Datatype type, MPI_Op op, MPI_Comm comm)
COLLECTIVE(Neighbor_allgather, Ineighbor_allgather, neighbors({out, out_count, out_type}, {in, in_count, in_type}, true, comm),
           OUT, IN, MPI_Comm comm)
COLLECTIVE(Neighbor_allgatherv, Ineighbor_allgatherv,
           neighbors({out, out_count, out_type}, v(in, in_counts, in_offsets, in_type), true, comm), OUT, IN_V, MPI_Comm comm)
COLLECTIVE(Neighbor_alltoall, Ineighbor_alltoall, neighbors({out, out_count, out_type}, {in, in_count, in_type}, false, comm),
           OUT, IN, MPI_Comm comm)
COLLECTIVE(Neighbor_alltoallv, Ineighbor_alltoallv,
           neighbors(v(out, out_counts, out_offsets, out_type), v(in, in_counts, in_offsets, in_type), false, comm),
           OUT_V, IN_V, MPI_Comm comm)
COLLECTIVE(Neighbor_alltoallw, Ineighbor_alltoallw,
           neighbors(w(out, out_counts, out_offsets, out_types), w(in, in_counts, in_offsets, in_types), false, comm),
           OUT_W(MPI_Aint), IN_W(MPI_Aint), MPI_Comm comm)
// clang-format on
