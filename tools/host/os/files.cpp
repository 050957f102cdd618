#include "tools/host/os/files.hpp"

#include <fcntl.h>
#include <sys/stat.h>
#include <unistd.h>
#include <zstd.h>

#include <algorithm>
#include <array>
#include <atomic>
#include <cerrno>
#include <cstdio>
#include <cstring>
#include <filesystem>
#include <optional>
#include <vector>

#include "sim/core/utf8.hpp"
#include "tools/host/os/ending.hpp"
#include "tools/host/os/guard.hpp"
#include "tools/host/os/terminal.hpp"

namespace sim::cli {

namespace {

constexpr std::size_t kPiece = std::size_t{64} * 1024;

/// Bundles, traces and histories begin with this, whichever command writes them.
constexpr std::string_view kStoredFileStart = R"({"faultline":)";

bool is_zstd(const std::string& path) { return path.ends_with(".zst"); }

std::string& kept_input() {
  static std::string text;
  return text;
}

/// The current state of a path.
struct Place {
  bool special = false;            // a device or a pipe is written directly, because a rename would replace /dev/null by a file
  std::optional<struct stat> old;  // the file that will be replaced
  std::string problem;             // the reason why it cannot be written; empty: none is known
};

Place place_at(const std::string& path) {
  Place out;
  struct stat info {};
  if (stat(path.c_str(), &info) != 0) {
    if (errno != ENOENT) out.problem = std::strerror(errno);
    return out;
  }
  out.special = !S_ISREG(info.st_mode) && !S_ISDIR(info.st_mode);
  if (S_ISREG(info.st_mode)) out.old = info;
  if (S_ISDIR(info.st_mode)) {
    out.problem = std::strerror(EISDIR);
  } else if (access(path.c_str(), W_OK) != 0) {
    out.problem = std::strerror(errno);
  }
  return out;
}

std::filesystem::path folder_of(const std::string& path) {
  const std::filesystem::path folder = std::filesystem::path(path).parent_path();
  return folder.empty() ? "." : folder;
}

/// A name in the same folder, so that a rename replaces the file in one step. It keeps only the start of the file's name, which
/// may be as long as the file system allows.
std::string temporary_beside(const std::string& path) {
  constexpr std::size_t kKeptBytes = 64;
  static std::atomic<unsigned> files{0};
  const std::string stem = exports::valid(std::filesystem::path(path).filename().string().substr(0, kKeptBytes));
  return (folder_of(path) / (stem + ".part" + std::to_string(getpid()) + "-" + std::to_string(files++))).string();
}

/// Returns the error, or an empty text. EINVAL and EROFS mean that the file system has nothing to sync.
std::string sync_file(int descriptor) {
  return fsync(descriptor) == 0 || errno == EINVAL || errno == EROFS ? "" : std::strerror(errno);
}

/// Makes a rename in the folder of that file durable.
std::string sync_folder_of(const std::string& path) {
  const int folder = open(folder_of(path).c_str(), O_RDONLY | O_DIRECTORY | O_CLOEXEC);
  if (folder < 0) return errno == EACCES ? "" : std::strerror(errno);  // a folder may be writable, and not readable
  std::string error = sync_file(folder);
  close(folder);
  return error;
}

std::string too_long_to_read(std::string_view what) {
  return std::string(what) + " would have more than " + std::to_string(kMostText >> 20U) +
         " MiB, and Faultline could not read it again";
}

}  // namespace

struct InputFile::State {
  std::FILE* file = nullptr;  // nullptr: `text` is all
  ZSTD_DStream* zstd = nullptr;
  std::array<char, kPiece> piece{};
  ZSTD_inBuffer packed{piece.data(), 0, 0};  // zstd: the last piece that was read
  bool more = false;                         // zstd: there may be more text, although all input is used
  std::size_t frame_left = 1;                // zstd: 0 at the end of a frame
  std::string text;                          // text that was read; the part from `taken` on is still unused
  std::size_t taken = 0;
  std::string error;

