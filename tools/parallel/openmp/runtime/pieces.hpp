// Pieces: where in the standard output each call of a parallel region begins to print. Threads take turns only between calls, so
// `simulate omp` can tell lines that threads have mixed from lines that differ.
#pragma once

namespace omp {

/// A call is about to print. In a parallel region, the order of the output then depends on the seed.
void note_output();
/// The same for a call whose bytes overtake those in the buffer of `stdout`.
void note_unbuffered_output(int descriptor);
/// The same for a standard stream of C++ after sync_with_stdio(false). Where its bytes will land is unknown.
void note_output_to_own_buffer();
/// The outermost region has ended, and so has its last piece.
void end_pieces();

}  // namespace omp
