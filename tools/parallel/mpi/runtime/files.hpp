// MPI-IO (MPI 3.1, chapter 13) on real files, which each rank reads and writes itself. It tells the file's first rank of each
// access and waits for the answer. That rank finds the races, and keeps the shared file pointer.
#pragma once

#include "tools/parallel/mpi/runtime/questions.hpp"

namespace faultline::mpi {

struct File {
  std::shared_ptr<Comm> comm;  ///< its own, with its error handler
  std::string path;
  int descriptor = -1;
  int mode = 0;
  bool atomic = false;

  MPI_Offset displacement = 0;
  std::shared_ptr<const Type> etype = types()[MPI_BYTE];
  std::shared_ptr<const Type> filetype = etype;
  MPI_Offset position = 0;  ///< in etypes, as all offsets of a view
  /// Between the two halves of a split collective.
  Pending split;

  // Only in the first rank.
  Shadow shadow;
  MPI_Offset shared_position = 0;

  MPI_Offset size() const;
  /// The bytes of the file that hold so many bytes of the view, from an offset on.
  Ranges ranges_of(MPI_Offset offset, MPI_Aint bytes) const;
  /// The first offset of the view at or beyond the end of the file.
  MPI_Offset end_of_view() const;
  /// Adds to the shared pointer, or sets it. Returns its old value.
  MPI_Offset move_shared(MPI_Offset offset, bool sets) const;
  void serve(const Asked& asked);
};

Handles<MPI_File, File>& files();
/// The file of the running call, whose error handler counts from now on.
File& file_of(MPI_File handle);
/// For MPI_Finalize: the first rank serves the files that the program has not closed, until all ranks have come.
void leave_files();
/// Throws what a system call has failed with.
[[noreturn]] void throw_io_error(int error, const std::string& path);

}  // namespace faultline::mpi
