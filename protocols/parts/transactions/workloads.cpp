#include "protocols/parts/transactions/workloads.hpp"

#include "protocols/parts/transactions/client.hpp"

namespace protocols::transactions {
namespace {

using sim::check::Workload;

template <Does D>
sim::check::WorkloadInfo workload(const char* name, const char* doc) {
  return {name, doc, sim::check::WorkloadKind::own, [](const Workload& w) { return sim::NodeBox(Client(w, D)); },
          sim::check::Replaying<Client>};
}

}  // namespace

void add_workloads(sim::check::SystemInfo& system) {
  const auto add = [&](sim::check::WorkloadInfo workload, const char* model) {
    system.histories.push_back({model, workload.name});
    system.workloads.push_back(std::move(workload));
  };
  add(workload<Does::append>("append", "transactions of one to four operations, which append to lists or read them"),
      "strict-serializable-list-append");
  add(workload<Does::txn>("txn", "transactions of one to four operations, which write or read registers"),
      "strict-serializable-rw-register");
  add(workload<Does::bank>("bank", "transfers between `keys` accounts that begin with 10 each, and reads of all accounts"), "bank");
  add(workload<Does::queue>("queue", "enqueue to one queue, and dequeue; `reads` is the share of dequeues"), "linearizable-queue");
  add(workload<Does::set>("set", "add to one set, and read it"), "set-full");
  add(workload<Does::counter>("counter", "add to one counter, and read it"), "counter");
  add(workload<Does::stack>("stack", "push to one stack, and pop; a quarter of the `reads` only peeks"), "linearizable-stack");
  add(workload<Does::priority_queue>("priority-queue", "insert, and poll the greatest value; a quarter of the `reads` only peeks"),
      "linearizable-priority-queue");
  add(workload<Does::lock>("lock", "acquire and release one lock; this fails if somebody else holds it"), "linearizable-mutex");
  add(workload<Does::members>("members", "insert, remove and look for `keys` values in one set"), "linearizable-set");
  add(workload<Does::multi_register>("multi-register",
                                     "as txn, but the checker searches for an order and infers nothing from the values"),
      "linearizable-multi-register");
  add(workload<Does::work>("work", "enqueue and dequeue; the last of a client's `operations` empties the queue"), "total-queue");
  add(workload<Does::comments>("comments", "write values, and read all values"), "comments");
  add(workload<Does::long_fork>("long-fork",
                                "write one key without reading, and read groups of keys; `keys` is the number of clients"),
      "long-fork");
}

}  // namespace protocols::transactions
