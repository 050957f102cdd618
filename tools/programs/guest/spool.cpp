#include "tools/programs/guest/spool.hpp"

#include <fcntl.h>
#include <unistd.h>

#include <algorithm>
#include <cstdlib>
#include <mutex>

#include "tools/programs/guest/wire.hpp"
#include "tools/programs/ptrace/fd.hpp"

namespace sim::guest {

namespace {

constexpr std::size_t kSpoolBuffer = std::size_t{128} << 10U;

Fd unnamed_file() {
  const char* const folder = std::getenv("TMPDIR");
  std::string path = std::string(folder == nullptr || *folder == '\0' ? "/var/tmp" : folder) + "/faultline-XXXXXX";
  Fd file(mkostemp(path.data(), O_CLOEXEC));
  if (file) unlink(path.c_str());
  return file;
}

}  // namespace

/// The records from a position on. Of the copies that share it, the first to append continues it, and the others branch off.
class Spool::Branch {
 public:
  Branch(std::shared_ptr<Branch> parent, std::uint64_t begin) : parent_(std::move(parent)), begin_(begin), file_end_(begin) {}
  ~Branch() {  // without recursion
    while (parent_ && parent_.use_count() == 1) parent_ = std::shared_ptr<Branch>(std::move(parent_->parent_));
  }

  /// False: another copy has a record at that position.
  bool append_at(std::uint64_t position, std::string_view record) {
    const std::lock_guard lock(mutex_);
    if (position != file_end_ + tail_.size()) return false;
    wire::put(tail_, std::uint64_t{record.size()});
    tail_ += record;
    if (tail_.size() >= kSpoolBuffer && can_spill_) spill();
    return true;
  }

  /// Appends the first of the bytes between two positions to `out`, and returns their number. 0: an error of the file.
  std::size_t read_some(std::uint64_t begin, std::uint64_t end, std::string& out) {
    Branch* holder = this;
    for (; begin < holder->begin_; holder = holder->parent_.get()) end = std::min(end, holder->begin_);
    return holder->read_own(begin, std::min<std::uint64_t>(end - begin, kSpoolBuffer), out);
  }

 private:
  void spill() {
    if (!file_) file_ = unnamed_file();
    can_spill_ = file_ && write(file_.get(), tail_.data(), tail_.size()) == std::ssize(tail_);
    if (!can_spill_) return;
    file_end_ += tail_.size();
    tail_.clear();
  }

  std::size_t read_own(std::uint64_t position, std::size_t size, std::string& out) {
    const std::lock_guard lock(mutex_);
    if (position >= file_end_) {
      out.append(tail_, position - file_end_, size);
      return size;
    }
    size = std::min<std::uint64_t>(size, file_end_ - position);
    out.resize(out.size() + size);
    const ssize_t read = pread(file_.get(), &out[out.size() - size], size, static_cast<off_t>(position - begin_));
    return read == static_cast<ssize_t>(size) ? size : 0;
  }

  std::shared_ptr<Branch> parent_;  // has what precedes begin_
  const std::uint64_t begin_;
  std::mutex mutex_;
  Fd file_;
  std::uint64_t file_end_;
  std::string tail_;  // from file_end_ on
  bool can_spill_ = true;
};

void Spool::append(std::string_view record) {
  while (!branch_ || !branch_->append_at(size_, record)) branch_ = std::make_shared<Branch>(branch_, size_);
  size_ += sizeof(std::uint64_t) + record.size();
}

bool Spool::read(std::uint64_t begin, std::uint64_t end, const Reader& reader) const {
  assert(begin <= end && end <= size_);
  std::string buffer;
  while (begin < end) {
    const std::size_t read = branch_->read_some(begin, end, buffer);
    if (read == 0) return false;
    begin += read;
    std::string_view rest = buffer;
    while (rest.size() >= sizeof(std::uint64_t) && rest.size() - sizeof(std::uint64_t) >= wire::decode<std::uint64_t>(rest)) {
      const auto size = wire::take<std::uint64_t>(rest);
      reader(rest.substr(0, size));
      rest.remove_prefix(size);
    }
    buffer.erase(0, buffer.size() - rest.size());
  }
  assert(buffer.empty());
  return true;
}

}  // namespace sim::guest
