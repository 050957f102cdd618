#include "tools/programs/linux/terminal.hpp"

#include <sys/ioctl.h>
#include <sys/sysmacros.h>
#include <termios.h>

#include <array>

namespace sim::kernel {

namespace {

/// The kernel's struct termios, with the modes of a new pseudo-terminal. That of the C library is longer.
struct Modes {
  tcflag_t input = ICRNL | IXON;
  tcflag_t output = OPOST | ONLCR;
  tcflag_t control = B38400 | CS8 | CREAD;
  tcflag_t local = ISIG | ICANON | ECHO | ECHOE | ECHOK | ECHOCTL | ECHOKE | IEXTEN;
  cc_t discipline = 0;
  std::array<cc_t, 19> characters{3, 28, 127, 21, 4, 0, 1, 0, 17, 19, 26, 0, 18, 15, 23, 22};
};
struct ModesWithSpeeds {
  Modes modes{};
  std::array<speed_t, 2> speeds{38400, 38400};
};
constexpr unsigned kGetModesWithSpeeds = _IOR('T', 0x2a, ModesWithSpeeds);  // TCGETS2
constexpr unsigned kSetModesWithSpeeds = _IOW('T', 0x2b, ModesWithSpeeds);  // TCSETS2. TCSETSW2 and TCSETSF2 follow

}  // namespace

void Terminal::attach(std::set<FileId> pipes) {
  pipes_ = std::move(pipes);
  foreground_.reset();
}

// Nobody types, and the log takes the bytes as they are. So no mode has an effect.
std::optional<Outcome> Terminal::control(Call& call, unsigned request, std::uint64_t argument) {
  switch (request) {
    case TCGETS: call.memory.write(Ptr<Modes>{argument}, {}); break;
    case kGetModesWithSpeeds: call.memory.write(Ptr<ModesWithSpeeds>{argument}, {}); break;
    case TIOCGWINSZ: call.memory.write(Ptr<winsize>{argument}, {}); break;
    case TIOCGPGRP: call.memory.write(Ptr<pid_t>{argument}, foreground_.value_or(call.process.group)); break;
    case TIOCSPGRP: foreground_ = call.memory.read(Ptr<pid_t>{argument}); break;
    case TCSETS:
    case TCSETSW:
    case TCSETSF:
    case kSetModesWithSpeeds:
    case kSetModesWithSpeeds + 1:
    case kSetModesWithSpeeds + 2:
    case TCSBRK:
    case TCFLSH:
    case TIOCSCTTY:
    case TIOCSWINSZ: break;
    default: return std::nullopt;
  }
  return returns(0);
}

void Terminal::disguise(struct stat& status) {
  constexpr unsigned kPseudoTerminals = 136;
  status.st_mode = S_IFCHR | S_IRUSR | S_IWUSR | S_IWGRP;
  status.st_rdev = makedev(kPseudoTerminals, 0);
}

}  // namespace sim::kernel