  /// Tries to get more text. False at the end and after an error.
  bool fill() {
    if (file == nullptr) return false;
    if (error.empty() && text.size() - taken > kMostText)
      error = "more than " + std::to_string(kMostText >> 20U) + " MiB in one piece is no scenario, bundle or line of a trace";
    if (!error.empty()) return false;
    if (more || packed.pos < packed.size) return unpack();
    // A terminal would wait for a second Ctrl-D.
    const std::size_t n = std::feof(file) != 0 ? 0 : std::fread(piece.data(), 1, piece.size(), file);
    if (n > 0) {
      if (zstd == nullptr) {
        text.append(piece.data(), n);
        return true;
      }
      packed = {piece.data(), n, 0};
      return unpack();
    }
    if (std::ferror(file) != 0) {
      error = std::strerror(errno);
    } else if (zstd != nullptr && frame_left != 0) {
      error = "the zstd data ends early";
    }
    return false;
  }
  /// Unpacks the next piece of text. It must not unpack everything, because a few hundred bytes can hold gigabytes.
  bool unpack() {
    const std::size_t before = text.size();
    text.resize(before + ZSTD_DStreamOutSize());
    ZSTD_outBuffer to{text.data() + before, text.size() - before, 0};
    frame_left = ZSTD_decompressStream(zstd, &to, &packed);
    text.resize(before + to.pos);
    more = to.pos == to.size && frame_left != 0;
    if (ZSTD_isError(frame_left) == 0) return true;
    error = std::string("it is not zstd data: ") + ZSTD_getErrorName(frame_left);
    return false;
  }
};

InputFile::InputFile(std::unique_ptr<State> state) : state_(std::move(state)) {}
InputFile::InputFile(InputFile&&) noexcept = default;
InputFile& InputFile::operator=(InputFile&&) noexcept = default;

InputFile::~InputFile() {
  if (!state_) return;
  if (state_->zstd != nullptr) ZSTD_freeDStream(state_->zstd);
  if (state_->file != nullptr && state_->file != stdin) std::fclose(state_->file);
}

InputFile InputFile::of_text(std::string text) {
  auto state = std::make_unique<State>();
  state->text = std::move(text);
  return InputFile(std::move(state));
}

Result<InputFile> InputFile::open(const std::string& path) {
  auto file = open_raw(path);
  if (file && is_zstd(path)) file->state_->zstd = ZSTD_createDStream();
  return file;
}

Result<InputFile> InputFile::open_raw(const std::string& path) {
  if (std::string why = note_input(path); !why.empty()) return Error{path, std::move(why)};
  auto state = std::make_unique<State>();
  state->file = path == "-" ? stdin : std::fopen(path.c_str(), "rb");
  if (state->file == nullptr) return Error{path, std::strerror(errno)};
  return InputFile(std::move(state));
}

bool InputFile::line(std::string& out) {
  State& s = *state_;
  std::size_t looked_at = s.taken;
  std::size_t end = 0;
  while ((end = s.text.find('\n', looked_at)) == std::string::npos) {
    s.text.erase(0, s.taken);
    s.taken = 0;
    looked_at = s.text.size();
    if (!s.fill()) break;
  }
  if (!s.error.empty()) return false;
  const bool last = end == std::string::npos;
  if (last && s.taken == s.text.size()) return false;
  out.assign(s.text, s.taken, last ? std::string::npos : end - s.taken);
  s.taken = last ? s.text.size() : end + 1;
  return true;
}

std::size_t InputFile::read(char* to, std::size_t room) {
  State& s = *state_;
  if (s.taken == s.text.size()) {
    s.text.clear();
    s.taken = 0;
    while (s.text.empty() && s.fill()) {
    }
  }
  const std::size_t size = std::min(room, s.text.size() - s.taken);
  std::copy_n(s.text.data() + s.taken, size, to);
  s.taken += size;
  return size;
}

std::string InputFile::rest() {
  while (state_->fill()) {
  }
  state_->text.erase(0, state_->taken);
  state_->taken = 0;
  return std::move(state_->text);
}

const std::string& InputFile::error() const { return state_->error; }

namespace {

Result<std::string> read_whole(const std::string& path, Result<InputFile> file) {
  if (!file) return file.error();
  std::string out = file->rest();
  if (!file->error().empty()) return Error{path, file->error()};
  if (path == "-") kept_input() = out;
  return out;
}

}  // namespace

Result<std::string> read_file(const std::string& path) { return read_whole(path, InputFile::open(path)); }

Result<std::string> read_bytes(const std::string& path) { return read_whole(path, InputFile::open_raw(path)); }

const std::string& standard_input_text() { return kept_input(); }

struct OutputFile::State {
  std::string path;
  std::string beside;
  std::FILE* file = nullptr;
  ZSTD_CStream* zstd = nullptr;
  std::string error;
  std::optional<bool> stored;  // whether it begins with kStoredFileStart; empty: no text was written yet
  std::size_t line_bytes = 0;  // of its unfinished line

