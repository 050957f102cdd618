// The parsers of recorded histories: the results of reading, and the places of errors in a text.
#include <string>

#include "catch.hpp"
#include "pieces.hpp"
#include "sim/consistency/question.hpp"
#include "sim/consistency/recorded.hpp"
#include "sim/history/formats/formats.hpp"
#include "sim/history/formats/reader.hpp"

using namespace sim::check;
using sim::Value;

namespace {

std::string refused(Format format, std::string_view text) {
  const auto history = parse(format, text);
  if (history.ok()) return "accepted";
  return history.error().where + ": " + history.error().what;
}

std::string value_of(formats::Syntax syntax, std::string_view text) {
  formats::Reader reader(text, syntax);
  const auto value = reader.read();
  if (!value.ok()) return value.error().where + ": " + value.error().what;
  return reader.at_end() ? value->to_json() : value->to_json() + " and more";
}
std::string json(std::string_view text) { return value_of(formats::Syntax::json, text); }
std::string edn(std::string_view text) { return value_of(formats::Syntax::edn, text); }

bool begins(const std::string& text, std::string_view with) { return text.starts_with(with); }

}  // namespace

TEST_CASE("JSON is read strictly", "[check]") {
  CHECK(json(R"( {"a": [1, -2, 3.5, true, null, "x\u00e9\n\ud83d\ude00"], "b": {}} )") ==
        "{\"a\":[1,-2,3.5,true,null,\"xé\\n😀\"],\"b\":{}}");
  CHECK(json("[5.0,-2e3,9007199254740993.0,0.5]") == "[5,-2000,9007199254740992,0.5]");
  CHECK(json("9223372036854775807") == "9223372036854775807");
  // Ids and hashes may need all 64 bits, or more.
  CHECK(json("[9223372036854775808,-9223372036854775809,1e999]") == R"(["9223372036854775808","-9223372036854775809","1e999"])");
  CHECK(edn("+18446744073709551615N") == R"("18446744073709551615")");
  for (const char* bad : {"",
                          "[",
                          "[1",
                          "[1,",
                          "[1,]",
                          "[,1]",
                          "[1 2]",
                          "{",
                          "{\"a\"",
                          "{\"a\":",
                          "{\"a\":1,}",
                          "{1:2}",
                          "\"abc",
                          "\"\\q\"",
                          "\"\\u12\"",
                          "\"\\ud800\"",
                          "\"\\udc00x\"",
                          "01",
                          "+1",
                          "1.",
                          ".5",
                          "1e",
                          "-",
                          "nul",
                          "truex",
                          "nil",
                          ":a",
                          "(1)",
                          "\"a\nb\"",
                          "{\"a\":1,\"a\":2}",
                          "1x",
                          "}"}) {
    INFO(bad);
    CHECK(begins(json(bad), "line "));
  }
}

TEST_CASE("EDN is read with its keywords, comments, sets and tags", "[check]") {
  CHECK(edn("{:a [1 2N, :b/c nil] ; words\n \"s\" #{x} :t #inst \"2020\" #_ {:gone 1} :l (\\c +4)}") ==
        "{\"a\":[1,2,\"b/c\",null],\"s\":[\"x\"],\"t\":\"2020\",\"l\":[\"c\",4]}");
  CHECK(edn("#_ 1 2") == "2");
  for (const char* bad : {"", "{:a}", "{:a 1 :b}", "[1", "(1]", "#", "#_", "\"", "{:a 1 :a 2}", ":", "99a", "]"}) {
    INFO(bad);
    CHECK(begins(edn(bad), "line "));
  }
}

