#include "tools/parallel/openmp/runtime/pieces.hpp"

#include <stdio_ext.h>
#include <unistd.h>

#include <cerrno>
#include <cstdio>
#include <memory>

#include "tools/parallel/openmp/runtime/team.hpp"

namespace omp {

namespace {

constexpr int kMaxPieces = 200'000;

int pieces_logged = 0;
long last_piece = 0;
bool is_piece_open = false;
std::weak_ptr<Task> last_printer;
bool are_pieces_lost = false;

void lose_pieces() {
  if (are_pieces_lost) return;
  are_pieces_lost = true;
  log("pieces-lost\n");
}

// Under `simulate omp`, the standard output is a regular file.
void log_piece() {
  if (are_pieces_lost) return;
  const int error = errno;
  const off_t written = lseek(STDOUT_FILENO, 0, SEEK_CUR);
  errno = error;
  if (written < 0 || pieces_logged == kMaxPieces) return lose_pieces();
  const long offset = written + static_cast<long>(__fpending(stdout));
  if (offset == last_piece) return;
  last_piece = offset;
  ++pieces_logged;
  log("piece %ld\n", offset);
}

void note_printer() {
  const std::shared_ptr<Task> printer = me == nullptr ? nullptr : me->task->weak_from_this().lock();
  if (are_pieces_lost || (printer && printer == last_printer.lock())) return;
  last_printer = printer;
  log("turn %ld\n", last_piece);
}

bool is_output_compared() { return active_teams > 0 && host == nullptr; }

}  // namespace

void note_output() {
  static bool logged = false;
  if (!is_output_compared()) return;
  if (!logged) log("prints\n");
  logged = true;
  is_piece_open = true;
  log_piece();
  note_printer();
}

void note_unbuffered_output(int descriptor) {
  if (is_output_compared() && descriptor == STDOUT_FILENO && __fpending(stdout) > 0) lose_pieces();
  note_output();
}

void note_output_to_own_buffer() {
  if (is_output_compared()) lose_pieces();
  note_output();
}

void end_pieces() {
  if (!is_piece_open) return;
  is_piece_open = false;
  log_piece();
}

}  // namespace omp
