#include "tools/host/os/call_log.hpp"

#include <cassert>

namespace sim::cli {

namespace {

thread_local CallLog* open_call_log = nullptr;

}  // namespace

CallLog::CallLog() {
  assert(open_call_log == nullptr);
  open_call_log = this;
}

CallLog::~CallLog() { open_call_log = nullptr; }

CallLog* CallLog::of_this_thread() { return open_call_log; }

}  // namespace sim::cli
