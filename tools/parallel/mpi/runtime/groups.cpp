// The functions on groups.
#include "tools/parallel/mpi/runtime/communicators.hpp"

namespace faultline::mpi {

namespace {

struct GroupHandles : Handles<MPI_Group, Group> {
  GroupHandles() : Handles("group", MPI_ERR_GROUP) { predefine(MPI_GROUP_EMPTY, std::make_shared<Group>()); }
};

void hand_out_group(MPI_Group* to, Group group) {
  if (group.empty()) return give(to, MPI_GROUP_EMPTY);
  groups().hand_out(to, std::make_shared<Group>(std::move(group)));
}

/// The members of `group` that are in `other`, or those that are not.
Group filtered(Group group, const Group& other, bool inside) {
  std::erase_if(group, [&](int member) { return (place_in(other, member) != MPI_UNDEFINED) != inside; });
  return group;
}

int member_at(const Group& group, int rank) {
  if (rank < 0 || rank >= std::ssize(group))
    wrong(MPI_ERR_RANK, "rank", rank, "the group has " + to_string(group.size()) + " members");
  return group[rank];
}

Group selected(const Group& group, int count, const int* ranks) {
  Group out;
  for (int i = 0; i < not_negative(count, "count"); ++i) {
    out.push_back(member_at(group, given(ranks, "the ranks")[i]));
    if (place_in(out, out.back()) != i) wrong(MPI_ERR_RANK, "rank", ranks[i], "it names that rank twice");
  }
  return out;
}

Group in_ranges(const Group& group, int count, int ranges[][3]) {
  std::vector<int> ranks;
  for (int i = 0; i < not_negative(count, "count"); ++i) {
    const auto [first, last, stride] = given(ranges, "the ranges")[i];
    if (stride == 0) wrong(MPI_ERR_ARG, "stride", 0, "it must not be 0");
    for (long rank = first; stride > 0 ? rank <= last : rank >= last; rank += stride) {
      member_at(group, static_cast<int>(rank));
      ranks.push_back(static_cast<int>(rank));
    }
  }
  return selected(group, static_cast<int>(ranks.size()), ranks.data());
}

}  // namespace

Handles<MPI_Group, Group>& groups() { return the<GroupHandles>(); }

int place_in(const Group& group, int world_rank) {
  const auto it = std::find(group.begin(), group.end(), world_rank);
  return it == group.end() ? MPI_UNDEFINED : static_cast<int>(it - group.begin());
}

int compare(const Group& a, const Group& b) {
  return a == b ? MPI_IDENT : a.size() == b.size() && filtered(a, b, false).empty() ? MPI_SIMILAR : MPI_UNEQUAL;
}

}  // namespace faultline::mpi

using namespace faultline::mpi;

int MPI_Comm_group(MPI_Comm comm, MPI_Group* group) {
  return run(HERE, [&] { hand_out_group(group, comm_of(comm).group); });
}

int MPI_Comm_remote_group(MPI_Comm comm, MPI_Group* group) {
  return run(HERE, [&] { hand_out_group(group, intercomm_of(comm).remote); });
}

int MPI_Group_size(MPI_Group group, int* size) {
  return run(HERE, [&] { give(size, groups()[group]->size()); });
}

int MPI_Group_rank(MPI_Group group, int* rank) {
  return run(HERE, [&] { give(rank, place_in(*groups()[group], self().rank)); });
}

int MPI_Group_translate_ranks(MPI_Group group, int count, const int ranks[], MPI_Group other, int translated[]) {
  return run(HERE, [&] {
    for (int i = 0; i < not_negative(count, "count"); ++i) {
      const int rank = given(ranks, "the ranks")[i];
      *to_write(given(translated, "a result") + i, "a result") =
          rank == MPI_PROC_NULL ? rank : place_in(*groups()[other], member_at(*groups()[group], rank));
    }
  });
}

int MPI_Group_compare(MPI_Group a, MPI_Group b, int* result) {
  return run(HERE, [&] { give(result, compare(*groups()[a], *groups()[b])); });
}

int MPI_Group_union(MPI_Group a, MPI_Group b, MPI_Group* made) {
  return run(HERE, [&] {
    Group all = *groups()[a];
    for (const int member : filtered(*groups()[b], all, false)) all.push_back(member);
    hand_out_group(made, std::move(all));
  });
}

int MPI_Group_intersection(MPI_Group a, MPI_Group b, MPI_Group* made) {
  return run(HERE, [&] { hand_out_group(made, filtered(*groups()[a], *groups()[b], true)); });
}

int MPI_Group_difference(MPI_Group a, MPI_Group b, MPI_Group* made) {
  return run(HERE, [&] { hand_out_group(made, filtered(*groups()[a], *groups()[b], false)); });
}

int MPI_Group_incl(MPI_Group group, int count, const int ranks[], MPI_Group* made) {
  return run(HERE, [&] { hand_out_group(made, selected(*groups()[group], count, ranks)); });
}

int MPI_Group_excl(MPI_Group group, int count, const int ranks[], MPI_Group* made) {
  return run(HERE, [&] { hand_out_group(made, filtered(*groups()[group], selected(*groups()[group], count, ranks), false)); });
}

int MPI_Group_range_incl(MPI_Group group, int count, int ranges[][3], MPI_Group* made) {
  return run(HERE, [&] { hand_out_group(made, in_ranges(*groups()[group], count, ranges)); });
}

int MPI_Group_range_excl(MPI_Group group, int count, int ranges[][3], MPI_Group* made) {
  return run(HERE, [&] { hand_out_group(made, filtered(*groups()[group], in_ranges(*groups()[group], count, ranges), false)); });
}

int MPI_Group_free(MPI_Group* group) {
  return run(HERE, [&] { *given(group, "the group") == MPI_GROUP_EMPTY ? give(group, MPI_GROUP_NULL) : groups().free(group); });
}
