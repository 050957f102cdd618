// Kubernetes documentation, "Pod Priority and Preemption": a pod of higher priority takes the node for which another is nominated.
#include "protocols/platform/kubernetes/control/api_server.hpp"
#include "sim/scenario/run.hpp"
#include "tests/unit/catalog_support.hpp"

namespace nomination_test {

using namespace protocols::kubernetes;  // NOLINT(google-build-using-namespace)

std::string arrival(const std::string& name, const std::string& second) {
  return R"({"at": ")" + second + R"(s", "apply": [
    {"apiVersion": "scheduling.k8s.io/v1", "kind": "PriorityClass", "metadata": {"name": ")" +
         name + R"("}, "value": )" + second + R"(},
    {"apiVersion": "v1", "kind": "Pod", "metadata": {"name": ")" +
         name + R"("}, "spec": {"priorityClassName": ")" + name + R"(",
     "containers": [{"name": "main", "image": "app", "resources": {"requests": {"cpu": 3}}}]}}]})";
}

TEST_CASE("scheduler: a pod that loses its nomination stays pending, and is not deleted", "[scheduler]") {
  const auto document = sim::parse_json(R"({"name": "x", "duration": "120s", "quiet": "0s", "systems": [
    {"name": "control", "protocol": "kubernetes", "nodes": 1, "config": {"images": [{"on_term": "ignore"}], "actions": [)" +
                                        arrival("low", "10") + "," + arrival("middle", "30") + "," + arrival("high", "35") + R"(]}},
    {"protocol": "kubelet", "nodes": ["m1"], "config": {"control": "control", "millicores": 4000}}]})");
  const sim::Loaded loaded = sim::load_scenario(*document, catalog_support::registry());
  for (const sim::Error& error : loaded.errors) FAIL(error.where << ": " << error.what);
  sim::Run run(*loaded.scenario, 1);
  run.finish();
  CHECK_FALSE(run.violated());
  std::map<std::string, std::string> nodes;
  for (const Ref* object : run.world().node_as<ApiServer>(NodeId{0})->store.all(Kind::pod))
    nodes[as<Pod>(*object)->meta.name] = as<Pod>(*object)->node + as<Pod>(*object)->status.nominated;
  CHECK(nodes == std::map<std::string, std::string>{{"high", "m1"}, {"middle", ""}});
}

}  // namespace nomination_test
