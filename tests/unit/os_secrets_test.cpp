#include "tests/unit/catch.hpp"
#include "tools/host/os/credentials.hpp"
#include "tools/host/os/secrets.hpp"

namespace {

using Words = std::vector<std::string>;
using sim::credentials::in_variable;

bool has(const Words& words, const std::string& word) { return std::ranges::count(words, word) > 0; }

}  // namespace

TEST_CASE("a variable is a credential by its name", "[secrets]") {
  for (const char* name : {"DB_PASSWORD", "PGPASSWORD", "apiKey", "JWT_SECRET", "RABBITMQ_DEFAULT_PASS", "GITHUB_TOKEN"})
    CHECK(has(in_variable(name, "apricot"), "apricot"));
  for (const char* name : {"POSTGRES_DB", "APP_ROLE", "PASSWORD_FILE", "TOKEN_TTL", "ROUTING_KEY", "KEYBOARD", "BYPASS"})
    CHECK(in_variable(name, "orders").empty());
  CHECK(in_variable("ALLOW_EMPTY_PASSWORD", "yes").empty());
}

TEST_CASE("a variable has a credential by its form", "[secrets]") {
  CHECK(has(in_variable("BROKER", "amqp://shop:apricot@broker/orders"), "apricot"));
  CHECK(has(in_variable("DSN", "root:apricot@tcp(db:3306)/app"), "apricot"));
  CHECK(has(in_variable("CONNECTION", "Server=db;Password=apricot"), "apricot"));
  CHECK(has(in_variable("STRIPE", "sk_live_4eC39HqLyjWDarjtT1zdp7dc"), "sk_live_4eC39HqLyjWDarjtT1zdp7dc"));
  CHECK(in_variable("API", "http://api:8080/users/@me").empty());
}

TEST_CASE("a text loses its credentials, and keeps its words", "[secrets]") {
  sim::cli::Secrets secrets;
  secrets.hide("PW", "a b/c9");
  secrets.hide("WORD", "order");
  CHECK(secrets.masked("a b/c9, a%20b%2Fc9") == "${PW}, ${PW}");
  CHECK(secrets.masked("order in test_orders") == "${WORD} in test_orders");
  CHECK(secrets.masked("postgres://me:apricot@db/x?password=plum&ssl=on") == "postgres://me:***@db/x?password=***&ssl=on");
  CHECK(secrets.masked("invalid password: try again") == "invalid password: try again");
  CHECK(secrets.starred("Authorization: Bearer x\r\nHost: a") == "Authorization: ********\r\nHost: a");
}
