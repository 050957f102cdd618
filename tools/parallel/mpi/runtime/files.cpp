// The functions that open and close files, and set their views and pointers.
#include "tools/parallel/mpi/runtime/files.hpp"

#include <fcntl.h>
#include <sys/stat.h>
#include <unistd.h>

#include <cerrno>

namespace faultline::mpi {

namespace {

struct FileHandles : Handles<MPI_File, File> {
  FileHandles() : Handles("file", MPI_ERR_FILE) {}
  /// It has the error handler of MPI_FILE_NULL, which new files inherit.
  std::shared_ptr<Comm> defaults = std::make_shared<Comm>(Comm{.io_errors_return = true});
};

Comm& handler_of(MPI_File handle) {
  return handle == MPI_FILE_NULL ? *(self().comm = the<FileHandles>().defaults) : *file_of(handle).comm;
}

int open_flags(int mode) {
  const int access = mode & (MPI_MODE_RDONLY | MPI_MODE_WRONLY | MPI_MODE_RDWR);
  const auto refuse = [&](const char* rule) { wrong(MPI_ERR_AMODE, "mode", mode, rule); };
  if (mode < 0 || mode >= 2 * MPI_MODE_SEQUENTIAL) refuse("that is no sum of the MPI_MODE flags of files");
  if (!std::has_single_bit(static_cast<unsigned>(access)))
    refuse("it needs one of MPI_MODE_RDONLY, MPI_MODE_WRONLY and MPI_MODE_RDWR");
  if (access == MPI_MODE_RDONLY && (mode & (MPI_MODE_CREATE | MPI_MODE_EXCL)) != 0) refuse("MPI_MODE_RDONLY cannot create a file");
  if (access == MPI_MODE_RDWR && (mode & MPI_MODE_SEQUENTIAL) != 0) refuse("MPI_MODE_SEQUENTIAL does not go with MPI_MODE_RDWR");
  return O_CLOEXEC | (access == MPI_MODE_RDONLY ? O_RDONLY : access == MPI_MODE_WRONLY ? O_WRONLY : O_RDWR);
}

/// A collective call: the first errno of any rank, or 0.
int first_error(Comm& comm, int error) {
  for (const std::vector<int>& theirs : share(comm, {error})) {
    if (!theirs.empty() && theirs[0] != 0) return theirs[0];
  }
  return 0;
}

/// A collective call in which the first rank does something to the file, after all have come. `argument` must be the same in all.
template <class F>
void by_first_rank(File& file, const std::string& argument, F system_call) {
  finish(start_barrier(*file.comm, argument));
  const int error = first_error(*file.comm, file.comm->rank == 0 && system_call() != 0 ? errno : 0);
  if (error != 0) throw_io_error(error, file.path);
}

void open_file(MPI_Comm handle, const char* path, int mode, MPI_Info info, MPI_File* to) {
  Comm& parent = comm_of(handle);
  const Comm& defaults = handler_of(MPI_FILE_NULL);
  if (parent.both) throw Mistake{MPI_ERR_COMM, "with an intercommunicator"};
  give(to, MPI_FILE_NULL);
  check_info(info);
  const int flags = open_flags(mode);
  const auto file = std::make_shared<File>();
  file->path = given(path, "the name");
  file->mode = mode;
  file->comm = private_copy(parent, nullptr);
  start_clock();
  finish(start_barrier(parent, "mode " + to_string(mode)));
  if ((mode & MPI_MODE_RDONLY) == 0) {
    not_checked("races between separate openings of one file", "only accesses through one MPI_File_open are compared");
    not_checked("a missing MPI_File_sync", "any order between two ranks' accesses to a file counts as enough");
  }
  const auto open_with = [&](int more) {
    file->descriptor = open(path, flags | more, 0666);
    return file->descriptor < 0 ? errno : 0;
  };
  const int creation = (mode & MPI_MODE_CREATE) == 0 ? 0 : (mode & MPI_MODE_EXCL) == 0 ? O_CREAT : O_CREAT | O_EXCL;
  int error = first_error(parent, parent.rank == 0 ? open_with(creation) : 0);
  if (error == 0 && parent.rank != 0) error = open_with(0);
  if (error == 0 && (mode & MPI_MODE_APPEND) != 0) file->position = file->shared_position = file->size();
  servers()[file->comm->context] = [file](const Asked& asked) { file->serve(asked); };
  error = first_error(parent, error);
  if (error != 0) {
    servers().erase(file->comm->context);
    if (file->descriptor >= 0) close(file->descriptor);
    throw_io_error(error, path);
  }
  files().hand_out(to, file);
  file->comm->handle = reinterpret_cast<MPI_Comm>(*to);
  file->comm->io_errors_return = defaults.io_errors_return;
  file->comm->errors_return = defaults.errors_return;
  file->comm->handler = defaults.handler;
}

File& writable_file_of(MPI_File handle, MPI_Offset size) {
  File& file = file_of(handle);
  if (size < 0) wrong(MPI_ERR_ARG, "size", size, "it must not be negative");
  if ((file.mode & MPI_MODE_RDONLY) != 0) throw Mistake{MPI_ERR_ACCESS, "with a file that was opened with MPI_MODE_RDONLY"};
  return file;
}

MPI_Offset sought(const File& file, MPI_Offset current, MPI_Offset offset, int whence) {
  if (whence != MPI_SEEK_SET && whence != MPI_SEEK_CUR && whence != MPI_SEEK_END)
    wrong(MPI_ERR_ARG, "whence", whence, "that is no MPI_SEEK");
  if ((file.mode & MPI_MODE_SEQUENTIAL) != 0) throw Mistake{MPI_ERR_UNSUPPORTED_OPERATION, "with a file of MPI_MODE_SEQUENTIAL"};
  const MPI_Offset to = offset + (whence == MPI_SEEK_SET ? 0 : whence == MPI_SEEK_CUR ? current : file.end_of_view());
  if (to < 0) wrong(MPI_ERR_ARG, "offset", offset, "that is before the beginning of the view");
  return to;
}

void check_view(const Type& etype, const Type& filetype) {
  if (!etype.committed || !filetype.committed) throw Mistake{MPI_ERR_TYPE, "with a datatype that is not committed"};
  if (etype.size == 0 || filetype.size % etype.size != 0) throw Mistake{MPI_ERR_TYPE, "with a filetype that is not made of etypes"};
  const auto by_offset = [](const Type::Block& a, const Type::Block& b) { return a.offset < b.offset; };
  if (filetype.size > 0 && (filetype.true_lb < 0 || filetype.extent() <= 0 ||
                            !std::is_sorted(filetype.blocks.begin(), filetype.blocks.end(), by_offset)))
    throw Mistake{MPI_ERR_TYPE, "with a filetype whose displacements are negative or decrease"};
}

void hand_out_view_type(MPI_Datatype* to, const Type& type) {
  const bool predefined = type.only != nullptr && types()[type.only->handle].get() == &type;
  predefined ? give(to, type.only->handle) : types().hand_out(to, std::make_shared<Type>(type));
}

}  // namespace

Handles<MPI_File, File>& files() { return the<FileHandles>(); }

File& file_of(MPI_File handle) {
  File& file = *files()[handle];
  self().comm = file.comm;
  return file;
}

void leave_files() {
  for (const std::shared_ptr<File>& file : files().all()) finish(start_barrier(*file->comm));
  files().report_leaks(Promise::handles_freed);
}

void throw_io_error(int error, const std::string& path) {
  const std::map<int, int> classes{{ENOENT, MPI_ERR_NO_SUCH_FILE}, {EEXIST, MPI_ERR_FILE_EXISTS},    {EACCES, MPI_ERR_ACCESS},
                                   {EPERM, MPI_ERR_ACCESS},        {ENOSPC, MPI_ERR_NO_SPACE},       {EDQUOT, MPI_ERR_QUOTA},
                                   {EROFS, MPI_ERR_READ_ONLY},     {ENAMETOOLONG, MPI_ERR_BAD_FILE}, {EISDIR, MPI_ERR_BAD_FILE},
                                   {ENOTDIR, MPI_ERR_BAD_FILE}};
  throw Mistake{.code = classes.contains(error) ? classes.at(error) : MPI_ERR_IO,
                .text = "for " + path + ": " + std::strerror(error),
                .of_system = true};
}

MPI_Offset File::size() const {
  struct stat facts {};
  if (fstat(descriptor, &facts) != 0) throw_io_error(errno, path);
  return facts.st_size;
}

Ranges File::ranges_of(MPI_Offset offset, MPI_Aint bytes) const {
  if (bytes == 0) return {};
  if (filetype->size == 0) throw Mistake{MPI_ERR_TYPE, "with a view that is empty"};
  MPI_Aint skip = offset * etype->size;
  if (filetype->dense()) return {{displacement + filetype->true_lb + skip, displacement + filetype->true_lb + skip + bytes}};
  Ranges out;
  MPI_Aint tile = displacement + skip / filetype->size * filetype->extent();
  for (skip %= filetype->size; bytes > 0; tile += filetype->extent()) {
    for (const Type::Block& block : filetype->blocks) {
      const MPI_Aint taken = std::min(block.bytes - skip, bytes);
      if (taken > 0) out.push_back({tile + block.offset + skip, tile + block.offset + skip + taken});
      bytes -= std::max<MPI_Aint>(taken, 0);
      skip = std::max<MPI_Aint>(skip - block.bytes, 0);
      if (bytes == 0) break;
    }
  }
  return out;
}

MPI_Offset File::end_of_view() const {
  if (filetype->size == 0) return 0;
  const MPI_Aint length = size() - displacement;
  MPI_Aint bytes = 0;
  for (const Type::Block& block : filetype->blocks) {
    const MPI_Aint beyond = std::max<MPI_Aint>(length - block.offset, 0);
    bytes += beyond / filetype->extent() * block.bytes + std::min(beyond % filetype->extent(), block.bytes);
  }
  return (bytes + etype->size - 1) / etype->size;
}

MPI_Offset File::move_shared(MPI_Offset offset, bool sets) const {
  MPI_Offset old = 0;
  const Pending request =
      question_to(*comm, 0, {.topic = Topic::file_pointer, .exclusive = sets, .number = offset}, "to move the shared file pointer");
  request->writes = {{&old, 1, MPI_OFFSET}};
  finish(start(request));
  return old;
}

void File::serve(const Asked& asked) {
  if (asked.topic == Topic::file_pointer) {
    asked.answer({}, std::string(reinterpret_cast<const char*>(&shared_position), sizeof shared_position));
    shared_position = asked.number + (asked.exclusive ? 0 : shared_position);
    return;
  }
  const auto access = std::make_shared<Access>(Access{.function = asked.call.function,
                                                      .site = asked.call.site,
                                                      .rank = asked.world_rank,
                                                      .writes = asked.exclusive,
                                                      .end = asked.answered()});
  for (const Range& range : asked.ranges) {
    const std::optional<Shadow::Race> race = shadow.add(range, access, asked.clock);
    if (!race || !first_report(race->earlier->site, access->site)) continue;
    report(Promise::race_free, "sees a race on byte " + to_string(race->range.begin) + " of " + path + "; " +
                                   access_text(*race->earlier) + "; " + access_text(*access) +
                                   "; nothing orders the two, and the file is not in atomic mode");
  }
  asked.answer();
}

}  // namespace faultline::mpi

