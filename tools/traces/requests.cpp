#include "tools/traces/requests.hpp"

#include <algorithm>

namespace sim::imports {

std::vector<Request> requests_of(const spans::Trace& trace) {
  std::vector<Request> out;
  std::vector<std::uint32_t> owner(trace.size(), spans::kNoSpan);  // the nearest request at or above a span
  std::vector<bool> loose(trace.size());                           // that request does not wait for it
  for (std::uint32_t i = 0; i < trace.size(); ++i) {
    const spans::Span& span = trace[i];
    const std::uint32_t above = i == 0 ? spans::kNoSpan : owner[span.parent];
    const bool detached = span.detached || (i > 0 && loose[span.parent]);
    if (!spans::is_request(trace, i)) {
      owner[i] = above;
      loose[i] = detached;
      if (above != spans::kNoSpan && !span.calls())
        out[above].background = std::max(out[above].background, span.end - trace[out[above].span].end);
      continue;
    }
    Request request{.span = i, .call = i > 0 && trace[span.parent].calls() ? span.parent : i, .caller = above};
    const spans::Span& call = trace[request.call];
    if (!detached && !call.error && !span.open && call.took() >= span.took()) request.round_trip = call.took() - span.took();
    owner[i] = static_cast<std::uint32_t>(out.size());
    if (above != spans::kNoSpan) {
      request.awaited = !detached && call.begin + call.took() / 2 <= trace[out[above].span].end;
      out[above].callees.push_back(owner[i]);
    }
    out.push_back(std::move(request));
  }
  const auto earlier = [&](std::uint32_t a, std::uint32_t b) { return trace[out[a].call].begin < trace[out[b].call].begin; };
  for (Request& request : out) std::stable_sort(request.callees.begin(), request.callees.end(), earlier);
  return out;
}

void OwnTime::add_call(Time begin, Time end) {
  own_ = own_ - std::max(std::min(end, end_) - std::max(begin, reached_), Duration{});
  reached_ = std::max(reached_, end);
}

}  // namespace sim::imports
