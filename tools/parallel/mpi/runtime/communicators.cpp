// The functions that make communicators and ask about them. The members of a new one need not agree on its context: each computes
// the same hash of the call that made it.
#include "tools/parallel/mpi/runtime/communicators.hpp"

#include <numeric>

#include "tools/parallel/mpi/runtime/requests.hpp"

namespace faultline::mpi {

namespace {

struct CommHandles : Handles<MPI_Comm, Comm> {
  CommHandles() : Handles("communicator", MPI_ERR_COMM) {
    Group all(self().ranks);
    std::iota(all.begin(), all.end(), 0);
    predefine(MPI_COMM_WORLD,
              std::make_shared<Comm>(Comm{.handle = MPI_COMM_WORLD, .group = all, .rank = self().rank, .name = "MPI_COMM_WORLD"}));
    const auto own = static_cast<std::uint64_t>(self().rank) + 1;
    predefine(MPI_COMM_SELF, std::make_shared<Comm>(
                                 Comm{.handle = MPI_COMM_SELF, .context = own, .group = {self().rank}, .name = "MPI_COMM_SELF"}));
  }
};

std::uint64_t context_of(std::uint64_t parent, std::uint64_t call, std::uint64_t part) {
  return sim::digest_of(std::array{parent, call, part});
}

std::shared_ptr<Comm> child_of(const Comm& parent, std::uint64_t context, Group group) {
  const int rank = place_in(group, self().rank);
  if (rank == MPI_UNDEFINED) return nullptr;
  return std::make_shared<Comm>(Comm{.context = context,
                                     .group = std::move(group),
                                     .rank = rank,
                                     .errors_return = parent.errors_return,
                                     .handler = parent.handler});
}

Group joined(Group first, const Group& second) {
  first.insert(first.end(), second.begin(), second.end());
  return first;
}

std::shared_ptr<Comm> intercomm(const Comm& local, std::uint64_t context, const Group& remote) {
  auto made = child_of(local, context, local.group);
  made->remote = remote;
  made->both = child_of(local, context, local.group < remote ? joined(local.group, remote) : joined(remote, local.group));
  return made;
}

/// After a collective call on `comm`.
void hand_out_copy(MPI_Comm* to, const Comm& comm) {
  const std::uint64_t context = context_of(comm.context, (comm.both ? *comm.both : comm).collectives, 0);
  const auto made = comm.both ? intercomm(comm, context, comm.remote) : child_of(comm, context, comm.group);
  made->topology = comm.topology;
  copy_attributes(comm, *made);
  hand_out_comm(to, made);
}

const Group& subgroup_of(const Comm& comm, MPI_Group handle) {
  const Group& group = *groups()[handle];
  for (const int member : group) {
    if (place_in(comm.group, member) == MPI_UNDEFINED)
      throw Mistake{MPI_ERR_GROUP, "with a group that is no part of the communicator"};
  }
  return group;
}

/// How often this rank has made such a call. For calls that are no collective of their communicator.
std::uint64_t nth_call(std::uint64_t call) { return the<std::map<std::uint64_t, std::uint64_t>>()[call]++; }

}  // namespace

Handles<MPI_Comm, Comm>& comms() { return the<CommHandles>(); }

Comm& comm_of(MPI_Comm handle) { return *(self().comm = comms()[handle]); }

Comm& intracomm_of(MPI_Comm handle) {
  Comm& comm = comm_of(handle);
  if (comm.both)
    fail(Promise::calls_supported, "calls " + self().here.text() + " on an intercommunicator, which Faultline does not simulate");
  return comm;
}

Comm& intercomm_of(MPI_Comm handle) {
  Comm& comm = comm_of(handle);
  if (!comm.both) throw Mistake{MPI_ERR_COMM, "with a communicator that is no intercommunicator"};
  return comm;
}

int Comm::checked(int member, const char* what, int code) const {
  const auto size = std::ssize(partners());
  if (member < 0 || member >= size) wrong(code, what, member, "the communicator has the ranks 0 to " + to_string(size - 1));
  return member;
}

bool handled_by_program(int code, bool of_system) {
  if (!self().initialized) return false;
  const std::shared_ptr<Comm> comm = self().comm ? self().comm : comms()[MPI_COMM_WORLD];
  if (comm->handler != nullptr) comm->handler(&comm->handle, &code);
  return comm->errors_return || comm->handler != nullptr || (of_system && comm->io_errors_return);
}

std::shared_ptr<Comm> private_copy(const Comm& parent, void* handle) {
  return std::make_shared<Comm>(Comm{.handle = static_cast<MPI_Comm>(handle),
                                     .context = context_of(parent.context, parent.collectives, kAny),
                                     .group = parent.group,
                                     .rank = parent.rank});
}

std::shared_ptr<Comm> split(Comm& parent, int color, int key) {
  if (color != MPI_UNDEFINED) not_negative(color, "color");
  const auto all = share(parent, {color, key});
  if (color == MPI_UNDEFINED) return nullptr;
  Group group;
  for (int rank = 0; rank < parent.size(); ++rank) {
    if (all[rank].size() == 2 && all[rank][0] == color) group.push_back(rank);
  }
  std::stable_sort(group.begin(), group.end(), [&](int a, int b) { return all[a][1] < all[b][1]; });
  for (int& member : group) member = parent.group[member];
  return child_of(parent, context_of(parent.context, parent.collectives, color), std::move(group));
}

void hand_out_comm(MPI_Comm* to, const std::shared_ptr<Comm>& comm) {
  if (!comm) return give(to, MPI_COMM_NULL);
  comms().hand_out(to, comm);
  comm->handle = *to;
}

}  // namespace faultline::mpi

