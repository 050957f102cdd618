// Signatures: one bug is one cause, and two bugs are two.
#include <filesystem>
#include <fstream>
#include <map>
#include <set>
#include <string>
#include <vector>

#include "sim/check/error_finder.hpp"
#include "sim/core/scan.hpp"
#include "sim/shrink/masking.hpp"
#include "sim/shrink/signature.hpp"
#include "tests/unit/catch.hpp"

namespace signature_test {

using namespace sim;
using verdicts::Failure;
using verdicts::FailureKind;

const std::vector<std::string> kNames{"n1", "n2", "n3", "berlin"};

std::string cause(const Failure& failure) { return explore::signature_of(failure, kNames).cause; }
std::string masked(std::string_view text) { return explore::mask_log_text(text, explore::NodeNames(kNames)); }

/// A line "sleep" stands for a pause of 2 s, "nap" for half a second, and "blink" for 20 ms.
std::string cause_of_exit(std::string_view log, int code = 1) {
  verdicts::ErrorFinder finder;
  Time now{};
  while (!log.empty()) {
    const std::string_view line = scan::take_line(log);
    if (line == "sleep") {
      now = now + 2_s;
    } else if (line == "nap") {
      now = now + 500_ms;
    } else if (line == "blink") {
      now = now + 20_ms;
    } else {
      finder.add(line, line, now);
    }
  }
  const verdicts::LoggedError error = finder.reason_of_exit(now);
  return cause({.kind = FailureKind::exited,
                .what = "n1 exited with code " + std::to_string(code),
                .process = verdicts::ProcessEvidence{.exit_code = code, .error = error.lines, .other_errors = error.others}});
}

/// Without "NODE exited with code 1: ".
std::string reason(std::string_view log) {
  const std::string whole = cause_of_exit(log);
  return whole == "NODE exited with code 1 for an unknown reason" ? "" : std::string(scan::after(whole, ": "));
}

std::string repeated(const std::string& text, int times) {
  std::string out;
  for (int i = 0; i < times; ++i) out += text;
  return out;
}

std::string cause_of_crash(int signal, const std::vector<std::string>& stack, std::vector<std::string> error = {},
                           bool is_cut = false) {
  verdicts::Crash crash{.program = "bank", .signal = signal, .has_more_frames = is_cut};
  for (const std::string& text : stack) crash.frames.push_back(verdicts::frame_from(text));
  return cause({.kind = FailureKind::crashed,
                .what = "n2 has crashed",
                .process = verdicts::ProcessEvidence{.crash = crash, .error = std::move(error)}});
}

// tests/causes/record.sh has written the outputs. Baselines store causes, so a change of causes.txt invalidates those of users.
TEST_CASE("the real output of each bug has one cause, and no other bug has it", "[sweep]") {
  const std::filesystem::path folder = "tests/causes";
  std::map<std::string, std::string> expected;
  std::ifstream table(folder / "causes.txt");
  for (std::string row; std::getline(table, row);) expected[std::string(scan::before(row, "\t"))] = scan::after(row, "\t");

  std::set<std::string> causes;
  for (const auto& entry : std::filesystem::directory_iterator(folder / "recorded")) {
    const std::string bug = entry.path().stem();
    std::ifstream outputs(entry.path());
    int runs = 0;
    std::string log;
    for (std::string line; std::getline(outputs, line);) {
      if (!line.starts_with("-- exit code ")) {
        log += line + "\n";
        continue;
      }
      INFO(bug << ", run " << ++runs);
      CHECK(cause_of_exit(std::exchange(log, {}), std::stoi(std::string(scan::after_last(line, " ")))) == expected[bug]);
    }
    CHECK(runs == 3);
    causes.insert(std::string(scan::before(bug, "-")) + expected[bug]);  // the languages have functions of the same names
  }
  CHECK(causes.size() == expected.size());
  CHECK(causes.size() == 36);
}

TEST_CASE("plain, JSON and logfmt lines give their message", "[sweep]") {
  for (const char* line : {
           "ERROR bad checksum in segment 3",
           "error: bad checksum in segment 3",
           "bad checksum in segment 3",
           "2023-11-14T22:13:20.123Z ERROR [pool-1-thread-7] com.example.Wal - bad checksum in segment 17",
           "2023-11-14 22:13:20,123 [main] ERROR bad checksum in segment 3",
           "2023-11-14 22:13:20.123 UTC [41] PANIC:  bad checksum in segment 3",
           "2023/11/14 22:13:20 wal.go:88: bad checksum in segment 3",
           "2023/11/14 22:13:20 [emerg] 7#7: bad checksum in segment 3",
           "[Tue Nov 14 22:13:20 2023] [error] [pid 9] bad checksum in segment 3",
           "Nov 14 22:13:20 n2 wal[412]: ERROR bad checksum in segment 3",
           "1:M 14 Nov 2023 22:13:20.123 # bad checksum in segment 3",
           "F1114 22:13:20.123456      17 wal.go:88] bad checksum in segment 3",
           "\x1b[2m2023-11-14T22:13:20Z\x1b[0m \x1b[31mERROR\x1b[0m db::wal: bad checksum in segment 3",
           R"({"ts":1700000000.5,"level":"error","caller":"wal.go:88","msg":"bad checksum in segment 3","user":"alice"})",
           R"({"level":50, "pid":7, "tags":["msg","x"], "msg": "bad checksum in segment 3"})",
           R"({"t":{"$date":"2023"},"s":"F","msg":"bad checksum in segment 3","attr":{"file":"cut off)",
           R"(time=2023-11-14T22:13:20Z level=ERROR msg="bad checksum in segment 3" user=bob err=<nil>)",
       }) {
    INFO(line);
    CHECK(reason(line) == "bad checksum in segment N");
  }
  CHECK(reason(R"({"level":"fatal","error":"no space left on device","msg":"cannot save"})") ==
        "cannot save: no space left on device");
  CHECK(reason(R"(level=error msg="cannot save" err="read-only file system")") == "cannot save: read-only file system");
  CHECK(reason(R"x({"level":"error","msg":"oops","stack":"TypeError: x is null\n    at save (/app/db.js:3:1)"})x") ==
        "TypeError: x is null in save");
  CHECK(reason(R"({"level":"fatal","msg":"no quorum","stacktrace":"main.vote\n\t/src/a.go:3\nmain.main\n\t/src/a.go:9"})") ==
        "no quorum in main.vote, called by main.main");
}

