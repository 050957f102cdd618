// Finds the status and the end of an HTTP/1 response, which arrives in pieces. It keeps the body only on request.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

namespace sim::http {

inline constexpr std::size_t kMaxLineBytes = 64U << 10U;
/// A response whose body goes on beyond this counts as complete: it may be endless.
inline constexpr std::size_t kMaxResponseBytes = 1U << 20U;

class ResponseReader {
 public:
  explicit ResponseReader(std::string_view method, bool keeps_body = false)
      : is_to_head_(method == "HEAD"), keeps_body_(keeps_body) {}

  void read(std::string_view bytes);
  /// The server has closed its half of the connection.
  void read_end();

  bool is_done() const { return state_ == State::done; }
  /// 0: there has been no status line.
  int status() const { return status_; }
  /// What came in place of a complete response, as "a truncated answer". Otherwise empty.
  std::string_view error() const { return error_; }
  const std::string& body() const { return body_; }
  const std::string& location() const { return location_; }

 private:
  enum class State : std::uint8_t { status_line, headers, body, body_until_close, chunk_size, chunk, chunk_end, done };

  std::size_t read_part(std::string_view bytes);
  void read_line(std::string_view line);
  void read_status(std::string_view line);
  void read_header(std::string_view written);
  State state_after_headers() const;
  void finish(std::string_view error = {});

  bool is_to_head_;
  bool keeps_body_;
  std::string body_;
  std::string location_;
  State state_ = State::status_line;
  int status_ = 0;
  std::string_view error_;  // a literal
  std::string line_;
  std::optional<std::uint64_t> remaining_;  // of the body, or of a chunk
  std::size_t total_ = 0;
  bool is_chunked_ = false;
  bool is_stream_ = false;  // its type says that it has no end
};

}  // namespace sim::http
