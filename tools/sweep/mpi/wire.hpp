// Wire: the few calls of MPI that a sweep needs. They are in a module, so that only a program under mpirun needs an MPI library.
#pragma once

#include <optional>
#include <string>
#include <string_view>

namespace sim::cli {

/// The connection of one process to the others. Its destructor leaves them.
class Wire {
 public:
  struct Letter {
    int from = 0;
    std::string text;
  };

  virtual ~Wire() = default;
  virtual int rank() const = 0;
  virtual int size() const = 0;
  /// The name and version of the library.
  virtual std::string library() const = 0;
  /// Replaces the text by that of rank 0.
  virtual void share(std::string& text) = 0;
  virtual void send(int to, std::string_view text) = 0;
  /// The next letter, if one has come.
  virtual std::optional<Letter> poll() = 0;
};

/// Joins the other processes. The caller owns the result.
extern "C" Wire* open_wire();

}  // namespace sim::cli