TEST_CASE("values are masked", "[sweep]") {
  for (const char* value : {"7",
                            "-3",
                            "4.25s",
                            "1m30.5s",
                            "300 ms",
                            "2 seconds",
                            "12 MiB",
                            "0x7ffc681f4954",
                            "10.0.0.3:5432",
                            "fe80::1ff:fe23:4567:890a",
                            "02:42:ac:11:00:0a",
                            "9486d129-abcd-4824-87f3-fcdeeeacaeaf",
                            "deadbeef",
                            "01HF7YAT00ZK3",
                            "aGVsbG8gd29ybGQ=",
                            "/k+Qm9aB/xYzTw0pLs==",
                            "xKqZtBwe",
                            "2023-11-14T22:13:20+01:00",
                            "Tue, 14 Nov 2023 22:13:20 GMT",
                            "Wednesday 1 March 2023 9:05 PM",
                            "1, 2, 3 and 4"}) {
    INFO(value);
    CHECK(masked("stale since " + std::string(value) + ", sorry") == "stale since N, sorry");
  }
  CHECK(masked("no pod web-lblgq") == masked("no pod web-x7k2p"));
  CHECK(masked("no session 3Fa9-wqLg") == masked("no session VvMS-8dK2"));
  CHECK(masked("berlin can't reach n2:80 as user=ann") == "NODE can't reach NODE:N as user=N");
  CHECK(masked(R"(no user 'alice' or "Bob Smith")") == R"(no user '...' or "...")");
  CHECK(masked("cannot create ‘/home/ann/lock’") == masked("cannot create '/builds/lock'"));
  CHECK(masked("open /tmp/upload-abcxyz: gone") == masked("open /tmp/t/other.part: gone"));
  CHECK(masked("/home/ann/db/wal.c:12: torn") == masked("/builds/7/wal.c:340: torn"));
}

