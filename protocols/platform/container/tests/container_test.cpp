// Containers. Sources: the OCI image specification (config.md, layer.md) and runtime specification (runtime.md), the kernel's
// cgroup-v2 and sched-bwc documents, and moby's restart manager, health checks and archive tests.
#include "protocols/platform/container/claims.hpp"
#include "protocols/platform/container/stand_in.hpp"
#include "sim/core/sha256.hpp"
#include "sim/scenario/run.hpp"
#include "tests/unit/catalog_support.hpp"

namespace container_test {

using namespace protocols::container;  // NOLINT(google-build-using-namespace)
using Texts = std::vector<std::string>;

Layer layer(Texts files) { return {"", 0, std::move(files), "", ""}; }

Texts listing(const Tree& tree) {
  Texts out;
  for (const auto& [path, file] : tree) out.push_back(path + (file.directory ? "/" : ""));
  return out;
}

TEST_CASE("container: SHA-256 and chain ids", "[container]") {
  CHECK(sim::sha256_digest("") == "sha256:e3b0c44298fc1c149afbf4c8996fb92427ae41e4649b934ca495991b7852b855");
  CHECK(sim::sha256_digest("abcdbcdecdefdefgefghfghighijhijkijkljklmklmnlmnomnopnopq") ==
        "sha256:248d6a61d20638b8e5c026930c3e6039a33ce45964ff2167f6ecedd419db06c1");
  CHECK(sim::sha256_digest(std::string(1'000'000, 'a')) ==
        "sha256:cdc76e5c9914fb9281a1c7e284d73e67f1809a48a497200e046d39ccc7112cd0");
  const std::string ab = chain_id(chain_id("", "sha256:a"), "sha256:b");
  CHECK(ab == "sha256:970a948bffa8de94d6e22d747ba8c95030e6e546909f98f54e99a13005e173a8");
  CHECK(chain_id(ab, "sha256:c") == "sha256:dee159b33409cefa3f6eda71539f006014283e9d9130c18a1dea7bd8a33c9b1b");
}

TEST_CASE("container: whiteouts hide only what lower layers have", "[container]") {
  const Layer lower = layer({".baz", "bar/", "bar/bax", "bar/bay/", "baz", "foo/", "foo/.abc", "foo/.bcd/", "foo/.bcd/a",
                             "foo/cde/", "foo/cde/def", "foo/cde/efg", "foo/fgh", "foobar"});
  const Layer upper = layer({".bay", ".wh.baz", "foo/", "foo/.bce", "foo/.wh..wh..opq", "foo/cde/", "foo/cde/efg"});
  CHECK(listing(unpack(unpack({}, lower), upper)) ==
        Texts{".bay", ".baz", "bar/", "bar/bax", "bar/bay/", "foo/", "foo/.bce", "foo/cde/", "foo/cde/efg", "foobar"});
  CHECK(listing(unpack(unpack({}, layer({"a/b", "c"})), layer({"a", "c/", "d", ".wh.d"}))) == Texts{"a", "c/", "d"});
  for (const char* wrong : {"etc/.wh.", "../x", "/etc", "a/.wh.b/c", ""}) CHECK_FALSE(layer({wrong}).wrong().empty());
}

TEST_CASE("container: unpacking agrees with a lookup from the top layer down", "[container]") {
  sim::Rng rng(1, "layers", 0);
  const Texts folders{"", "a/", "b/", "a/a/", "a/b/"};
  const Texts names{"a/", "b/", "a=1", "a=2", "b=3", "a.x", ".wh.a", ".wh.b", ".wh..wh..opq"};
  int caught = 0;
  for (int round = 0; round < 2000; ++round) {
    std::vector<Layer> layers(1 + rng.below(4));
    Tree right;
    Tree wrong;
    for (Layer& one : layers) {
      for (std::uint64_t n = rng.below(6); n > 0; --n) {
        one.files.push_back(folders[rng.below(folders.size())]);
        one.files.back() += names[rng.below(names.size())];
      }
      right = unpack(right, one);
      wrong = unpack(wrong, one, Mutant::opaque_in_tar_order);
    }
    INFO(sim::to_json(layers));
    REQUIRE(right == files_by_lookup(layers));
    caught += wrong == right ? 0 : 1;
  }
  CHECK(caught > 50);
}

TEST_CASE("container: a write copies the file up, and a deleted file does not come back", "[container]") {
  const Tree image = unpack({}, layer({"etc/motd=hello", "etc/hosts"}));
  Overlay overlay;
  CHECK(overlay.append(image, "etc/motd", "!"));
  CHECK(overlay.view(image).at("etc/motd").content == "hello!");
  CHECK(listing(overlay.upper) == Texts{"etc/motd"});
  CHECK(overlay.remove(image, "etc/motd"));
  CHECK(overlay.append(image, "etc/motd", "new"));
  CHECK(overlay.view(image).at("etc/motd").content == "new");
  CHECK_FALSE(overlay.append(image, "etc", "x"));
  CHECK(overlay.remove(image, "etc"));
  CHECK_FALSE(overlay.append(image, "etc/hosts", "x"));
  CHECK(overlay.view(image).empty());
}

TEST_CASE("container: the runtime allows each operation only in its states", "[container]") {
  Runtime r;
  const auto allowed = [&] {
    Runtime a = r;
    Runtime b = r;
    Runtime c = r;
    std::vector<bool> out{a.create("x"), b.start("x"), r.kill("x"), c.destroy("x")};
    CHECK(out == std::vector<bool>{a != r, b != r, out[2], c != r});
    return out;
  };
  using Allowed = std::vector<bool>;  // create, start, kill, delete
  CHECK(allowed() == Allowed{true, false, false, false});
  r.create("x");
  CHECK(allowed() == Allowed{false, false, false, false});
  r.finish_creating("x");
  CHECK(allowed() == Allowed{false, true, true, false});
  r.start("x");
  CHECK(allowed() == Allowed{false, false, true, false});
  r.reap("x");
  CHECK(allowed() == Allowed{false, false, false, true});
  r.destroy("x");
  CHECK(r.create("x"));
  CHECK_FALSE(r.finish_creating("x", Hook::prestart));
  CHECK(r.containers.empty());
}

TEST_CASE("container: the rules of the memory controller", "[container]") {
  CHECK(high_penalty(105, 100, 64) == 160_ms);
  CHECK(high_penalty(110, 100, 64) == 640_ms);
  CHECK(high_penalty(101, 100, 64) == 0_s);
  CHECK(high_penalty(200, 100, 64) == 2_s);
  CHECK(oom_victim(std::vector<Task>{{600, 0}, {400, 0}}, 1000) == std::optional<std::size_t>(0));
  CHECK(oom_victim(std::vector<Task>{{600, 0}, {400, 201}}, 1000) == std::optional<std::size_t>(1));
  CHECK(oom_victim(std::vector<Task>{{9000, -1000}, {1, -999}}, 1000) == std::optional<std::size_t>(1));
  CHECK_FALSE(oom_victim(std::vector<Task>{{9000, -1000}}, 1000));
}

// ---- whole runs -----------------------------------------------------------------------------------------------------

sim::Loaded load(const std::string& services, const Texts& sets) {
  auto document = sim::parse_json(R"({"name": "x", "duration": "300s", "quiet": "0s", "systems": [
    {"protocol": "container", "nodes": ["host"], "fsync": "0s", "config": {"create_takes": "0s", "services": [)" +
                                  services + R"(]}},
    {"name": "hub", "protocol": "container-registry", "nodes": 1, "config": {}}]})");
  REQUIRE(document.ok());
  for (const std::string& set : sets) REQUIRE_FALSE(sim::set_member(*document, set));
  return sim::load_scenario(*document, catalog_support::registry());
}

struct Host {
  explicit Host(sim::Scenario plan) : scenario(std::move(plan)), run(scenario, 1) {}
  explicit Host(const std::string& services, const Texts& sets = {}) : Host(valid(load(services, sets))) {}
  Host(const Host&) = delete;
  static sim::Scenario valid(sim::Loaded loaded) {
    for (const sim::Error& error : loaded.errors) FAIL(error.where << ": " << error.what);
    return *std::move(loaded.scenario);
  }

