#include "tools/programs/http/response.hpp"

#include <algorithm>
#include <cassert>
#include <charconv>
#include <utility>

#include "sim/core/ascii.hpp"

namespace sim::http {

namespace {

constexpr std::string_view kVersion = "HTTP/1.";
constexpr std::string_view kNotHttp = "an answer that is not HTTP";
constexpr std::string_view kMalformed = "a malformed answer";

std::optional<std::uint64_t> number_in(std::string_view text, int base) {
  text.remove_prefix(std::min(text.find_first_not_of(" \t"), text.size()));
  text = text.substr(0, text.find_first_of(" \t;"));
  std::uint64_t number = 0;
  const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), number, base);
  return error == std::errc() && end == text.data() + text.size() ? std::optional(number) : std::nullopt;
}

}  // namespace

void ResponseReader::finish(std::string_view error) {
  state_ = State::done;
  error_ = error;
}

void ResponseReader::read(std::string_view bytes) {
  bytes = bytes.substr(0, kMaxResponseBytes - total_);
  total_ += bytes.size();
  while (!bytes.empty() && !is_done()) bytes.remove_prefix(read_part(bytes));
  if (total_ == kMaxResponseBytes && !is_done()) finish(state_ <= State::headers ? kMalformed : "");
}

void ResponseReader::read_end() {
  if (state_ == State::body_until_close) finish();
  if (!is_done()) finish(total_ == 0 ? "a closed connection" : "a truncated answer");
}

/// Returns how many bytes it has taken.
std::size_t ResponseReader::read_part(std::string_view bytes) {
  if (state_ == State::body_until_close) {
    if (keeps_body_) body_ += bytes;
    return bytes.size();
  }
  if (state_ == State::body || state_ == State::chunk) {
    assert(remaining_ > 0U);
    const std::size_t taken = std::min<std::uint64_t>(*remaining_, bytes.size());
    if (keeps_body_) body_ += bytes.substr(0, taken);
    *remaining_ -= taken;
    if (remaining_ == 0U) state_ = state_ == State::body ? State::done : State::chunk_end;
    return taken;
  }
  if (bytes.front() == '\n') {
    if (line_.ends_with('\r')) line_.pop_back();
    read_line(std::exchange(line_, {}));
    return 1;
  }
  line_ += bytes.front();
  // Another protocol may never end its first line.
  if (state_ == State::status_line && !kVersion.starts_with(line_.substr(0, kVersion.size()))) finish(kNotHttp);
  if (line_.size() > kMaxLineBytes) finish(kMalformed);
  return 1;
}

void ResponseReader::read_line(std::string_view line) {
  switch (state_) {
    case State::status_line: return read_status(line);
    case State::headers:
      if (!line.empty()) return read_header(line);
      state_ = state_after_headers();
      return;
    case State::chunk_size:
      remaining_ = number_in(line, 16);
      if (!remaining_) return finish(kMalformed);
      state_ = remaining_ == 0U ? State::done : State::chunk;
      return;
    default:
      assert(state_ == State::chunk_end);
      if (!line.empty()) return finish(kMalformed);
      state_ = State::chunk_size;
  }
}

void ResponseReader::read_status(std::string_view line) {
  const std::uint64_t status = number_in(line.substr(std::min(line.find(' '), line.size())), 10).value_or(0);
  if (status < 100 || status > 999) return finish(kNotHttp);
  status_ = static_cast<int>(status);
  remaining_.reset();
  state_ = State::headers;
}

void ResponseReader::read_header(std::string_view written) {
  const std::string line = ascii::to_lower(written);
  if (line.starts_with("location:"))
    location_ = written.substr(std::min(line.find_first_not_of(" \t", line.find(':') + 1), line.size()));
  const auto has = [&](std::string_view word) { return line.find(word) != std::string::npos; };
  if (line.starts_with("transfer-encoding:")) is_chunked_ = has("chunked");
  if (line.starts_with("content-type:")) is_stream_ = has("text/event-stream") || has("multipart/x-mixed-replace");
  if (!line.starts_with("content-length:")) return;
  remaining_ = number_in(line.substr(line.find(':') + 1), 10);
  if (!remaining_) finish(kMalformed);
}

ResponseReader::State ResponseReader::state_after_headers() const {
  if (status_ == 101) return State::done;        // another protocol follows
  if (status_ < 200) return State::status_line;  // the final response follows
  if (is_to_head_ || is_stream_ || status_ == 204 || status_ == 304) return State::done;
  if (is_chunked_) return State::chunk_size;
  if (!remaining_) return State::body_until_close;
  return remaining_ == 0U ? State::done : State::body;
}

}  // namespace sim::http
