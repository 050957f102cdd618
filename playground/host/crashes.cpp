// crash.hpp, crash_report.hpp and ending.hpp in a browser. It has no signals: a crash ends the worker, whose files end with it,
// and the page shows the browser's message. So nothing is recorded for a report.
#include <cstdlib>

#include "tools/host/files/crash_report.hpp"
#include "tools/host/os/crash.hpp"
#include "tools/host/os/deferred_signal.hpp"
#include "tools/host/os/ending.hpp"

namespace sim::cli {

void remember_unfinished(const char* /*path*/) {}
void forget_unfinished(const char* /*path*/) {}
void exit_now(int code) { std::_Exit(code); }

RunningSeed::RunningSeed(std::uint64_t /*seed*/) {}
RunningSeed::~RunningSeed() = default;

DeferredSignal::DeferredSignal() = default;
DeferredSignal::~DeferredSignal() = default;
bool DeferredSignal::has_come() { return false; }
std::string DeferredSignal::acknowledge() { std::abort(); }  // a browser has no signals

CrashOrder::CrashOrder(std::function<bool()> due) : due_(std::move(due)) {}
CrashOrder::~CrashOrder() = default;

FallbackReport::FallbackReport(std::string text, Exit exit) : text_(std::move(text)), exit_(exit) {}
FallbackReport::~FallbackReport() = default;

void name_scenario(const Scenario& /*scenario*/, const std::string& /*path*/, const std::vector<std::string>& /*sets*/) {}
void name_bundle(const OpenedBundle& /*opened*/) {}
void hand_crashes_to(std::function<void(const CrashedRun&)> /*take*/) {}
void supervise_search(const std::function<SearchedRun()>& /*so_far*/, const std::function<void()>& work) { work(); }
void say_of_crash(std::string_view /*label*/, std::string_view /*text*/) {}
std::string CrashedRun::bundle() const { std::abort(); }  // hand_crashes_to() hands over none

}  // namespace sim::cli