  const Daemon& daemon() const { return *run.world().node_as<Daemon>(*scenario.find_node("host")); }
  Host& finish() {
    run.finish();
    if (run.violated()) FAIL(run.report().violation()->message);
    return *this;
  }
  const Container& operator[](const char* service) const {
    const auto& all = daemon().containers;
    const auto found =
        std::find_if(all.begin(), all.end(), [&](const Container& c) { return daemon().service_of(c).name == service; });
    REQUIRE(found != all.end());
    return *found;
  }

  sim::Scenario scenario;
  sim::Run run;
};

std::int64_t ms(Time time) { return time.ns / 1'000'000; }

std::string commands(const std::map<std::string, std::string>& by_time) {
  sim::Value::List all;
  for (const auto& [at, run] : by_time) all.emplace_back(sim::Value::Map{{"at", at}, {"run", run}});
  return "systems.0.config.commands=" + sim::Value(all).to_json();
}

TEST_CASE("container: quota, weight and memory limits", "[container]") {
  Host h(catalog_support::scenario("container/limits.json"));
  h.finish();
  CHECK(ms(h["job"].ended) == 210);
  CHECK(h.run.world().node_as<StandIn>(h["job"].address)->cpu.throttled == 2);
  const auto used = [&](const char* service) { return h.run.world().cpu_use(h[service].address).used.ns; };
  CHECK(std::abs(used("heavy") - 3 * used("light")) < (50_ms).ns);
  CHECK(used("heavy") > (14_s).ns);
  CHECK(h["leaky"].exit_code == 137);
  CHECK(h["leaky"].restarts == 3);
  CHECK(h["pool"].oom_kills > 1);
  CHECK(h["pool"].launches == 1);
}

TEST_CASE("container: a busy container gets its quota in every period, and no more", "[container]") {
  Host h(R"({"name": "a", "limits": {"cpus": 1.5}, "stand_in": {"threads": 3, "work": "5s"}})");
  h.finish();
  CHECK(h.run.world().node_as<StandIn>(h["a"].address)->cpu.periods == 100);
  CHECK(ms(h["a"].ended) == 9950);
}

TEST_CASE("container: who is killed for memory, and who is only slowed", "[container]") {
  const std::string pool =
      R"({"name": "a", "stand_in": {"memory": 600, "children": [{"memory": 300, "leak": 100, "oom_score_adj": )";
  CHECK(Host(pool + R"(0}]}, "limits": {"memory": 1000}})").finish()["a"].exit_code == 137);
  CHECK(Host(pool + R"(500}]}, "limits": {"memory": 1000}})").finish()["a"].state == State::running);
  CHECK(Host(pool + R"(500}]}, "limits": {"memory": 1000, "oom_group": true}})").finish()["a"].exit_code == 137);
  CHECK(Host(pool + R"(0}]}, "limits": {"memory": 1000, "pids": 1}})").finish()["a"].oom_kills == 0);
  const std::string leak = R"({"name": "a", "stand_in": {"leak": 1000000}, "limits": {"memory": 50000000)";
  CHECK(Host(leak + "}}").finish()["a"].oom_kills == 1);
  CHECK(Host(leak + R"(, "memory_high": 20000000}})").finish()["a"].oom_kills == 0);

  Host full(R"({"name": "large", "stand_in": {"memory": 700}},
               {"name": "small", "oom_score_adj": 500, "stand_in": {"memory": 200, "leak": 100}})",
            {R"(hosts={"m": {"nodes": "host", "memory": 1000}})"});
  CHECK(full.finish()["large"].state == State::running);
  CHECK(full["small"].exit_code == 137);
}

