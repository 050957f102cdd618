// Groups and communicators.
#pragma once

#include "tools/parallel/mpi/runtime/rank.hpp"

namespace faultline::mpi {

/// Ranks of MPI_COMM_WORLD.
using Group = std::vector<int>;
Handles<MPI_Group, Group>& groups();
/// The place of a world rank in a group, or MPI_UNDEFINED.
int place_in(const Group& group, int world_rank);
int compare(const Group& a, const Group& b);

struct Topology {
  int kind = MPI_UNDEFINED;
  std::vector<int> sizes{};    ///< a grid's dimensions, or a graph's index
  std::vector<int> periods{};  ///< or a graph's edges
  /// This rank's neighbours. A grid has MPI_PROC_NULL at its borders.
  std::vector<int> sources{};
  std::vector<int> destinations{};
  bool weighted = false;
  std::vector<int> source_weights{};
  std::vector<int> destination_weights{};
};

struct Comm {
  MPI_Comm handle = MPI_COMM_NULL;
  std::uint64_t context = 0;
  Group group{};
  int rank = 0;
  std::uint64_t collectives = 0;
  /// Of an intercommunicator: the other side, and both sides as one communicator.
  Group remote{};
  std::shared_ptr<Comm> both{};
  Topology topology{};
  std::string name{};
  bool errors_return = false;
  bool io_errors_return = false;  ///< the default of files: errors of the system return, and mistakes of the program are reported
  MPI_Comm_errhandler_function* handler = nullptr;
  std::map<int, void*> attributes{};

  int size() const { return static_cast<int>(group.size()); }
  /// Whom the ranks in a send or a receive stand for.
  const Group& partners() const { return both ? remote : group; }
  int checked(int member, const char* what, int code = MPI_ERR_RANK) const;
};
Handles<MPI_Comm, Comm>& comms();
/// The communicator of the running call, whose error handler counts from now on.
Comm& comm_of(MPI_Comm handle);
Comm& intracomm_of(MPI_Comm handle);
Comm& intercomm_of(MPI_Comm handle);
/// Gives an error to the program, if it has asked for that.
bool handled_by_program(int code, bool of_system = false);
/// The communicator of a window or a file, whose callbacks get `handle`. A collective call on `parent` must follow.
std::shared_ptr<Comm> private_copy(const Comm& parent, void* handle);

/// A collective call in which each rank learns the numbers of all.
std::vector<std::vector<int>> share(Comm& comm, const std::vector<int>& mine);
/// The communicator of those with this colour, after a collective call on `parent`. nullptr: MPI_UNDEFINED.
std::shared_ptr<Comm> split(Comm& parent, int color, int key);
void hand_out_comm(MPI_Comm* to, const std::shared_ptr<Comm>& comm);

void copy_attributes(const Comm& from, Comm& to);
void set_attribute(Comm& comm, int key, void* value);
void get_attribute(const Comm& comm, int key, void* value, int* flag);
void delete_attribute(Comm& comm, int key);
void delete_attributes(Comm& comm);

void set_errhandler(Comm& comm, MPI_Errhandler handler);
void get_errhandler(const Comm& comm, MPI_Errhandler* handler);
void call_errhandler(int code);

/// It may be MPI_INFO_NULL.
void check_info(MPI_Info info);
void hand_out_empty_info(MPI_Info* to);

}  // namespace faultline::mpi