  /// Sets the error if this text makes a line of a stored file too long for InputFile. A bundle is one line, which is read with
  /// its line break.
  void measure_lines(std::string_view text) {
    if (!stored && !text.empty()) stored = text.starts_with(kStoredFileStart);
    while (stored == true && !text.empty() && error.empty()) {
      const std::string_view piece = text.substr(0, std::min(text.find('\n'), text.size() - 1) + 1);
      line_bytes += piece.size();
      if (line_bytes > kMostText) error = too_long_to_read("one line of it");
      if (piece.ends_with('\n')) line_bytes = 0;
      text.remove_prefix(piece.size());
    }
  }
  /// Deletes the temporary file.
  void discard() {
    if (beside == path) return;
    std::remove(beside.c_str());
    forget_unfinished(beside.c_str());
  }
  void write_raw(const char* data, std::size_t size) {
    if (error.empty() && std::fwrite(data, 1, size, file) != size) error = std::strerror(errno);
  }
  void compress(std::string_view text, ZSTD_EndDirective directive) {
    std::vector<char> piece(ZSTD_CStreamOutSize());
    ZSTD_inBuffer in{text.data(), text.size(), 0};
    std::size_t left = 0;
    do {
      ZSTD_outBuffer to{piece.data(), piece.size(), 0};
      left = ZSTD_compressStream2(zstd, &to, &in, directive);
      if (ZSTD_isError(left) != 0) {
        error = ZSTD_getErrorName(left);
        return;
      }
      write_raw(piece.data(), to.pos);
    } while (directive == ZSTD_e_end ? left != 0 : in.pos < in.size);
  }
};

OutputFile::OutputFile(std::unique_ptr<State> state) : state_(std::move(state)) {}
OutputFile::OutputFile(OutputFile&&) noexcept = default;
OutputFile& OutputFile::operator=(OutputFile&&) noexcept = default;

OutputFile::~OutputFile() {
  if (!state_) return;
  if (state_->zstd != nullptr) ZSTD_freeCStream(state_->zstd);
  if (state_->file != nullptr && state_->file != stdout) {
    std::fclose(state_->file);
    state_->discard();
  }
}

Result<OutputFile> OutputFile::create(const std::string& path) {
  auto state = std::make_unique<State>();
  if (path == "-") {
    state->file = stdout;
    return OutputFile(std::move(state));
  }
  if (std::string why = why_guarded(path); !why.empty()) return Error{path, std::move(why)};
  state->path = behind_links(path);  // or the rename would replace the first link
  const Place place = place_at(state->path);
  if (!place.problem.empty()) return Error{path, place.problem};
  state->beside = place.special ? state->path : temporary_beside(state->path);
  if (!place.special) remember_unfinished(state->beside.c_str());
  state->file = std::fopen(state->beside.c_str(), "wb");
  if (state->file == nullptr) {
    const Error why{path, std::strerror(errno)};
    forget_unfinished(state->beside.c_str());
    return why;
  }
  if (place.old) {  // the new file gets the mode of the old one, and its owner if this user may set it
    const int file = fileno(state->file);
    static_cast<void>(fchown(file, place.old->st_uid, place.old->st_gid) == 0);
    static_cast<void>(fchmod(file, place.old->st_mode & 07777U) == 0);
  }
  if (is_zstd(path)) {
    state->zstd = ZSTD_createCStream();
    ZSTD_CCtx_setParameter(state->zstd, ZSTD_c_compressionLevel, 1);
  }
  return OutputFile(std::move(state));
}

void OutputFile::write(std::string_view text) {
  const auto write_measured = [this](std::string_view bytes) {
    state_->measure_lines(bytes);
    write_bytes(bytes);
  };
  if (state_->file == stdout) return write_measured(visible(text));
  const bool ascii = std::none_of(text.begin(), text.end(), [](char c) { return static_cast<unsigned char>(c) >= 0x80U; });
  write_measured(ascii ? text : exports::valid(text));
}

void OutputFile::write_bytes(std::string_view bytes) {
  if (state_->zstd != nullptr) {
    state_->compress(bytes, ZSTD_e_continue);
  } else {
    state_->write_raw(bytes.data(), bytes.size());
  }
}

std::string OutputFile::commit() {
  State& s = *state_;
  if (s.zstd != nullptr) s.compress({}, ZSTD_e_end);
  if (std::fflush(s.file) != 0 && s.error.empty()) s.error = std::strerror(errno);
  if (s.file == stdout) return s.error;
  // Otherwise a power failure could keep the rename and lose the data, and so both the old file and the new one.
  if (s.error.empty() && s.beside != s.path) s.error = sync_file(fileno(s.file));
  if (std::fclose(s.file) != 0 && s.error.empty()) s.error = std::strerror(errno);
  s.file = nullptr;
  if (s.beside == s.path) return s.error;
  if (s.error.empty() && std::rename(s.beside.c_str(), s.path.c_str()) != 0) s.error = std::strerror(errno);
  if (s.error.empty()) {
    forget_unfinished(s.beside.c_str());
    note_written(s.path);
    s.error = sync_folder_of(s.path);
  } else {
    s.discard();
  }
  return s.error;
}

std::string why_unwritable(const std::string& path) {
  if (path.empty() || path == "-") return {};
  const Place place = place_at(behind_links(path));
  if (place.special) return place.problem;  // opening and closing a pipe would look like its end to the reader
  const auto file = OutputFile::create(path);
  return file ? std::string() : file.error().what;
}

namespace {

template <class Write>
std::string write_whole(const std::string& path, Write&& write) {
  auto file = OutputFile::create(path);
  if (!file) return file.error().what;
  write(*file);
  return file->commit();
}

}  // namespace

std::string write_file(const std::string& path, std::string_view text) {
  return write_whole(path, [&](OutputFile& file) { file.write(text); });
}

std::string write_document(const std::string& path, std::string_view text) {
  const std::string written = path == "-" ? visible(text) : exports::valid(text);
  return written.size() > kMostText ? too_long_to_read("it") : write_bytes(path, written);
}

std::string write_bytes(const std::string& path, std::string_view bytes) {
  return write_whole(path, [&](OutputFile& file) { file.write_bytes(bytes); });
}

}  // namespace sim::cli