TEST_CASE("what tells errors apart is kept", "[sweep]") {
  for (const char* text :
       {"exit status 2", "[Errno 28] No space left on device", "(os error 5)", "write: ENOSPC", "signal 11", "errno=13",
        R"(failed: "the disk is full")", "java.io.IOException in readFileSync", "checksum mismatch in snapshot"})
    CHECK(masked(text) == text);
  CHECK(masked("open '/node/data/journal'") == "open '.../journal'");
  CHECK(cause_of_exit("", 1) != cause_of_exit("", 2));
}

TEST_CASE("nearly all random ids are masked", "[sweep]") {
  const std::string alnum = "abcdefghijklmnopqrstuvwxyz0123456789ABCDEFGHIJKLMNOPQRSTUVWXYZ";
  struct Ids {
    std::string letters;
    int size = 0;
    int max_missed = 0;  // of 1,000
  };
  std::uint64_t state = 1;
  for (const Ids& ids : {Ids{"0123456789abcdef", 8, 0}, Ids{alnum, 8, 30}, Ids{alnum, 20, 2}, Ids{alnum.substr(0, 36), 10, 30},
                         Ids{alnum + "+/", 24, 10}, Ids{alnum + "-_", 21, 10}}) {
    int missed = 0;
    for (int i = 0; i < 1000; ++i) {
      std::string id;
      for (int k = 0; k < ids.size; ++k) {
        state = state * 6364136223846793005U + 1442695040888963407U;
        id += ids.letters[(state >> 33U) % ids.letters.size()];
      }
      if (masked("no order " + id + " here") != "no order N here") ++missed;
    }
    INFO(ids.size << " of " << ids.letters);
    CHECK(missed <= ids.max_missed);
  }
}

TEST_CASE("the reason is the first error of the last burst", "[sweep]") {
  const std::string error = "ERROR the journal has no header\n";
  const std::string chatter = repeated("INFO served a request\n", 2000);
  const std::string refused = "ERROR dial 10.0.0.2:80: connection refused\n";
  const std::string logged_refusal = "ERROR sync failed\njava.net.ConnectException: Connection refused\n\tat Db.sync(Db.java:3)\n";
  const std::vector<std::string> logs{
      error + "ERROR shutting down with status 1\n",
      error + "fatal error: exiting\n",
      error + error + "closing the store\n",
      chatter + error + chatter + "sleep\nFATAL unrecoverable error, exiting now\n",
      refused + error,
      logged_refusal + error,
      error + repeated(refused, 2000) + "sleep\n",
      "WARN compaction failed\n" + error,
      "ERROR unknown user\nsleep\n" + error,
      "ERROR unknown user\n" + chatter + error,
      "Traceback (most recent call last):\n  File \"a.py\", line 1, in f\nKeyError: 3\nsleep\n" + error,
  };
  for (const std::string& log : logs) {
    INFO(log.substr(0, 200));
    CHECK(reason(log) == "the journal has no header");
  }
  CHECK(reason(error + "Error: cannot open the store\n") == "the journal has no header; also Error: cannot open the store");
  CHECK(reason(error + repeated(refused, 2000)) == "the journal has no header; also dial N: connection refused");
  CHECK(reason(error + "ERROR no index\nERROR no lock\n") == reason(error + "ERROR no lock\nERROR no index\n"));
}

TEST_CASE("a transient error counts only as the last words", "[sweep]") {
  CHECK(reason("ERROR cannot reach db:5432\nfatal: exiting") == "cannot reach db:N");
  CHECK(reason("ERROR unknown user\nsleep\nsleep\nsleep\nERROR cannot reach db:5432") == "cannot reach db:N");
  CHECK(reason("ERROR cannot reach db:5432\nsleep\nfatal: exiting").empty());
  CHECK(
      reason(
          "/app/a.js:3\n      throw er; // Unhandled 'error' event\n      ^\n\nError: read ECONNRESET\n    at f (/app/a.js:3:1)") ==
      "Error: read ECONNRESET in f");
}

TEST_CASE("a log without an error leaves the exit code", "[sweep]") {
  CHECK(cause_of_exit("handled a put\nfailover is off\n0 errors, error=nil\nINFO a request failed", 3) ==
        "NODE exited with code 3 for an unknown reason");
}