TEST_CASE("nesting has an end", "[check]") {
  for (const std::string open : {"[", "{\"a\":", "(", "{:a ", "#_ ", "#t ", "#{", "[#_ "}) {
    std::string bomb;
    for (int i = 0; i < 200'000; ++i) bomb += open;
    INFO(open);
    CHECK(begins(json(bomb), "line 1, column"));
    CHECK(begins(edn(bomb), "line 1, column"));
    for (const Format format : all_formats()) CHECK_FALSE(parse(format, bomb).ok());
    (void)recognize(bomb);
  }
}

TEST_CASE("a repeated member is found in a map of any size", "[check]") {
  std::string big = "{";
  for (int i = 0; i < 100'000; ++i) big += "\"k" + std::to_string(i) + "\":1,";
  CHECK(json(big + "\"k7\":1}").find("stands twice") != std::string::npos);
  CHECK(json(big + "\"k\":1}").size() > 100'000);
}

TEST_CASE("places count lines and columns from 1", "[check]") {
  CHECK(edn("[1\n  }]") == "line 2, column 3: \"}\" stands where a value should");
  CHECK(formats::place("ab\ncd", 4) == "line 2, column 2");
  CHECK(formats::place("", 0) == "line 1, column 1");
}

TEST_CASE("an etcd log is read as Porcupine reads it", "[check]") {
  const auto history = parse(Format::etcd,
                             "INFO  jepsen.util - 0\t:invoke\t:read\tnil\n"
                             "INFO  jepsen.util - 1 :invoke :cas   [2 4]\r\n"
                             "INFO  jepsen.util - 2 :invoke :write 3\n"
                             "INFO  jepsen.util - 3 :invoke :read  nil\n"
                             "INFO  jepsen.util - 0 :ok :read 2\n"
                             "INFO  jepsen.util - 1 :fail :cas [2 4]\n"
                             "INFO  jepsen.util - 3 :fail :read :timed-out\n"
                             "INFO  jepsen.util - 2 :info :write :timed-out");
  REQUIRE(history.ok());
  REQUIRE(history->operations.size() == 4);
  CHECK(history->initial.is_nil());
  CHECK(history->operations[0].output == Value(std::int64_t{2}));
  CHECK(history->operations[1].outcome == Outcome::ok);  // it saw that the register was not 2
  CHECK(history->operations[1].output == Value(false));
  CHECK(history->operations[2].outcome == Outcome::info);
  CHECK(history->operations[3].outcome == Outcome::fail);
  CHECK(history->operations[1].call_line == 2);
  CHECK(history->operations[1].return_line == 6);
  CHECK(parse(Format::etcd, "")->operations.empty());
  CHECK(parse(Format::etcd, " \n\n")->operations.empty());
}

TEST_CASE("a bad etcd log is refused at its place", "[check]") {
  const std::string p = "INFO  jepsen.util - ";
  CHECK(refused(Format::etcd, "INFO jepsen.core - 0 :invoke :read nil") == "line 1, column 6: \"jepsen.util\" should stand here");
  CHECK(refused(Format::etcd, p + "x :invoke :read nil") == "line 1, column 21: an integer that fits 64 bits should stand here");
  CHECK(begins(refused(Format::etcd, p + "99999999999999999999 :invoke :read nil"), "line 1, column 21"));
  CHECK(begins(refused(Format::etcd, p + "0 :invokes :read nil"), "line 1, column 23"));
  CHECK(begins(refused(Format::etcd, p + "0 :invoke :reads nil"), "line 1, column 31"));
  CHECK(begins(refused(Format::etcd, p + "0 :invoke :write nil"), "line 1, column 38: a write needs a number"));
  for (const char* bad : {"0", "0 :invoke", "0 :invoke :read", "0 :invoke :cas [1", "0 :invoke :cas [1 2", "0 :invoke :cas [1 2] 3",
                          "0 :invoke :cas 1", "0 :invoke :write [1 2]", "0 :ok :read 1", "0 :invoke :read 1 2", "- - -"}) {
    INFO(bad);
    CHECK(begins(refused(Format::etcd, p + bad), "line 1"));
  }
  CHECK(refused(Format::etcd, p + "0 :invoke :read nil\n" + p + "0 :invoke :read nil") ==
        "line 2, column 1: process 0 invokes read while its read of line 1 is still open");
  CHECK(refused(Format::etcd, p + "0 :invoke :read nil\n" + p + "0 :ok :write 1") ==
        "line 2, column 1: process 0 completes write while its open operation is read");
  CHECK(begins(refused(Format::etcd, p + "0 :invoke :write 1\n" + p + "0 :ok :write 2"), "line 2, column 1: the write completes"));
}

// Knossos' model.clj: (cas-register) holds nil; (cas-register 0), as in its tests, holds 0. elle-cli uses the first.
TEST_CASE("registers of Knossos' histories are nil at first where a cas from nil says so", "[check]") {
  const auto initial = [](std::string_view maps) {
    const auto history = parse(Format::edn, maps);
    REQUIRE(history.ok());
    return history->initial;
  };
  const Value zero(std::int64_t{0});
  const std::string from_nil =
      "{:process 0, :type :invoke, :f :cas, :value [nil 7]}\n"
      "{:process 0, :type :ok, :f :cas, :value [nil 7]}\n";
  const std::string zero_read = "{:process 1, :type :invoke, :f :read}{:process 1, :type :ok, :f :read, :value 0}";
  const std::string zero_written = "{:process 1, :type :invoke, :f :write, :value 0}{:process 1, :type :ok, :f :write}";
  CHECK(initial(from_nil).is_nil());
  CHECK(initial("{:process 0, :type :invoke, :f :cas, :value [nil 7]}").is_nil());  // it may have happened
  CHECK(initial(from_nil + zero_written + zero_read).is_nil());
  CHECK(initial(zero_read + from_nil) == zero);
  CHECK(initial("{:process 0, :type :invoke, :f :cas, :value [nil 7]}{:process 0, :type :fail, :f :cas}") == zero);
  CHECK(initial("{:process 0, :type :invoke, :f :cas, :value [0 7]}{:process 0, :type :ok, :f :cas}") == zero);
  CHECK(initial(zero_written) == zero);

  const std::string again =
      "{:process 1, :type :invoke, :f :cas, :value [nil 8]}\n"
      "{:process 1, :type :ok, :f :cas, :value [nil 8]}\n";
  const auto verdict = [](const std::string& maps) {
    const auto history = parse(Format::edn, maps);
    REQUIRE(history.ok());
    const auto judged = judge_linearizable(ModelName::cas_register, *history);
    REQUIRE(judged.ok());
    return judged->verdict;
  };
  CHECK(verdict(from_nil) == Verdict::valid);
  CHECK(verdict(from_nil + again) == Verdict::invalid);
}

TEST_CASE("Knossos' histories: in a vector, in a list, or one after another", "[check]") {
  const std::string ops =
      "{:process 0, :type :invoke, :f :write, :value 3, :time 5} ; a comment\n"
      "{:process :nemesis, :type :info, :f :start, :value nil}\n"
      "{:process 0, :type :fail, :f :write, :value 3, :error [:unavailable nil]}\n"
      "{:process 1, :type :invoke, :f :read}\n"
      "{:process 1, :type :ok, :f :read, :value nil}\n";
  for (const std::string& text : {ops, "[" + ops + "]", "(" + ops + ")\n"}) {
    const auto history = parse(Format::edn, text);
    REQUIRE(history.ok());
    REQUIRE(history->operations.size() == 2);
    CHECK(history->nil_reads_match_any);
    CHECK(history->initial == Value(std::int64_t{0}));
    CHECK(history->operations[0].outcome == Outcome::fail);
    CHECK(history->operations[0].call_time == sim::Time{5});
    CHECK(history->operations[1].call_line == 4);
  }
  CHECK(refused(Format::edn, "[" + ops).find("the text ends where") != std::string::npos);
  CHECK(refused(Format::edn, "[" + ops + "] 3").find("after the end") != std::string::npos);
  CHECK(refused(Format::edn, "[3]") == "line 1, column 2: an operation should be a map with :process, :type and :f");
  CHECK(refused(Format::edn, "[{:process 0 :type :invoke}]") ==
        "line 1, column 2: the invocation has no :f, the name of a function");
  CHECK(refused(Format::edn, "\n {:process 1 :f :read}") == "line 2, column 2: the event has no :type: invoke, ok, fail or info");
  CHECK(begins(refused(Format::edn, "{:process 0 :type :invoke :f :read} {:process 1 :type :ok :f :read}"),
               "line 1, column 37: process 1 completes"));
  CHECK(begins(refused(Format::edn, "{:process 1 :type :done :f :read}"), "line 1, column 1: the :type \"done\""));
}

TEST_CASE("what Jepsen's newer tests and elle-cli write: tagged operations, arrays of JSON, no process, no function", "[check]") {
  const auto tagged = parse(Format::edn, "#jepsen.history.Op{:index 0, :process 3, :type :invoke, :f :txn, :value [[:r 1 nil]]}\n");
  REQUIRE(tagged.ok());
  CHECK(tagged->operations[0].process == 3);

  const std::string json_array =
      "[{\"type\":\"invoke\",\"value\":[[\"append\",\"x\",2]]},\n {\"type\":\"invoke\",\"f\":\"read\"},\n"
      " {\"type\":\"ok\",\"f\":\"read\",\"value\":1},{\"type\":\"ok\",\"value\":[[\"append\",\"x\",2]]}]";
  CHECK(recognize(json_array).value() == Format::json);
  const auto history = parse(Format::json, json_array);
  REQUIRE(history.ok());
  REQUIRE(history->operations.size() == 2);
  CHECK(history->operations[0].f == "txn");
  CHECK(history->operations[0].returned == 3);
  CHECK(history->operations[1].process != history->operations[0].process);
  CHECK(history->operations[1].outcome == Outcome::ok);
  CHECK(refused(Format::json, "[{\"type\":\"invoke\",\"f\":\"write\"},{\"type\":\"ok\",\"f\":\"read\"}]") ==
        "line 1, column 32: this completes an operation that was never invoked");
  CHECK(refused(Format::json, "[{\"type\":\"invoke\",\"f\":\"read\"} {}]") ==
        "line 1, column 31: a comma or \"]\" should stand between two operations");
}

TEST_CASE("operations that name no process have one each, also one after another", "[check]") {
  const auto history = parse(Format::edn,
                             "{:type :invoke :f :write :value 1} {:type :ok :f :write :value 1}\n"
                             "{:type :invoke :f :read} {:type :ok :f :read :value 0}\n"
                             "{:type :invoke :process 7 :f :read} {:type :ok :process 7 :f :read :value 1}\n");
  REQUIRE(history.ok());
  REQUIRE(history->operations.size() == 3);
  CHECK(history->operations[0].process != history->operations[1].process);
  CHECK(history->operations[2].process == 7);
  const auto verdict = [&](Consistency consistency) {
    return judge({.model = ModelName::reg, .consistency = consistency}, *history)->verdict;
  };
  CHECK(verdict(Consistency::read_your_writes) == Verdict::valid);
  CHECK(verdict(Consistency::sequential) == Verdict::valid);
  const auto stale = judge({.model = ModelName::reg}, *history);
  CHECK(stale->verdict == Verdict::invalid);
  CHECK(stale->explanation == "the read returned 0 on line 2, though the write of 1 had completed on line 1");
}

// Elle's README has such an example.
TEST_CASE("a history may consist of completions alone: when its operations began is then not known", "[check]") {
  const std::string lines =
      "{:process 0 :type :ok :value [[:append :x 1]]}\n"
      "{:process 1 :type :ok :value [[:r :x []]]}\n"
      "{:process 0 :type :ok :value [[:r :x [1]]]}\n";
  formats::Window window(lines);
  const auto recorded = read_recorded(Format::edn, window);
  REQUIRE(recorded.ok());
  CHECK(size(*recorded) == 3);
  const auto judged = judge({.model = guess_model(*recorded)}, *recorded);
  REQUIRE(judged.ok());
  CHECK(judged->verdict == Verdict::valid);
  CHECK(judged->notes == std::vector<std::string>{"the history has no real time: judged by the order of its sessions"});

  // The read by process 1 may have begun before the first write, but not that of process 0.
  const std::string write = "{:process 0 :type :ok :f :write :value 1}\n";
  const auto late =
      parse(Format::edn, write + "{:process :nemesis :type :info :f :start}\n{:process 1 :type :ok :f :read :value 0}\n");
  REQUIRE(late.ok());
  CHECK(late->operations[1].invoked < late->operations[0].returned);
  REQUIRE(late->faults.size() == 1);
  CHECK(late->faults[0].position == late->operations[1].returned);
  CHECK(judge({.model = ModelName::reg}, *late)->verdict == Verdict::valid);
  const auto own = parse(Format::edn, write + "{:process 0 :type :ok :f :read :value 0}\n");
  REQUIRE(own.ok());
  CHECK(judge({.model = ModelName::reg}, *own)->verdict == Verdict::invalid);
  CHECK(refused(Format::edn, write + "{:process 1 :type :invoke :f :read}") ==
        "line 2, column 1: this is an invocation, though the history began with completions that have none");
}

TEST_CASE("a byte-order mark is no part of any text", "[check]") {
  const std::string mark = "\xEF\xBB\xBF";
  const std::vector<std::pair<Format, std::string>> texts{
      {Format::etcd, "INFO  jepsen.util - 0 :invoke :read nil\n"},
      {Format::kv, "{:process 9, :type :invoke, :f :get, :key \"0\"}"},
      {Format::edn, "[{:process 9, :type :invoke, :f :read}]"},
      {Format::json, "[{\"process\":9,\"type\":\"invoke\",\"f\":\"read\"}]"},
      {Format::jsonl, "{\"process\":9,\"type\":\"invoke\",\"f\":\"read\"}\n"},
      {Format::fastlin, "# queue\nenq 5 1 2\n"},
      {Format::awdit, "w 1 2\n"},
      {Format::plume, "w(1,2,0,0)\n"},
      {Format::txt, "0\t:invoke\t:read\tnil\n"},
      {Format::porcupine, R"([{"Input":{"Op":0,"Key":"x"},"Call":1,"Return":2}])"}};
  REQUIRE(texts.size() == all_formats().size());
  for (const auto& [format, text] : texts) {
    INFO(to_text(format));
    CHECK(recognize(mark + text).value() == format);
    const auto history = parse(format, mark + text);
    REQUIRE(history.ok());
    CHECK(history->operations.size() == 1);
    const std::string marked = mark + text;
    Pieces pieces(marked, 1);
    formats::Window window(pieces);
    CHECK(recognize(window).value() == format);
    CHECK(read_recorded(format, window).ok());
  }
  CHECK(recognize("\x1F\x8B\x08").error().what == "this is compressed by gzip; decompress it first");
  CHECK(recognize("(\xB5/\xFD").error().what == "this is compressed by zstd; decompress it first");
  CHECK(recognize("\xFF\xFE{").error().what == "this text is in UTF-16; save it as UTF-8");
}

TEST_CASE("clients are whole numbers, also in quotes, or names that have operations", "[check]") {
  const auto quoted = parse(Format::jsonl, R"({"process":"3","type":"invoke","f":"read"})");
  REQUIRE(quoted.ok());
  REQUIRE(quoted->operations.size() == 1);
  CHECK(quoted->operations[0].process == 3);
  CHECK(parse(Format::jsonl, R"({"process":"client-3","type":"invoke","f":"read"})")->operations.size() == 1);
  CHECK(parse(Format::jsonl, R"({"process":"monitor","type":"info","f":"restart"})")->faults.size() == 1);
  CHECK(parse(Format::jsonl, R"({"process":"nemesis","type":"invoke","f":"kill"})")->faults.size() == 1);
}

TEST_CASE("maps are the same in any order of their members", "[check]") {
  const auto history = parse(Format::jsonl,
                             "{\"process\":0,\"type\":\"invoke\",\"f\":\"write\",\"value\":{\"b\":1,\"a\":2}}\n"
                             "{\"process\":0,\"type\":\"ok\"}\n"
                             "{\"process\":0,\"type\":\"invoke\",\"f\":\"read\"}\n"
                             "{\"process\":0,\"type\":\"ok\",\"value\":{\"a\":2,\"b\":1}}\n");
  REQUIRE(history.ok());
  CHECK(history->operations[0].input == history->operations[1].output);
  CHECK(guess_model(*history) == ModelName::reg);
  CHECK(judge({.model = ModelName::reg}, *history)->verdict == Verdict::valid);
}

// jepsen.independent: the value of every operation is a tuple of a key and the real value.
TEST_CASE("registers whose keys stand in the values are registers of their own", "[check]") {
  const std::string writes =
      "{:process 0 :type :invoke :f :write :value [1 5]} {:process 0 :type :ok :f :write :value [1 5]}\n"
      "{:process 0 :type :invoke :f :cas :value [2 [0 7]]} {:process 0 :type :ok :f :cas :value [2 [0 7]]}\n";
  const auto read = [&](const std::string& key, const std::string& value) {
    return parse(Format::edn, writes + "{:process 0 :type :invoke :f :read :value [" + key +
                                  " nil]} {:process 0 :type :ok :f :read :value [" + key + " " + value + "]}\n");
  };
  const auto right = read("1", "5");
  REQUIRE(right.ok());
  CHECK(right->operations[1].key == "2");
  CHECK(right->operations[2].output == Value(std::int64_t{5}));
  CHECK(judge({.model = guess_model(*right)}, *right)->verdict == Verdict::valid);
  CHECK(judge({.model = ModelName::cas_register}, *read("2", "5"))->verdict == Verdict::invalid);
  // The cas shows its key too. Writes alone may as well be of pairs.
  CHECK(parse(Format::edn, writes)->operations[1].key == "2");
  CHECK_FALSE(parse(Format::edn, writes.substr(0, writes.find('\n')))->operations[0].key.has_value());
}

TEST_CASE("queues, locks and counters whose keys stand in the values are objects of their own", "[check]") {
  const auto both = [](const std::string& f, const std::string& in, const std::string& out) {
    return "{:process 0 :type :invoke :f :" + f + " :value " + in + "} {:process 0 :type :ok :f :" + f + " :value " + out + "}\n";
  };
  const auto verdict = [](const std::string& text) {
    const auto history = parse(Format::edn, text);
    REQUIRE(history.ok());
    return judge({.model = guess_model(*history)}, *history)->verdict;
  };
  const std::string queues = both("enqueue", "[1 10]", "[1 10]") + both("enqueue", "[2 20]", "[2 20]");
  CHECK(verdict(queues + both("dequeue", "[2 nil]", "[2 20]")) == Verdict::valid);
  CHECK(verdict(queues + both("dequeue", "[2 nil]", "[2 10]")) == Verdict::invalid);
  CHECK(verdict(both("acquire", "[1 nil]", "[1 nil]") + both("acquire", "[2 nil]", "[2 nil]")) == Verdict::valid);
  CHECK(verdict(both("acquire", "[1 nil]", "[1 nil]") + both("acquire", "[1 nil]", "[1 nil]")) == Verdict::invalid);
  CHECK(verdict(both("add", "[1 5]", "[1 5]") + both("read", "[2 nil]", "[2 0]")) == Verdict::valid);
  CHECK(verdict(both("add", "[1 5]", "[1 5]") + both("read", "[1 nil]", "[1 0]")) == Verdict::invalid);
  // A queue of pairs: a dequeue has no input.
  const std::string pairs = both("enqueue", "[1 10]", "[1 10]") + both("enqueue", "[2 20]", "[2 20]");
  CHECK(verdict(pairs + both("dequeue", "nil", "[2 20]")) == Verdict::invalid);
}

// Clojure's reference, "The Reader", section "Map namespace syntax".
TEST_CASE("a namespaced map gives its namespace to the keywords and symbols among its keys", "[check]") {
  const std::pair<const char*, const char*> same[] = {
      {"#:a{:b 1}", "{:a/b 1}"},
      {"#:a.b ,\n {:c 1, d 2, + 3, -x 4, / 5}", "{:a.b/c 1, a.b/d 2, a.b/+ 3, a.b/-x 4, a.b// 5}"},
      {"#:a{:n/b 1, n/c 2, :_/d 3, _/e 4, :_ 5}", "{:n/b 1, n/c 2, :d 3, e 4, :a/_ 5}"},
      {R"(#:a{"b" 1, -2 2, 1/2 3, nil 4, true 5, \c 6, [:d] 7, #t :e 8})",
       R"({"b" 1, -2 2, 1/2 3, nil 4, true 5, \c 6, [:d] 7, :e 8})"},
      {"#:a{:b :c, :d {:e 1}, {:f 1} #:g{:h 1}}", "{:a/b :c, :a/d {:e 1}, {:f 1} {:g/h 1}}"},
      {"#:a{#_ :x :b #_ :y 1}", "{:a/b 1}"},
      {"#:a{}", "{}"}};
  for (const formats::Spelling spelling : {formats::Spelling::plain, formats::Spelling::exact}) {
    const auto operand = [&](std::string_view text) {
      formats::Reader reader(text, formats::Syntax::edn);
      reader.spell(spelling);
      const auto value = reader.read_operand();
      REQUIRE(value.ok());
      return value->to_json();
    };
    for (const auto& [brief, full] : same) CHECK(operand(brief) == operand(full));
    CHECK(operand("#:a{:b 1}") != operand("{:b 1}"));
    CHECK(operand("#:a{:b 1}") != operand("#:c{:b 1}"));
  }
  for (const char* bad : {"#::{:b 1}", "#::a{:b 1}", "#:{:b 1}", "#: a{:b 1}", "#:a/b{:c 1}", "#:1{:b 1}", "#:nil{:b 1}", "#:a[1]",
                          "#:a", "#:a{:b}", "#:a{:b 1, :a/b 2}"})
    CHECK(begins(edn(bad), "line 1, column"));
}

// Jepsen notes exceptions and other objects in :error and :exception, as Clojure prints them.
TEST_CASE("values that only Clojure prints are read", "[check]") {
  const auto written = [](const std::string& value) {
    const auto history = parse(Format::edn, "{:process 0 :type :invoke :f :write :value " + value + " :error 1}");
    return history.ok() ? history->operations.at(0).input : Value("refused");
  };
  CHECK(written(R"(#object[a.B 0x3d24753a "a.B@3d"])") == Value(Value::List{Value("a.B"), Value("0x3d24753a"), Value("a.B@3d")}));
  CHECK(written("1/2") == Value("1/2"));
  CHECK(written("##Inf") == Value("Inf"));
  CHECK(written("#'user/f") == Value("user/f"));
  CHECK(written("[\\( \\\" \\a]") == Value(Value::List{Value("("), Value("\""), Value("a")}));
  CHECK(written(R"([#"a\d\"]" 1])") == Value(Value::List{Value(R"(a\d\"])"), Value(std::int64_t{1})}));
  for (const char* wrong : {"#\"a", "#\"a\\", "0x", "0xg", "1/", "1/2/3", "1x"}) CHECK(written(wrong) == Value("refused"));
}