using namespace faultline::mpi;

int MPI_File_open(MPI_Comm comm, const char* path, int mode, MPI_Info info, MPI_File* file) {
  return run(HERE, [&] { open_file(comm, path, mode, info, file); });
}

int MPI_File_close(MPI_File* handle) {
  return run(HERE, [&] {
    File& file = file_of(*given(handle, "the file"));
    if (file.split) throw Mistake{MPI_ERR_OTHER, "before the end of " + file.split->made.text()};
    by_first_rank(file, "", [&] { return (file.mode & MPI_MODE_DELETE_ON_CLOSE) != 0 ? unlink(file.path.c_str()) : 0; });
    close(file.descriptor);
    servers().erase(file.comm->context);
    files().free(handle);
  });
}

int MPI_File_delete(const char* path, MPI_Info info) {
  return run(HERE, [&] {
    handler_of(MPI_FILE_NULL);
    check_info(info);
    if (unlink(given(path, "the name")) != 0) throw_io_error(errno, path);
  });
}

int MPI_File_set_size(MPI_File handle, MPI_Offset size) {
  return run(HERE, [&] {
    File& file = writable_file_of(handle, size);
    by_first_rank(file, "size " + to_string(size), [&] { return ftruncate(file.descriptor, size); });
  });
}

int MPI_File_preallocate(MPI_File handle, MPI_Offset size) {
  return run(HERE, [&] {
    File& file = writable_file_of(handle, size);
    by_first_rank(file, "size " + to_string(size), [&] { return ftruncate(file.descriptor, std::max(size, file.size())); });
  });
}

