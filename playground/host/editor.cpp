#include "playground/host/editor.hpp"

#include "playground/host/request.hpp"
#include "playground/page.hpp"
#include "sim/core/tree.hpp"
#include "sim/scenario/scenario.hpp"
#include "tools/host/files/scenario_document.hpp"

namespace playground {

sim::cli::Exit send_mistakes(const sim::Value& request, const sim::Registry& registry) {
  const std::string path = sim::tree::text(request, "path");
  const auto text = sim::cli::read_scenario_text(path);
  if (!text) return sim::cli::Exit::usage;
  auto document = sim::cli::scenario_document(path, *text, texts_of(request, "sets"), registry);
  if (document.errors.empty()) document.errors = sim::load_scenario(document.scenario, registry).errors;
  sim::Value::List mistakes;
  for (sim::Error& error : document.errors) {
    if (error.where.starts_with(path + ": ")) error.where.erase(0, path.size() + 2);
    mistakes.emplace_back(sim::Value::Map{{"where", error.where}, {"what", error.what}});
  }
  const std::string json = sim::Value(std::move(mistakes)).to_json();
  page_send("answer", json.data(), json.size());
  return sim::cli::Exit::ok;
}

sim::cli::Exit send_schema(const sim::Value& request, const sim::Registry& registry) {
  sim::Registry named;
  for (const std::string& name : texts_of(request, "protocols")) {
    const sim::check::SystemInfo* protocol = registry.find(name);
    if (protocol != nullptr && named.find(name) == nullptr) named.add(*protocol);
  }
  const std::string json = sim::scenario_schema(named);
  page_send("answer", json.data(), json.size());
  return sim::cli::Exit::ok;
}

}  // namespace playground
