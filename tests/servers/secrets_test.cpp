#include "tools/programs/servers/secrets.hpp"

#include "tests/support/program_scenarios.hpp"
#include "tools/programs/servers/spec.hpp"

TEST_CASE("Each scenario reads its own values once, and hides only these", "[servers]") {
  using namespace sim;
  const testing::Folder folder;
  const Registry registry = testing::registry_of(faultline_add_servers, {"/bin/sh"});
  const std::string file = folder.write(".env", "TOKEN=apricot\n");
  const Value config =
      Value::Map{{"command", "sleep 9"}, {"env", Value::List{"T=${.env:TOKEN}"}}, {"variables", Value::List{"dotenv:" + file}}};
  const Scenario first = testing::one_system("servers", config, "1s", registry);
  folder.write(".env", "TOKEN=bilberry\n");
  const Scenario second = testing::one_system("servers", config, "1s", registry);

  const auto env_in = [&](const Scenario& scenario) {
    return servers::with_values(servers::config_in(config.to_json()), *scenario.program_context).env.front();
  };
  CHECK(first.program_context->secrets->masked("apricot bilberry") == "${TOKEN} bilberry");
  CHECK(second.program_context->secrets->masked("apricot bilberry") == "apricot ${TOKEN}");
  CHECK(env_in(first) == "T=apricot");
  CHECK(env_in(second) == "T=bilberry");
}