TEST_CASE("faults that a history notes are kept beside the operations, and written again", "[check]") {
  const auto history = parse(Format::edn,
                             "{:process 0 :type :invoke :f :read}\n"
                             "{:process :nemesis :type :info :f :start-partition :value \"n1 | n2\" :time 7}\n"
                             "{:process 0 :type :ok :f :read :value 3}\n");
  REQUIRE(history.ok());
  REQUIRE(history->faults.size() == 1);
  CHECK(history->faults[0].f == "start-partition");
  CHECK(history->faults[0].position == 1);
  CHECK(history->faults[0].line == 2);
  const auto again = parse(Format::jsonl, to_jsonl(*history));
  REQUIRE(again.ok());
  REQUIRE(again->faults.size() == 1);
  CHECK(again->faults[0].position == 1);
  CHECK(again->faults[0].value == Value("n1 | n2"));
  CHECK(again->faults[0].time == sim::Time{7});
}

TEST_CASE("a text that comes in pieces is read as the whole, and refused at the same place", "[check]") {
  std::string edn_vector = "[";
  std::string edn_rows;
  std::string lines;
  std::string etcd;
  for (int i = 0; i < 50; ++i) {
    const std::string n = std::to_string(i);
    const std::string both = "{:process " + n + ", :type :invoke, :f :write, :value \"" + n + "é\"} ; " + n + "\n {:process " + n +
                             " :type :ok :f :write :value \"" + n + "é\"}  ";
    edn_vector += both;
    edn_rows += both + "\n";
    lines += "{\"process\":" + n + ",\"type\":\"invoke\",\"f\":\"write\",\"value\":-1" + n + "}\n\n";
    etcd += "INFO  jepsen.util - " + n + " :invoke :cas [1 2]\nINFO  jepsen.util - " + n + " :fail :cas [1 2]\n";
  }
  const std::vector<std::pair<Format, std::string>> texts{
      {Format::edn, edn_vector + "]"},
      {Format::edn, edn_rows},
      {Format::edn, edn_vector},
      {Format::edn, edn_vector + ")"},
      {Format::edn, edn_rows + "7"},
      {Format::edn, edn_rows + "{:a " + std::string(90, '8') + "E" + std::string(40, '8') + "}"},
      {Format::jsonl, lines},
      {Format::jsonl, lines + "["},
      {Format::etcd, etcd},
      {Format::etcd, etcd + " x"}};
  for (const auto& [format, text] : texts) {
    const auto whole = parse(format, text);
    for (const std::size_t piece : {std::size_t{1}, std::size_t{7}, std::size_t{1000}}) {
      Pieces pieces(text, piece);
      formats::Window window(pieces);
      const auto read = read_recorded(format, window, ModelName::reg);
      REQUIRE(read.ok() == whole.ok());
      if (read.ok()) CHECK(to_history(*read) == *whole);
      if (!read.ok()) CHECK(read.error() == whole.error());
    }
  }
}