int MPI_File_get_size(MPI_File file, MPI_Offset* size) {
  return run(HERE, [&] { give(size, file_of(file).size()); });
}

int MPI_File_sync(MPI_File file) {
  return run(HERE, [&] { finish(start_barrier(*file_of(file).comm)); });
}

int MPI_File_set_atomicity(MPI_File handle, int flag) {
  return run(HERE, [&] {
    File& file = file_of(handle);
    finish(start_barrier(*file.comm, flag != 0 ? "true" : "false"));
    file.atomic = flag != 0;
  });
}

int MPI_File_get_atomicity(MPI_File file, int* flag) {
  return run(HERE, [&] { give(flag, file_of(file).atomic); });
}

int MPI_File_set_view(MPI_File handle, MPI_Offset displacement, MPI_Datatype etype, MPI_Datatype filetype,
                      const char* representation, MPI_Info info) {
  return run(HERE, [&] {
    File& file = file_of(handle);
    const std::string name = given(representation, "the data representation");
    if (name == "external32" || displacement == MPI_DISPLACEMENT_CURRENT) {
      fail(Promise::calls_supported, "calls " + self().here.text() + " with " +
                                         (name == "external32" ? name : "MPI_DISPLACEMENT_CURRENT") +
                                         ", which Faultline does not simulate");
    }
    if (name != "native" && name != "NATIVE" && name != "internal")
      throw Mistake{MPI_ERR_UNSUPPORTED_DATAREP, "with the unknown data representation " + name};
    if (displacement < 0) wrong(MPI_ERR_ARG, "displacement", displacement, "it must not be negative");
    check_info(info);
    check_view(*types()[etype], *types()[filetype]);
    by_first_rank(file, "an etype of " + to_string(types()[etype]->size) + " bytes", [&] {
      file.shared_position = 0;
      return 0;
    });
    file.displacement = displacement;
    file.etype = types()[etype];
    file.filetype = types()[filetype];
    file.position = 0;
  });
}

