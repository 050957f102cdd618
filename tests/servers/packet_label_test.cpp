#include "tools/programs/servers/packet_label.hpp"

#include "tests/unit/catch.hpp"

namespace {

using namespace std::string_literals;
using sim::servers::Direction;

/// The label, and the same without the user's data.
std::string labels(const std::string& data, Direction direction = Direction::request) {
  const sim::servers::PacketLabel label = sim::servers::label_of_packet(data, direction);
  return label.text + " | " + label.command;
}

/// A message of PostgreSQL.
std::string message(char type, const std::string& body) { return type + "\0\0\0"s + static_cast<char>(body.size() + 4) + body; }

}  // namespace

TEST_CASE("a packet of HTTP says its request or its status", "[servers]") {
  CHECK(labels("POST /orders?customer=anna HTTP/1.1\r\nHost: shop\r\n\r\n{}") == "POST /orders?customer=anna | POST /orders");
  CHECK(labels("HTTP/1.1 402 Payment Required\r\n\r\n", Direction::reply).starts_with("402 Payment Required | 402"));
}

TEST_CASE("a packet of Redis says its commands", "[servers]") {
  CHECK(labels("*3\r\n$4\r\nSADD\r\n$7\r\nnumbers\r\n$2\r\n50\r\n") == "SADD numbers 50 | SADD");
  CHECK(labels(":1\r\n", Direction::reply).starts_with("(integer) 1 | "));
}

TEST_CASE("a packet of PostgreSQL says its statement or its error", "[servers]") {
  CHECK(labels(message('Q', "insert into t\n  values (1)\0"s)) == "insert into t values (1) | INSERT");
  CHECK(labels(message('E', "SERROR\0C42703\0Mno such column\0\0"s), Direction::reply) ==
        "ERROR 42703: no such column | ERROR 42703");
  CHECK(labels(message('p', "swordfish\0"s)) == "authentication | authentication");
}

TEST_CASE("any other packet says its first line, or its size", "[servers]") {
  CHECK(labels("PUB orders 3\r\ntea\r\n") == "PUB orders 3 | 19 bytes");
  CHECK(labels("\x01\x00\x02\xff"s) == "4 bytes | 4 bytes");
}