TEST_CASE("key-value histories", "[check]") {
  const auto history = parse(Format::kv,
                             "{:process 9, :type :invoke, :f :get, :key \"0\", :value nil}\n"
                             "{:process 9, :type :ok, :f :get, :key \"0\", :value \"\"}\n");
  REQUIRE(history.ok());
  CHECK(history->operations[0].key == "0");
  CHECK(history->initial == Value(""));
  CHECK(refused(Format::kv, "{:process 9, :type :invoke, :f :get}") == "line 1, column 1: the operation has no :key");
}

TEST_CASE("our own lines are read and written", "[check]") {
  const std::string text =
      "{\"faultline\":{\"history\":1,\"initial\":0,\"nil_reads\":\"any\",\"seed\":7}}\n"
      "{\"process\":0,\"type\":\"invoke\",\"f\":\"cas\",\"key\":\"k\",\"value\":[1,2],\"time\":\"1.25s\",\"node\":3}\n"
      "\n"
      "{\"process\":1,\"type\":\"invoke\",\"f\":\"read\",\"key\":5,\"time\":1500000000}\n"
      "{\"process\":0,\"type\":\"ok\",\"value\":false}\n"
      "{\"process\":0,\"type\":\"invoke\",\"f\":\"write\",\"value\":\"a\\\"b\"}\n"
      "{\"process\":0,\"type\":\"info\"}\n"
      "{\"process\":0,\"type\":\"invoke\",\"f\":\"write\",\"value\":null}\n";
  const auto history = parse(Format::jsonl, text);
  REQUIRE(history.ok());
  REQUIRE(history->operations.size() == 4);
  CHECK(history->initial == Value(std::int64_t{0}));
  CHECK(history->nil_reads_match_any);
  CHECK(history->operations[0].call_time == sim::Time{1'250'000'000});
  CHECK(history->operations[1].key == "5");
  CHECK(history->operations[1].returned == Operation::kNever);
  CHECK(history->operations[2].outcome == Outcome::info);

  const std::string written = to_jsonl(*history);
  const auto again = parse(Format::jsonl, written);
  REQUIRE(again.ok());
  CHECK(to_jsonl(*again) == written);
  REQUIRE(again->operations.size() == history->operations.size());
  for (std::size_t i = 0; i < again->operations.size(); ++i) {
    Operation expected = history->operations[i];
    expected.call_line = again->operations[i].call_line;
    expected.return_line = again->operations[i].return_line;
    CHECK(again->operations[i] == expected);
  }
}

TEST_CASE("our own lines may also stand in an array, and with a point in each number", "[check]") {
  const std::string header = R"({"faultline":{"history":1,"initial":7,"nil_reads":"any","clients":{"0":"Ann"}}})";
  const std::string invoke = R"({"process":0,"type":"invoke","f":"write","key":"k","value":2})";
  const std::string ok = R"({"process":0,"type":"ok"})";
  const auto lines = parse(Format::jsonl, header + "\n" + invoke + "\n" + ok + "\n");
  const auto array = parse(Format::json, "[" + header + ",\n" + invoke + ",\n" + ok + "]");
  const auto points = parse(Format::jsonl, header + "\n" + R"({"process":0.0,"type":"invoke","f":"write","key":"k","value":2e0})" +
                                               "\n" + R"({"process":0.0,"type":"ok"})" + "\n");
  REQUIRE(lines.ok());
  REQUIRE(array.ok());
  REQUIRE(points.ok());
  CHECK(array->names(0) == "Ann");
  CHECK(to_jsonl(*array) == to_jsonl(*lines));
  CHECK(to_jsonl(*points) == to_jsonl(*lines));
}

TEST_CASE("a history names its processes, and judges say these names", "[check]") {
  const std::string operations =
      "{\"process\":5000,\"type\":\"invoke\",\"f\":\"write\",\"value\":\"process 6000\"}\n"
      "{\"process\":5000,\"type\":\"ok\",\"f\":\"write\",\"value\":null}\n"
      "{\"process\":6000,\"type\":\"invoke\",\"f\":\"read\",\"value\":null}\n"
      "{\"process\":6000,\"type\":\"ok\",\"f\":\"read\",\"value\":null}\n";
  const std::string text =
      R"({"faultline":{"history":1,"format":1,"initial":null,"nil_reads":"nil","clients":{"5000":"c1","6000":"c\"2"}}})"
      "\n" +
      operations;
  const auto history = parse(Format::jsonl, text);
  REQUIRE(history.ok());
  CHECK(history->names(5000) == "c1");
  CHECK(history->names(7) == "process 7");
  CHECK(to_jsonl(*history) == text);
  const auto judged = sim::check::judge({.model = sim::check::ModelName::reg}, *history);
  REQUIRE(judged.ok());
  CHECK(judged->explanation.find("the read by c\"2 returned nil") == 0);
  CHECK(judged->explanation.find(" by c1 had completed") != std::string::npos);

  for (const char* wrong : {"[]", R"({"c1":5000})", R"({"5000":1})", R"({"5000x":"c1"})"}) {
    const auto refused = parse(Format::jsonl, R"({"faultline":{"history":1,"clients":)" + std::string(wrong) + "}}\n" + operations);
    INFO(wrong);
    REQUIRE(!refused.ok());
    CHECK(refused.error().what.find("names by the processes") != std::string::npos);
  }
}

