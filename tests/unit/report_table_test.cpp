// A table fits its width, and loses nothing.
#include "tools/host/report/table.hpp"

#include <random>
#include <sstream>

#include "tests/unit/catch.hpp"

namespace {

using sim::cli::Table;
using enum sim::cli::TableColumn::Kind;

Table two_services() {
  return {.columns = {{"service"}, {"failed\ncalls", number}, {"why", prose}},
          .rows = {{{"zürich", "7", "the pool of its database is full"}}, {{"productcatalogservice", "1,200", "-"}}}};
}

}  // namespace

TEST_CASE("table: with room, each column is as wide as its widest cell") {
  CHECK(two_services().text(80) ==
        "                       failed\n"
        "service                 calls  why\n"
        "zürich                      7  the pool of its database is full\n"
        "productcatalogservice   1,200  -\n");
}

TEST_CASE("table: prose is broken first, and then a long name gets its own line") {
  CHECK(two_services().text(50) ==
        "                  failed\n"
        "service            calls  why\n"
        "zürich                 7  the pool of its database\n"
        "                          is full\n"
        "productcatalogservice\n"
        "                   1,200  -\n");
}

TEST_CASE("table: columns that do not fit go into a second table with the same keys") {
  const Table table{.columns = {{"app"}, {"rollout"}, {"drain"}, {"lost-zone"}}, .rows = {{{"web", "1", "2", "3"}, "a note"}}};
  CHECK(table.text(20) ==
        "app  rollout  drain\n"
        "web  1        2\n"
        "\n"
        "app  lost-zone\n"
        "web  3\n"
        "     a note\n");
}

TEST_CASE("table: colours take no room") {
  sim::cli::set_color(sim::cli::Color::always);
  const Table table{.columns = {{}, {}}, .rows = {{{sim::cli::red("a"), "x"}}, {{"bb", "y"}}}};
  const std::string shown = sim::cli::visible(table.text(80));
  sim::cli::set_color(sim::cli::Color::never);
  CHECK(shown == "\x1b[1;31ma\x1b[0m   x\nbb  y\n");
}

TEST_CASE("table: a wide character takes two columns") {
  const Table table{.columns = {{}, {}}, .rows = {{{"投票", "x"}}, {{"abc", "y"}}}};
  CHECK(table.text(80) == "投票  x\nabc   y\n");
}

TEST_CASE("table: a random one keeps every word, and no line is too wide") {
  std::mt19937 random(1);
  for (int round = 0; round < 500; ++round) {
    std::vector<std::string> words;
    const auto word = [&](std::size_t most) {
      words.push_back("<" + std::to_string(words.size()) + std::string(random() % most, 'x') + ">");
      return words.back();
    };
    Table table{.columns = {{word(4)}}};
    for (auto more = random() % 9; more > 0; --more)
      table.columns.push_back({word(8), std::array{text, number, prose}[random() % 3]});
    table.rows.resize(1 + random() % 4);
    for (Table::Row& row : table.rows) {
      for (const auto& column : table.columns) {
        std::string cell = word(row.cells.empty() ? 40 : 12);
        for (auto more = column.kind == prose ? random() % 12 : 0; more > 0; --more) cell += " " + word(6);
        row.cells.push_back(cell);
      }
    }
    const std::size_t width = 48 + random() % 100;
    const std::string shown = table.text(width);
    INFO(width << " columns:\n" << shown);
    for (const std::string& it : words) REQUIRE(shown.find(it) != std::string::npos);
    std::istringstream lines(shown);
    for (std::string line; std::getline(lines, line);) REQUIRE(line.size() <= width);
  }
}
