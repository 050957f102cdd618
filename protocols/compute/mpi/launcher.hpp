// The hook by which ranks become processes, which no protocol can start itself.
#pragma once

namespace protocols::mpi {

struct Launcher;
using FindLauncher = const Launcher* (*)();

/// A tool sets this once, before any run. It is a function, so that `simulate` loads the launcher only when a rank needs it. It is
/// inline, so that a program can set it without linking this system.
inline FindLauncher find_launcher = nullptr;

}  // namespace protocols::mpi