TEST_CASE("bad lines of our own are refused at their place", "[check]") {
  const std::string ok = R"({"process":0,"type":"invoke","f":"read"})";
  CHECK(refused(Format::jsonl, ok + "\n{\"process\":0,\"type\":\"ok\",\"value\":[1,}") ==
        "line 2, column 37: \"}\" stands where a value should");
  CHECK(begins(refused(Format::jsonl, ok + " 1"), "line 1, column 42: something stands after"));
  CHECK(begins(refused(Format::jsonl, "[1]"), "line 1, column 1: a line should hold a JSON object"));
  CHECK(begins(refused(Format::jsonl, R"({"type":"invoke","f":"read"})"), "line 1, column 1: the event has no \"process\""));
  CHECK(
      begins(refused(Format::jsonl, R"({"process":1.5,"type":"invoke","f":"read"})"), "line 1, column 1: a \"process\" should be"));
  CHECK(begins(refused(Format::jsonl, R"({"process":1,"f":"read"})"), "line 1, column 1: the event has no \"type\""));
  CHECK(begins(refused(Format::jsonl, R"({"process":1,"type":"invoke"})"), "line 1, column 1: the invocation has no \"f\""));
  CHECK(begins(refused(Format::jsonl, R"({"process":1,"type":"invoke","f":""})"), "line 1, column 1: the invocation has no \"f\""));
  CHECK(begins(refused(Format::jsonl, R"(  {"process":1,"type":"begin","f":"read"})"), "line 1, column 3: the \"type\" \"begin\""));
  CHECK(begins(refused(Format::jsonl, R"({"process":1,"type":"invoke","f":"read","key":[1]})"), "line 1, column 1: a \"key\""));
  CHECK(begins(refused(Format::jsonl, R"({"process":1,"type":"ok"})"),
               "line 1, column 1: process 1 completes an operation that it never"));
  CHECK(begins(refused(Format::jsonl, R"({"faultline":{"nil_reads":3}})"), "line 1, column 1: the header's"));
}

