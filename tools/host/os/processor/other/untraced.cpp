// A processor on which no program is traced. The tracer asks kIdentity first, so it calls none of these functions.
#include "tools/host/os/processor/processor.hpp"

namespace sim::processor {

constexpr Identity kIdentity{.name = "another processor", .architecture = "amd64"};
constexpr Abi kAbi{};

void load_registers(pid_t, Registers&) {}
void store_registers(pid_t, const Registers&) {}
bool is_64_bit(const Registers&) { return false; }
Registers as_program_sees(Registers registers) { return registers; }
bool set_hardware_breakpoints(pid_t, const Breakpoints&) { return false; }
void pass_hardware_breakpoint(Registers&) {}
std::optional<std::uint64_t> address_of_breakpoint(const siginfo_t&, const Registers&) { return std::nullopt; }
bool is_single_step(const siginfo_t&) { return false; }
bool is_synchronizing(std::string_view) { return false; }
bool is_blind_update(std::string_view) { return false; }
bool must_not_be_stepped(std::string_view) { return true; }
std::vector<std::uint64_t> ends_of_atomic_sequence(std::string_view, std::uint64_t) { return {}; }
bool trap_cpuid(bool) { return false; }
void try_query(Query) {}
std::vector<std::array<long, 3>> calls_after_exec() { return {}; }
std::vector<Patch> patches_by_bytes(std::string_view) { return {}; }
bool has_decoder() { return false; }
Decoded decode_until(std::string_view, std::size_t) { return Decoded::unknown; }
std::optional<Query> query_at(std::string_view) { return std::nullopt; }
void emulate(std::string_view, const Answers&, Registers&) {}
bool has_simulated_features() { return false; }
std::uint64_t simulated_hwcap(std::uint64_t real) { return real; }
Vdso vdso() { return {}; }

}  // namespace sim::processor
