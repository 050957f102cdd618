#include "tools/programs/linux/lines.hpp"

#include <fcntl.h>
#include <unistd.h>

#include <algorithm>

#include "tools/programs/ptrace/time.hpp"

namespace sim::guest {

namespace {

constexpr std::size_t kMaxBytesPerSecond = std::size_t{64} << 20U;
constexpr std::size_t kMinLineBytes = 128;  // a shorter line counts as this, so that a flood of them ends soon

}  // namespace

Input::Input() { fcntl(pipe_.writer.get(), F_SETFL, O_NONBLOCK); }

bool Input::flush() {
  if (backlog_.empty()) return false;
  const ssize_t written = write(pipe_.writer.get(), backlog_.data(), backlog_.size());
  if (written > 0) backlog_.erase(0, static_cast<std::size_t>(written));
  return true;
}

bool Lines::add(std::string_view bytes, std::int64_t now, std::vector<std::string>& lines) {
  if (second_ != now / kSecond) bytes_ = partial_.size();
  second_ = now / kSecond;
  bytes_ += bytes.size();
  for (std::size_t end = 0; (end = bytes.find('\n')) != std::string_view::npos; bytes.remove_prefix(end + 1)) {
    bytes_ += kMinLineBytes - std::min(end, kMinLineBytes);
    if (bytes_ > kMaxBytesPerSecond) return false;
    partial_ += bytes.substr(0, end);
    lines.push_back(std::exchange(partial_, {}));
  }
  partial_ += bytes;
  return bytes_ <= kMaxBytesPerSecond;
}

void Lines::close(std::vector<std::string>& lines) {
  if (!partial_.empty()) lines.push_back(partial_);
  partial_.clear();
}

}  // namespace sim::guest
