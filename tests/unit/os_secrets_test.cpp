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
  CHECK(has(in_variable("GIT_URL", "https://apricot@git/x.git"), "apricot"));
  CHECK(has(in_variable("PAY_URL", "https://apricot:@pay/v1"), "apricot"));
  CHECK(has(in_variable("NATS_URL", "nats://apricot@nats:4222"), "apricot"));
  CHECK(has(in_variable("API_KEYS", "apricot,bilberry"), "bilberry"));
  CHECK(in_variable("GIT_SHA", "6dc60fee9a1b3c5d7e9f0a2b4c6d8e0f1a3b5c7d").empty());
  CHECK(in_variable("DATABASE", "postgres://reporting:@db/app").empty());
  CHECK(in_variable("ALERTS", "mailto:alerts@example.test").empty());
  CHECK(!has(in_variable("IMAGE", "redis:alpine@sha256:3f786850e387550fdab836ed7e6dc881de23001b"), "alpine"));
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

TEST_CASE("a credential is hidden before the password of a URL", "[secrets]") {
  sim::cli::Secrets secrets;
  secrets.hide("TOKEN", "apricot-1");
  secrets.hide("PW", "plum-2");
  CHECK(secrets.masked("https://apricot-1:x-oauth-basic@git/x.git") == "https://${TOKEN}:***@git/x.git");
  CHECK(secrets.masked("s3://apricot-1:plum-2@store") == "s3://${TOKEN}:${PW}@store");
  CHECK(secrets.starred("s3://apricot-1:plum@store") == "s3://*********:****@store");
}

TEST_CASE("a credential is found as Python prints it", "[secrets]") {
  sim::cli::Secrets secrets;
  secrets.hide("PW", "it's\\\xc3\xa4\"x");
  CHECK(secrets.masked("'it\\'s\\\\\xc3\xa4\"x' b'it\\'s\\\\\\xc3\\xa4\"x'") == "'${PW}' b'${PW}'");
}

TEST_CASE("a command of Redis loses its passwords", "[secrets]") {
  const sim::cli::Secrets secrets;
  const auto command = [](const Words& words) {
    std::string text = "*" + std::to_string(words.size()) + "\r\n";
    for (const std::string& word : words) text += "$" + std::to_string(word.size()) + "\r\n" + word + "\r\n";
    return text;
  };
  CHECK(secrets.starred(command({"HELLO", "2", "AUTH", "me", "plum", "SETNAME"})) ==
        command({"HELLO", "2", "AUTH", "**", "****", "SETNAME"}));
  CHECK(secrets.starred(command({"auth", "plum"}) + command({"GET", "a"})) == command({"auth", "****"}) + command({"GET", "a"}));
  CHECK(secrets.starred(command({"CONFIG", "SET", "masterauth", "plum"})) == command({"CONFIG", "SET", "masterauth", "****"}));
  CHECK(secrets.starred(command({"ACL", "SETUSER", "me", "on", ">plum"})) == command({"ACL", "SETUSER", "me", "on", "*****"}));
  CHECK(secrets.starred("AUTH plum\r\n") == "AUTH ****\r\n");
}