TEST_CASE("a harmless error or one of the shutdown does not merge two bugs", "[sweep]") {
  const std::string handled = "Traceback (most recent call last):\n  File \"a.py\", line 1, in f\nKeyError: 3\n";
  const auto logs_of = [&](const std::string& bug) {
    return std::vector<std::string>{
        "ERROR could not load a plugin, continuing\nFATAL " + bug,
        "ERROR could not load a plugin\n" + bug,
        "ERROR could not load a plugin\nERROR " + bug + "\nERROR failed to flush metrics",
        "ERROR could not load a plugin\nsleep\nconnection refused: " + bug,
        "error: dropped a bad frame\nsleep\n" + bug + "\nblink",
        "ERROR " + repeated("cannot load a plugin of it ", 9) + "\nERROR " + repeated("a module is missing here ", 9) +
            "\nERROR b " + bug + "\nERROR " + repeated("failed to flush the metrics ", 9) + "\n" +
            repeated("the end has come at last ", 9),
        bug + "\nclosing the database",
        handled + bug,
        handled + "CRITICAL " + bug,
        "FATAL " + bug + "\nnap\nERROR failed to flush metrics",
        "Traceback (most recent call last):\n  File \"a.py\", line 1, in f\nValueError: " + bug + "\nnap\nERROR a worker died",
        "2023/11/14 22:13:20 " + bug,
        "failed to read an optional file\nsleep\n2023/11/14 22:13:20 " + bug,
        R"({"@t":"2023-11-14","@l":"Fatal","@m":")" + bug + "\"}",
        R"({"record":{"level":{"name":"ERROR","no":40},"message":")" + bug + "\"}}\nsleep"};
  };
  const std::vector<std::string> first = logs_of("two leaders in term 3");
  const std::vector<std::string> again = logs_of("two leaders in term 17");
  const std::vector<std::string> other = logs_of("the ledger is out of balance");
  for (std::size_t i = 0; i < first.size(); ++i) {
    INFO(first[i]);
    CHECK(reason(first[i]) == reason(again[i]));
    CHECK(reason(first[i]) != reason(other[i]));
  }
  CHECK(reason("handled a put\nsleep").empty());
}

TEST_CASE("each exception of a chain or a group counts, once", "[sweep]") {
  const auto raised = [](const std::string& margin, const std::string& function) {
    return margin + "Traceback (most recent call last):\n" + margin + "  File \"a.py\", line 1, in " + function + "\n" + margin +
           "ValueError: no\n";
  };
  const auto chain = [&](const std::string& middle) {
    const std::string link = "\nDuring handling of the above exception, another exception occurred:\n\n";
    return reason(raised("", "lookup") + link + raised("", middle) + link + raised("", "serve"));
  };
  CHECK(chain("pay") != chain("ship"));

  const auto group = [&](const std::vector<std::string>& members) {
    std::string log = "  + Exception Group Traceback (most recent call last):\n  |   File \"a.py\", line 1, in main\n";
    log += members.size() == 1 ? "  | ExceptionGroup: lost (1 sub-exception)\n" : "  | ExceptionGroup: lost (2 sub-exceptions)\n";
    for (const std::string& member : members) log += "    +---------------- 1 ----------------\n" + raised("    | ", member);
    return reason(log);
  };
  CHECK(group({"pay"}) == "ExceptionGroup: lost in main; caused by ValueError: no in pay");
  CHECK(group({"pay", "pay"}) == group({"pay"}));
  CHECK(group({"pay", "ship"}) == group({"ship", "pay"}));
  CHECK(group({"pay", "ship"}) != group({"pay"}));
}

TEST_CASE("a long trace keeps both ends", "[sweep]") {
  CHECK(reason("Traceback (most recent call last):\n" + repeated("  File \"a.py\", line 1, in walk\n    walk()\n", 5000) +
               "  File \"a.py\", line 1, in visit\n    1 / n\nZeroDivisionError: division by zero") ==
        "ZeroDivisionError: division by zero in visit, called by walk");
  CHECK(reason("panic: no leader\n\ngoroutine 7 [running]:\nmain.vote()\n\t/a.go:3\n" +
               repeated("\ngoroutine 9 [sleep]:\nmain.failed()\n\t/a.go:9\n", 5000)) == "panic: no leader in main.vote");
}