int MPI_File_get_view(MPI_File handle, MPI_Offset* displacement, MPI_Datatype* etype, MPI_Datatype* filetype,
                      char* representation) {
  return run(HERE, [&] {
    const File& file = file_of(handle);
    int length = 0;
    give(displacement, file.displacement);
    hand_out_view_type(etype, *file.etype);
    hand_out_view_type(filetype, *file.filetype);
    copy_text(representation, &length, "native", MPI_MAX_DATAREP_STRING);
  });
}

int MPI_File_seek(MPI_File handle, MPI_Offset offset, int whence) {
  return run(HERE, [&] {
    File& file = file_of(handle);
    file.position = sought(file, file.position, offset, whence);
  });
}

int MPI_File_seek_shared(MPI_File handle, MPI_Offset offset, int whence) {
  return run(HERE, [&] {
    File& file = file_of(handle);
    finish(start_barrier(*file.comm, "offset " + to_string(offset) + " and whence " + to_string(whence)));
    const MPI_Offset to = sought(file, file.move_shared(0, false), offset, whence);
    by_first_rank(file, "", [&] {
      file.shared_position = to;
      return 0;
    });
  });
}

int MPI_File_get_position(MPI_File file, MPI_Offset* offset) {
  return run(HERE, [&] { give(offset, file_of(file).position); });
}

int MPI_File_get_position_shared(MPI_File file, MPI_Offset* offset) {
  return run(HERE, [&] { give(offset, file_of(file).move_shared(0, false)); });
}

int MPI_File_get_byte_offset(MPI_File file, MPI_Offset offset, MPI_Offset* byte) {
  return run(HERE, [&] {
    if (offset < 0) wrong(MPI_ERR_ARG, "offset", offset, "it must not be negative");
    give(byte, file_of(file).ranges_of(offset, 1).front().begin);
  });
}

int MPI_File_get_type_extent(MPI_File file, MPI_Datatype type, MPI_Aint* extent) {
  return run(HERE, [&] { file_of(file), give(extent, types()[type]->extent()); });
}

int MPI_File_get_amode(MPI_File file, int* mode) {
  return run(HERE, [&] { give(mode, file_of(file).mode); });
}

int MPI_File_get_group(MPI_File file, MPI_Group* group) {
  return run(HERE, [&] { groups().hand_out(group, std::make_shared<Group>(file_of(file).comm->group)); });
}

int MPI_File_set_info(MPI_File file, MPI_Info info) {
  return run(HERE, [&] { file_of(file), check_info(info); });
}

int MPI_File_get_info(MPI_File file, MPI_Info* info) {
  return run(HERE, [&] { file_of(file), hand_out_empty_info(info); });
}

int MPI_File_create_errhandler(MPI_File_errhandler_function* function, MPI_Errhandler* made) {
  return MPI_Comm_create_errhandler(reinterpret_cast<MPI_Comm_errhandler_function*>(function), made);
}

int MPI_File_set_errhandler(MPI_File file, MPI_Errhandler handler) {
  return run(HERE, [&] { set_errhandler(handler_of(file), handler); });
}

int MPI_File_get_errhandler(MPI_File file, MPI_Errhandler* handler) {
  return run(HERE, [&] { get_errhandler(handler_of(file), handler); });
}

int MPI_File_call_errhandler(MPI_File file, int code) {
  return run(HERE, [&] { handler_of(file), call_errhandler(code); });
}