TEST_CASE("container: the restart delay doubles to a minute, and a run of 10 s resets it", "[container]") {
  Host h(R"({"name": "a", "restart": "always", "stand_in": {"lifetime": "1s"}},
            {"name": "c", "restart": "on-failure", "max_restarts": 3, "stand_in": {"lifetime": "1s", "exit_code": 2}},
            {"name": "d", "restart": "on-failure", "stand_in": {"lifetime": "1s"}})");
  std::vector<std::int64_t> delays;
  while (h.run.step()) {
    if (!h.daemon().containers.empty() && h["a"].restarts > delays.size()) delays.push_back(h["a"].delay.ns / 1'000'000);
  }
  delays.resize(12);
  CHECK(delays == std::vector<std::int64_t>{100, 200, 400, 800, 1600, 3200, 6400, 12'800, 25'600, 51'200, 60'000, 60'000});
  CHECK(h.finish()["c"].launches == 4);
  CHECK(h["d"].launches == 1);

  Host late(R"({"name": "db", "stand_in": {"startup": "5s"}},
               {"name": "a", "restart": "always", "stand_in": {"needs": ["db"], "lifetime": "10s"}})",
            {"duration=17s"});
  CHECK(late.finish()["a"].restarts == 7);
  CHECK(late["a"].delay == 100_ms);
}

TEST_CASE("container: signals, grace, exit codes, and what a reboot starts", "[container]") {
  Host h(catalog_support::scenario("container/stop-and-reboot.json"));
  CHECK(h.finish()["polite"].state == State::exited);
  CHECK(h["polite"].exit_code == 0);
  CHECK(h["shell"].exit_code == 137);
  CHECK(ms(h["shell"].ended) / 100 == 120);
  CHECK(h["with-init"].exit_code == 143);
  CHECK(h["always"].state == State::running);
  CHECK(h["no-policy"].exit_code == 255);

  Host other(R"({"name": "a", "protocol": "service", "stop_signal": "SIGINT"}, {"name": "b", "restart": "always"},
                {"name": "c", "failing_hook": "prestart"})",
             {commands({{"1s", "stop a"}, {"2s", "rm b"}, {"3s", "kill b"}, {"4s", "kill b"}})});
  CHECK(other.finish()["a"].exit_code == 130);
  CHECK(other["b"].exit_code == 137);
  CHECK(other["b"].state == State::exited);
  CHECK(other["c"].error == "its prestart hook failed");
  CHECK(other.daemon().refusals == Texts{"2s rm b-0: it is running", "4s kill b-0: it is not running"});
}

