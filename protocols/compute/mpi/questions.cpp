// Questions from one rank's library to another's: one-sided calls, their locks and epochs, and the order of accesses to a file.
// The node does not read them. The asked library serves one at once, whatever its program does, as a progress thread would.
#include "protocols/compute/mpi/node.hpp"

namespace protocols::mpi {

void Node::ask(sim::Ctx& ctx, Frame& frame) {
  if (frame.request != 0) asked_[frame.request] = {.call = call_of(frame), .peer = frame.peer, .what = std::move(frame.text)};
  if (frame.peer != rank) own_answers_ = 0;
  transmit(ctx, frame.peer,
           {.sort = Sort::question,
            .call = call_of(frame),
            .envelope = {.context = frame.context},
            .holds = {frame.signature},
            .pieces = std::move(frame.pieces),
            .rank = frame.rank,
            .send = frame.request});
}

void Node::answer(sim::Ctx& ctx, Frame& frame) {
  transmit(ctx, frame.peer,
           {.sort = Sort::answer, .call = call_of(frame), .pieces = std::move(frame.pieces), .receive = frame.request});
}

void Node::serve(sim::Ctx& ctx, const Packet& question) {
  if (state == State::finished || state == State::failed) return;
  if (question.envelope.source != rank) own_answers_ = 0;
  // It may change the memory for which the program polls.
  vain_rounds_ = vain_polls_ = 0;
  if (state == State::polling) wait_.until = ctx.steady_now();
  Frame frame{{.verb = Verb::serve,
               .request = question.send,
               .peer = question.envelope.source,
               .rank = question.rank,
               .context = question.envelope.context,
               .site = question.call.site},
              question.call.function};
  frame.pieces = question.pieces;
  frame.clock = question.call.clock;
  std::string batch;
  encode(batch, frame);
  for (Frame& reply : exchange(batch)) {
    if (reply.verb != Verb::folded && state != State::failed) obey(ctx, reply);
  }
}

void Node::take_answer(sim::Ctx& ctx, const Packet& answer) {
  asked_.erase(answer.receive);
  Frame frame{{.request = answer.receive}};
  frame.pieces = answer.pieces;
  frame.clock = answer.call.clock;
  // A rank's packets to itself take no time, but one that polls its own window must let time pass, and ever more of it.
  sim::Duration delay{};
  if (answer.envelope.source == rank) delay = {std::int64_t{100} << std::min<std::uint64_t>(own_answers_++ / 1024, 13)};
  complete(ctx, std::move(frame), ctx.steady_now() + delay);
}

}  // namespace protocols::mpi