using namespace faultline::mpi;

int MPI_Comm_rank(MPI_Comm comm, int* rank) {
  return run(HERE, [&] { give(rank, comm_of(comm).rank); });
}

int MPI_Comm_size(MPI_Comm comm, int* size) {
  return run(HERE, [&] { give(size, comm_of(comm).size()); });
}

int MPI_Comm_compare(MPI_Comm a, MPI_Comm b, int* result) {
  return run(HERE, [&] {
    const int groups = std::max(compare(comm_of(a).group, comm_of(b).group), compare(comm_of(a).remote, comm_of(b).remote));
    give(result, a != b && groups == MPI_IDENT ? int{MPI_CONGRUENT} : groups);
  });
}

int MPI_Comm_dup(MPI_Comm comm, MPI_Comm* made) {
  return run(HERE, [&] {
    finish(start_barrier(comm_of(comm)));
    hand_out_copy(made, comm_of(comm));
  });
}

int MPI_Comm_dup_with_info(MPI_Comm comm, MPI_Info, MPI_Comm* made) { return MPI_Comm_dup(comm, made); }

int MPI_Comm_idup(MPI_Comm comm, MPI_Comm* made, MPI_Request* request) {
  return run(HERE, [&] {
    hand_out_request(request, start_barrier(comm_of(comm)));
    hand_out_copy(made, comm_of(comm));
  });
}

int MPI_Comm_split(MPI_Comm comm, int color, int key, MPI_Comm* made) {
  return run(HERE, [&] { hand_out_comm(made, split(intracomm_of(comm), color, key)); });
}

// No two ranks share memory.
int MPI_Comm_split_type(MPI_Comm comm, int type, int key, MPI_Info, MPI_Comm* made) {
  return run(HERE, [&] { hand_out_comm(made, split(intracomm_of(comm), type == MPI_UNDEFINED ? type : self().rank, key)); });
}

int MPI_Comm_create(MPI_Comm comm, MPI_Group group, MPI_Comm* made) {
  return run(HERE, [&] {
    Comm& parent = intracomm_of(comm);
    const Group& members = subgroup_of(parent, group);
    const int rank = place_in(members, self().rank);
    const auto child = split(parent, rank == MPI_UNDEFINED ? rank : members[0], rank);
    if (child && child->group != members) throw Mistake{MPI_ERR_GROUP, "with a group whose members do not all name that group"};
    hand_out_comm(made, child);
  });
}

int MPI_Comm_create_group(MPI_Comm comm, MPI_Group group, int tag, MPI_Comm* made) {
  return run(HERE, [&] {
    const Comm& parent = intracomm_of(comm);
    const Group& members = subgroup_of(parent, group);
    const std::uint64_t call = context_of(parent.context, sim::digest_of(members), not_negative(tag, "tag", MPI_ERR_TAG));
    const auto child = child_of(parent, context_of(call, nth_call(call), 0), members);
    if (child) finish(start_barrier(*child));
    hand_out_comm(made, child);
  });
}

int MPI_Comm_free(MPI_Comm* comm) {
  return run(HERE, [&] {
    delete_attributes(comm_of(*given(comm, "the communicator")));
    comms().free(comm);
  });
}

int MPI_Comm_set_name(MPI_Comm comm, const char* name) {
  return run(HERE, [&] { comm_of(comm).name = given(name, "the name"); });
}

int MPI_Comm_get_name(MPI_Comm comm, char* name, int* length) {
  return run(HERE, [&] { copy_text(name, length, comm_of(comm).name, MPI_MAX_OBJECT_NAME); });
}

int MPI_Comm_test_inter(MPI_Comm comm, int* flag) {
  return run(HERE, [&] { give(flag, comm_of(comm).both != nullptr); });
}

int MPI_Comm_remote_size(MPI_Comm comm, int* size) {
  return run(HERE, [&] { give(size, intercomm_of(comm).remote.size()); });
}

int MPI_Comm_get_parent(MPI_Comm* parent) {
  return run(HERE, [&] { give(parent, MPI_COMM_NULL); });
}

int MPI_Intercomm_create(MPI_Comm comm, int leader, MPI_Comm bridge, int remote_leader, int tag, MPI_Comm* made) {
  return run(HERE, [&] {
    Comm& local = intracomm_of(comm);
    Group remote;
    if (local.rank == local.checked(leader, "leader")) {
      remote.resize(self().ranks);
      const auto in = start(receive_of({remote.data(), self().ranks, MPI_INT}, remote_leader, tag, bridge));
      finish(start(send_of({local.group.data(), local.size(), MPI_INT}, remote_leader, tag, bridge, Mode::plain)));
      remote.resize(finish(in).faultline_bytes / sizeof(int));
    }
    remote = share(local, remote)[leader];
    if (remote.empty() || place_in(local.group, remote[0]) != MPI_UNDEFINED)
      throw Mistake{MPI_ERR_RANK, "with leaders of groups that overlap"};
    const std::uint64_t call = sim::digest_of(local.group) + sim::digest_of(remote);
    hand_out_comm(made, intercomm(local, context_of(call, nth_call(call), 0), remote));
  });
}

int MPI_Intercomm_merge(MPI_Comm comm, int high, MPI_Comm* made) {
  return run(HERE, [&] { hand_out_comm(made, split(*intercomm_of(comm).both, 0, high != 0 ? 1 : 0)); });
}