TEST_CASE("container: health checks, and the services that wait for them", "[container]") {
  Host h(R"({"name": "usual", "healthcheck": {}},
            {"name": "early", "healthcheck": {"start_period": "60s", "retries": 1}, "stand_in": {"startup": "12s"}},
            {"name": "slow", "healthcheck": {"interval": "1s"}, "stand_in": {"startup": "5s"}},
            {"name": "hung", "restart": "always", "healthcheck": {}, "stand_in": {"hangs_after": "40s"}},
            {"name": "a", "depends_on": [{"service": "early", "condition": "healthy"}]},
            {"name": "b", "depends_on": [{"service": "slow", "condition": "healthy"}]},
            {"name": "c", "depends_on": [{"service": "slow", "condition": "healthy", "required": false}]})");
  CHECK(ms(*h.finish()["usual"].first_healthy) / 100 == 300);
  CHECK(ms(*h["a"].first_started) / 100 == 150);
  CHECK(h["b"].error == "dependency failed to start: slow is not healthy");
  CHECK(ms(*h["c"].first_started) / 100 == 30);
  CHECK(h["hung"].health == Health::unhealthy);
  CHECK(h["hung"].restarts == 0);
}

// Compose's waitDependencies: each dependency has a wait of its own, and a completed container has the state "exited".
TEST_CASE("container: a wait that has ended stays so, and a job that restarts never completes", "[container]") {
  Host h(R"({"name": "db", "healthcheck": {"interval": "2s"}},
            {"name": "job", "stand_in": {"lifetime": "20s"}},
            {"name": "loop", "restart": "always", "stand_in": {"lifetime": "1s"}},
            {"name": "a", "depends_on": [{"service": "db", "condition": "healthy"}, {"service": "job", "condition": "completed"}]},
            {"name": "b", "depends_on": [{"service": "loop", "condition": "completed"}]})",
         {commands({{"10s", "crash db"}})});
  CHECK(h.finish()["db"].exit_code == 137);
  CHECK(h["a"].state == State::running);
  CHECK(h["b"].state == State::created);
}

