// Queueing: finds the services whose requests waited for one of a fixed number of workers.
//
// With c workers and a queue in the order of arrival, a request starts when all but c - 1 of the earlier ones have ended. So each c
// implies a wait for each request. A service has c workers if these waits explain its times: a request takes longer by just its
// wait, none acts before its wait is over, and without the waits all requests look alike. A service that is slow because its callee
// queues fails the second test, and one that was slow for a while fails the third.
#pragma once

#include "tools/traces/recording.hpp"

namespace sim::imports {

/// Sets `workers` and `queued` in the requests of such services. If they wait before their span begins, as in the backlog of a
/// socket, the span is extended over the wait. The forest must have all requests, not a sample.
void find_queues(Forest& forest, const spans::Names& names);

}  // namespace sim::imports
