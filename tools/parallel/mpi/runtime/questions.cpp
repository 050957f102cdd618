#include "tools/parallel/mpi/runtime/questions.hpp"

#include <set>

namespace faultline::mpi {

Pending question_to(const Comm& comm, int member, const Question& question, const char* what, const Ranges& ranges) {
  auto request = std::make_shared<Request>();
  request->frame = frame_of({.verb = Verb::ask,
                             .peer = static_cast<std::uint32_t>(comm.group[member]),
                             .rank = static_cast<std::uint32_t>(comm.rank),
                             .context = comm.context});
  request->unanswered = what == nullptr;
  if (what != nullptr) request->frame.text = what;
  std::string header(reinterpret_cast<const char*>(&question), sizeof question);
  wire::put(header, ranges);
  request->frame.pieces.emplace_back(std::move(header));
  return request;
}

void Asked::answer(const VectorClock& known, std::string bytes) const {
  Frame frame{{.verb = Verb::answer, .request = request, .peer = world_rank, .site = call.site}, call.function};
  if (!bytes.empty()) frame.pieces.emplace_back(std::move(bytes));
  frame.clock = known;
  encode(self().outbox, frame);
}

std::map<std::uint64_t, std::function<void(const Asked&)>>& servers() {
  return the<std::remove_reference_t<decltype(servers())>>();
}

void serve(const Frame& question) {
  const char* function = the<std::set<std::string>>().insert(question.function).first->c_str();
  Asked asked{{}, question.peer, static_cast<int>(question.rank), question.request, {function, question.site}, question.clock};
  std::string_view header = question.pieces.front().view();
  const auto server = servers().find(question.context);
  const bool whole = wire::take_bytes(header, static_cast<Question*>(&asked), sizeof(Question)) && wire::take(header, asked.ranges);
  if (!whole || server == servers().end())
    fail(Promise::arguments_valid, "has no window or file for " + asked.call.text() + " of rank " + to_string(question.peer));
  asked.data.assign(question.pieces.begin() + 1, question.pieces.end());
  server->second(asked);
}

}  // namespace faultline::mpi