TEST_CASE("container: pulls share layers, take time, and refuse a wrong digest", "[container]") {
  Host shared(catalog_support::scenario("container/layers.json"));
  CHECK(shared.finish().daemon().store.stored.downloaded == 60'000'000);
  CHECK(shared.daemon().store.stored.last_pull > Time{} + 2400_ms);
  CHECK(shared.daemon().store.stored.snapshots.size() == 4);

  for (const std::string field : {"digest", "diff_id"}) {
    Host h(
        R"({"name": "a", "image": "a"}, {"name": "b", "image": "b"})",
        {"systems.0.config.registry=hub", "systems.1.config.other_images=0",
         R"(systems.1.config.images=[{"name": "a", "layers": [{"size": 9, "files": ["x"], ")" + field + R"(": "sha256:00"}]}])"});
    CHECK(h.finish()["a"].error == "the pull of a failed: a layer does not have the digest sha256:00");
    CHECK(h["b"].error == "the pull of b failed: the registry has no such image");
    CHECK(h.daemon().store.stored.downloaded == (field == "digest" ? 45U : 9U));
    CHECK(h.daemon().store.stored.snapshots.empty());
  }
}

TEST_CASE("container: random commands, crashes and losses break no promise", "[container]") {
  sim::Rng rng(1, "commands", 0);
  const Texts verbs{"start", "stop", "restart", "kill", "rm", "start", "write", "delete"};
  std::uint64_t launches = 0;
  for (int round = 0; round < 200; ++round) {
    std::map<std::string, std::string> script;
    for (int i = 0; i < 60; ++i) {
      const std::string& verb = verbs[rng.below(verbs.size())];
      std::string run = verb + " " + static_cast<char>('a' + rng.below(3)) + (verb == "write" || verb == "delete" ? " f" : "");
      if (i % 15 == 0) run = "prune";
      const std::uint64_t tenths = rng.below(200);
      script[std::to_string(tenths * 100 + rng.below(3)) + "ms"] = run;
    }
    Host h(R"({"name": "a", "image": "a", "replicas": 2, "restart": "always", "healthcheck": {"interval": "1s"},
               "stop_grace_period": "1s", "stand_in": {"on_signal": "ignore"}},
              {"name": "b", "image": "b", "restart": "on-failure", "max_restarts": 5,
               "stand_in": {"lifetime": "300ms", "exit_code": 1}},
              {"name": "c", "image": "a", "restart": "unless-stopped", "depends_on": [{"service": "a", "condition": "healthy"}]})",
           {commands(script), "duration=25s", "quiet=1ms", "systems.0.fsync=2ms", "systems.0.config.create_takes=100ms",
            "systems.0.config.registry=hub",
            R"(systems.1.config={"torn": "10%", "images": [{"name": "a", "layers": [{"files": ["f=1"]}]},
                                                           {"name": "b", "layers": [{"files": ["f=1"]}, {"size": 3000000}]}]})",
            R"(network={"loss": "5%", "duplicate": "5%"})",
            R"(faults=[{"at": "4001ms", "every": "7s", "for": "500ms", "crash": "host"},
                       {"at": "6002ms", "every": "7s", "for": "500ms", "kill": "host"}])"});
    launches += h.finish()["b"].launches;
  }
  CHECK(launches > 2000);
}

TEST_CASE("container: wrong settings are refused", "[container]") {
  const auto error = [](const std::string& services) { return load(services, {}).errors.at(0).what; };
  CHECK(error(R"({"name": "a", "depends_on": [{"service": "a"}]})").find("cycle") != std::string::npos);
  CHECK(error(R"({"name": "a", "stand_in": {"statup": "1s"}})").find("/0/stand_in/statup: unknown setting") != std::string::npos);
  CHECK(error(R"({"name": "a", "stop_signal": "STAHP"})").find("expected a signal") != std::string::npos);
  CHECK(error(R"({"name": "a", "replicas": 1001})").find("at most 1000") != std::string::npos);
}

}  // namespace container_test