TEST_CASE("a race is the same whichever access comes first", "[sweep]") {
  const auto race = [](const std::string& first, const std::string& second) {
    return reason("WARNING: DATA RACE\nWrite at 0x1 by goroutine 7:\n  main." + first +
                  "()\n      /a.go:3 +0x1\n\nPrevious write:\n  main." + second + "()\n      /a.go:9 +0x2\n");
  };
  CHECK(race("put", "get") == race("get", "put"));
  CHECK(race("put", "get") != race("put", "put"));
}

TEST_CASE("a crash is named by the program's own functions", "[sweep]") {
  const std::string place = "NODE has crashed in withdraw, called by main";
  CHECK(cause_of_crash(11, {"withdraw at bank.c:11", "main at bank.c:26"}, {"unknown user"}) == place);
  CHECK(cause_of_crash(11, {"? in libc.so.6+0x8aeec", "withdraw.isra.0 in bank+0x11a9", "withdraw in bank+0x11",
                            "main in bank+0x1200"}) == place);
  CHECK(cause_of_crash(11, {"kill in libc.so.6+0x1", "report at log.c:1", "on_signal at log.c:9", "? in libc.so.6+0x3c050",
                            "withdraw(Account&, int) at bank.c:90", "main at bank.c:99"}) == place);
  CHECK(cause_of_crash(11, {"? in bank+0x11a9"}) == "NODE has crashed");
  CHECK(cause_of_crash(6, {"abort in bank+0x1", "__assert_fail in bank+0x2", "withdraw at bank.c:11", "main at bank.c:26"},
                       {"bank: bank.c:11: withdraw: Assertion `amount > 0' failed."}) ==
        "NODE has crashed: assertion failed: `amount > 0` in withdraw, called by main");
  const std::vector<std::string> cycle{"b at a.c:1", "a at a.c:2", "b at a.c:1", "a at a.c:2",
                                       "b at a.c:1", "a at a.c:2", "b at a.c:1"};
  CHECK(cause_of_crash(11, cycle, {}, true) == cause_of_crash(11, {cycle.begin() + 1, cycle.end()}, {}, true));
}

TEST_CASE("the claims of authors are masked, and their lists have one item", "[sweep]") {
  const auto of = [](std::string what) { return cause({.what = std::move(what)}); };
  for (const char* nodes : {"n1 (term 3)", "n1 (term 3) and n2 (term 4)", "n1 (term 3), n2 (term 4), berlin (term 4) and 7 more"})
    CHECK(of("no answer from " + std::string(nodes) + " at 3s; details") == "no answer from NODE (term N) at N");
  CHECK(of(R"(read ["a1"])") == of(R"(read ["a1","b2","c3"])"));
  CHECK(of("n1 has lost entry 3") != of("n1 has changed entry 3"));
  CHECK(cause({.kind = FailureKind::stuck,
               .claim_doc = "all agree",
               .overdue = verdicts::Overdue{},
               .circumstances = {"n1 is down"}}) == "all agree");
}

TEST_CASE("histories and promises have few causes", "[sweep]") {
  CHECK(cause({.kind = FailureKind::history, .what = "T1 read x", .anomaly = "G-single"}) == "G-single");
  CHECK(cause({.kind = FailureKind::history, .what = "a stale read"}) ==
        cause({.kind = FailureKind::history, .what = "a lost write"}));
  CHECK(cause({.kind = FailureKind::promise, .what = "p99 is 3s"}) ==
        cause({.kind = FailureKind::promise, .what = "nothing has ended"}));
}

TEST_CASE("a cause is one short line", "[sweep]") {
  CHECK(cause({.what = "one\ntwo \xff"}) == "one two \xef\xbf\xbd");
  CHECK(!cause({}).empty());
  CHECK(cause({.what = repeated("größer ", 100'000)}).size() <= explore::kMaxCauseBytes);
  CHECK(reason("ERROR " + repeated("in step: ", 80) + "disk full").ends_with("disk full"));
}

}  // namespace signature_test