TEST_CASE("every truncation of a good text is read or refused, never more", "[check]") {
  const std::string edn_text =
      "[{:process 0, :type :invoke, :f :cas, :value [1 2]} ; c\n {:process 0 :type :ok :f :cas :value \"\\u0041\"}]";
  const std::string json_text = "{\"process\":0,\"type\":\"invoke\",\"f\":\"cas\",\"value\":[1,-2.5e3,\"\\ud83d\\ude00\"]}\n";
  const std::string etcd_text = "INFO  jepsen.util - 0 :invoke :cas [1 2]\nINFO  jepsen.util - 0 :fail :cas [1 2]\n";
  for (const std::string& text : {edn_text, json_text, etcd_text}) {
    for (std::size_t n = 0; n <= text.size(); ++n) {
      for (const Format format : all_formats()) {
        const auto history = parse(format, std::string_view(text).substr(0, n));
        if (!history.ok()) CHECK(begins(history.error().where, "line "));
        std::string garbled = text;
        if (n < text.size()) garbled[n] = '\x01';
        (void)parse(format, garbled);
        (void)recognize(garbled);
      }
    }
  }
}

TEST_CASE("a format is recognised by how its text begins", "[check]") {
  CHECK(*recognize("") == Format::etcd);
  CHECK(*recognize("\nINFO  jepsen.util - 0 :invoke :read nil") == Format::etcd);
  CHECK(*recognize("{:process 1, :type :invoke, :f :get, :key \"0\"}") == Format::kv);
  CHECK(*recognize("{:process 1, :type :invoke, :f :read}") == Format::edn);
  CHECK(*recognize("; words\n[{:process 1}]") == Format::edn);
  CHECK(*recognize("({:process 1})") == Format::edn);
  CHECK(*recognize("{\"process\":1}") == Format::jsonl);
  CHECK(*recognize(" { \"faultline\":{}}") == Format::jsonl);
  CHECK(recognize("hello").error().where == "line 1, column 1");
  CHECK_FALSE(recognize("\x7f"
                        "ELF")
                  .ok());
  for (const Format format : all_formats()) CHECK(format_named(to_text(format)) == format);
  CHECK_FALSE(format_named("xml").has_value());
}
