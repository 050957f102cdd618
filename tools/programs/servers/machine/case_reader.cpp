#include "tools/programs/servers/machine/case_reader.hpp"

#ifdef FAULTLINE_HAS_EXPAT
#include <expat.h>
#endif

#include <algorithm>
#include <array>
#include <cctype>
#include <charconv>
#include <memory>
#include <nlohmann/json.hpp>
#include <utility>

#include "sim/core/ascii.hpp"

namespace sim::servers {

using guest::TestCase;
using guest::TestResult;

namespace {

using ResultMark = std::pair<std::string_view, TestResult>;

bool consume(std::string_view& text, std::string_view prefix) {
  if (!text.starts_with(prefix)) return false;
  text.remove_prefix(prefix.size());
  return true;
}

std::string_view trim(std::string_view text) {
  text.remove_prefix(std::min(text.find_first_not_of(" \t\r\n"), text.size()));
  return text.substr(0, text.find_last_not_of(" \t\r\n") + 1);
}

/// It does not cut within a character.
std::string head(std::string_view text, std::size_t max_bytes) {
  while (max_bytes > 0 && max_bytes < text.size() && (static_cast<unsigned char>(text[max_bytes]) & 0xC0U) == 0x80U) --max_bytes;
  return std::string(text.substr(0, max_bytes));
}

void add_text(TestCase* test, std::string_view text) {
  if (test != nullptr) test->message += head(text, CaseReader::kMaxMessageBytes - test->message.size());
}

void add_line(TestCase* test, std::string_view line) {
  add_text(test, line);
  add_text(test, "\n");
}

std::string tap_unescaped(std::string_view text) {
  std::string out;
  for (; !text.empty(); text.remove_prefix(1)) {
    if (text.starts_with("\\#") || text.starts_with("\\\\")) text.remove_prefix(1);
    out += text.front();
  }
  return out;
}

/// Where "# SKIP" or "# TODO" begins, in any case, or else the end.
std::size_t tap_directive_in(std::string_view text) {
  for (std::size_t at = text.find('#'); at != std::string_view::npos; at = text.find('#', at + 1)) {
    if (at > 0 && text[at - 1] != ' ' && text[at - 1] != '\t') continue;
    const std::string word = ascii::to_lower(trim(text.substr(at + 1)).substr(0, 4));
    if (word == "skip" || word == "todo") return at;
  }
  return text.size();
}

/// Of "NAME (1.5ms) # REASON". Only a case that is skipped or still to do has a reason.
TestCase spec_case(std::string_view text, TestResult result) {
  constexpr std::string_view kBeforeReason = "ms) # ";
  const std::size_t reason = text.rfind(kBeforeReason);
  if (reason == std::string_view::npos)
    return {.name = std::string(text.ends_with("ms)") ? text.substr(0, text.rfind(" (")) : text), .result = result};
  return {.name = std::string(text.substr(0, text.rfind(" (", reason))),
          .result = TestResult::skipped,
          .message = head(text.substr(reason + kBeforeReason.size()), CaseReader::kMaxMessageBytes)};
}

}  // namespace

TestCase& CaseReader::add(TestCase test) {
  test.name = head(test.name, kMaxNameBytes);
  if (cases_.size() < kMaxCases) return cases_.emplace_back(std::move(test));
  remarks_.insert("has more than " + std::to_string(kMaxCases) + " test cases, and the others are not listed");
  return surplus_;
}

std::vector<TestCase> CaseReader::cases() const {
  std::vector<TestCase> out(cases_.begin(), cases_.end());
  std::map<std::string, int> uses;
  for (TestCase& test : out) {
    std::ranges::replace_if(
        test.name, [](unsigned char c) { return std::iscntrl(c) != 0; }, ' ');
    while (++uses[test.name] > 1) test.name += " #" + std::to_string(uses[test.name]);
    test.message = std::string(test.result == TestResult::passed ? "" : trim(test.message));
  }
  return out;
}

void CaseReader::read_line(std::string_view line) {
  if (line.ends_with('\r')) line.remove_suffix(1);
  if (line.starts_with(R"({"Time":)") || line.starts_with(R"({"Action":)")) return read_go_json(line);
  read_go(go_[""], line);
  const std::size_t indent = std::min(line.find_first_not_of(' '), kMaxNameBytes);
  if (consume(line, "TAP version ")) {
    read_tap_plan(0);
    tap_.has_version = true;
  } else if (consume(line, "1..")) {
    std::size_t count = 0;
    std::from_chars(line.data(), line.data() + line.size(), count);
    read_tap_plan(count);
  } else if (!line.starts_with("ok  \t")) {  // Go's summary of a package
    read_tap(indent, trim(line));
  }
  if (unexplained_.empty()) return read_spec(indent, trim(line));
  read_spec_failure(line);
}

// ---- Go -------------------------------------------------------------------------------------------------------------

void CaseReader::read_go_json(std::string_view line) {
  auto event = nlohmann::json::parse(line, nullptr, false);
  if (!event.is_object() || !event["Output"].is_string()) return;
  const std::string package = event["Package"].is_string() ? event["Package"].get<std::string>() : "";
  read_go(go_[package], trim(event["Output"].get_ref<const std::string&>()));
  if (go_[package].all.empty()) go_.erase(package);
}

void CaseReader::read_go(GoPackage& package, std::string_view line) {
  static constexpr std::array kMarks{ResultMark{"--- PASS: ", TestResult::passed}, ResultMark{"--- FAIL: ", TestResult::failed},
                                     ResultMark{"--- SKIP: ", TestResult::skipped}};
  const auto turn_to = [&](std::string_view name) {
    const auto found = package.latest.find(std::string(name));
    package.current = found == package.latest.end() ? &surplus_ : found->second;
  };
  if (consume(line, "=== RUN   ")) {
    package.current = &add({.name = std::string(line), .result = TestResult::failed});  // a timeout leaves it without a result
    if (package.current == &surplus_) return;
    package.latest[std::string(line)] = package.current;
    return package.all.push_back(package.current);
  }
  if (consume(line, "=== CONT  ") || consume(line, "=== NAME  ") || consume(line, "=== PAUSE ")) return turn_to(line);
  if (consume(line, "ok  \t") || consume(line, "FAIL\t")) {
    const std::string path = head(line.substr(0, line.find_first_of(" \t")), kMaxNameBytes);
    for (TestCase* test : package.all) test->name.insert(0, path + "::");
    package = {};
    return;
  }
  for (const auto& [mark, result] : kMarks) {
    const std::size_t at = line.find(mark);  // the test's own output may lack its line break
    if (at == std::string_view::npos) continue;
    line.remove_prefix(at + mark.size());
    turn_to(line.substr(0, line.rfind(" (")));
    package.current->result = result;
    return;
  }
  if (line == "PASS" || line == "FAIL") package.current = nullptr;
  add_line(package.current, trim(line));
}

// ---- TAP and Node ---------------------------------------------------------------------------------------------------

std::string CaseReader::nested_name(Suites& suites, std::size_t indent, std::string_view name) {
  suites.erase(suites.lower_bound(indent), suites.end());
  return head((suites.empty() ? "" : suites.rbegin()->second + "::").append(name), kMaxNameBytes);
}

void CaseReader::read_tap_plan(std::size_t count) {
  const bool is_trailing = count > 0 && tap_.unplanned >= count;
  std::size_t surplus = tap_.unplanned - (is_trailing ? count : 0);  // these came before the test began
  for (TapPoint& point : tap_.unconfirmed) {
    if (is_trailing && surplus == 0) add(std::move(point.test));
    if (surplus > 0 && !point.is_subtest) --surplus;
  }
  tap_ = {.was_seen = true, .due = is_trailing ? 0 : count};
  described_ = nullptr;
  is_in_yaml_ = false;
}

void CaseReader::read_tap(std::size_t indent, std::string_view text) {
  if (is_in_yaml_) {
    is_in_yaml_ = text != "...";
    if (consume(text, "error: ")) described_->message.clear();  // Node's members before it only classify the failure
    if (is_in_yaml_ && text != "|-" && described_->result == TestResult::failed) add_line(described_, text);
    return;
  }
  is_in_yaml_ = text == "---" && indent > 0 && described_ != nullptr;
  if (consume(text, "# Subtest: ")) return open_suite(tap_.suites, indent, tap_unescaped(text));
  read_tap_point(indent, text);
}

// [not] ok [NUMBER] [[-] NAME] [# DIRECTIVE]
void CaseReader::read_tap_point(std::size_t indent, std::string_view text) {
  const bool has_failed = consume(text, "not ");
  if (text != "ok" && !text.starts_with("ok ")) return;
  text = trim(text.substr(2));
  std::string_view number = text.substr(0, text.find(' '));
  if (number.find_first_not_of("0123456789") != std::string_view::npos) number = {};
  text = trim(text.substr(number.size()));
  if (text == "-" || text.starts_with("- ")) text.remove_prefix(1);
  const std::size_t directive = tap_directive_in(text);
  const std::string_view name = trim(text.substr(0, directive));
  TestCase test{.name = nested_name(tap_.suites, indent, name.empty() ? "test " + std::string(number) : tap_unescaped(name)),
                .result = has_failed ? TestResult::failed : TestResult::passed};
  if (test.name.ends_with(' ')) test.name.pop_back();
  if (directive < text.size()) {
    test.result = TestResult::skipped;
    add_text(&test, text.substr(directive + 1));
  }

  if (tap_.has_version || tap_.due > 0 || (tap_.was_seen && !number.empty())) {
    described_ = &add(std::move(test));
  } else if (tap_.unconfirmed.size() <= kMaxCases) {
    described_ = &tap_.unconfirmed.emplace_back(TapPoint{.test = std::move(test), .is_subtest = indent > 0}).test;
  }
  if (indent > 0) return;
  if (tap_.due > 0) {
    --tap_.due;
  } else {
    ++tap_.unplanned;
  }
}

void CaseReader::open_suite(Suites& suites, std::size_t indent, std::string_view name) {
  suites.emplace(indent, nested_name(suites, indent, name));
}

void CaseReader::read_spec(std::size_t indent, std::string_view text) {
  static constexpr std::array kMarks{ResultMark{"✔ ", TestResult::passed}, ResultMark{"✖ ", TestResult::failed},
                                     ResultMark{"﹣ ", TestResult::skipped}, ResultMark{"⚠ ", TestResult::skipped}};
  if (consume(text, "▶ ")) return open_suite(spec_suites_, indent, text);
  for (const auto& [mark, result] : kMarks) {
    if (!consume(text, mark) || unconfirmed_.size() > kMaxCases) continue;
    TestCase& test = unconfirmed_.emplace_back(spec_case(text, result));
    test.name = nested_name(spec_suites_, indent, test.name);
    return;
  }
  if (!text.starts_with("ℹ tests ")) return;
  for (TestCase& test : std::exchange(unconfirmed_, {})) {
    TestCase& added = add(std::move(test));
    if (added.result == TestResult::failed) unexplained_.push_back(&added);
  }
}

// The list has neither the names of suites, nor the suites that fail only with a subtest.
void CaseReader::read_spec_failure(std::string_view line) {
  if (line.empty() || consume(line, "  ")) return add_line(explained_, line);
  explained_ = nullptr;
  if (line.starts_with("✔ ") || line.starts_with("▶ ")) {  // of the next run
    unexplained_.clear();
    return read_spec(0, line);
  }
  if (!consume(line, "✖ ")) return;
  const std::string name = spec_case(line, TestResult::failed).name;
  const auto found = std::ranges::find_if(unexplained_, [&](const TestCase* test) {
    return test->message.empty() && (test->name == name || test->name.ends_with("::" + name));
  });
  if (found != unexplained_.end()) explained_ = *found;
}

// ---- JUnit XML ------------------------------------------------------------------------------------------------------

#ifdef FAULTLINE_HAS_EXPAT

struct CaseReader::JunitParser {
  CaseReader& reader;
  bool is_junit = false;
  TestCase* test = nullptr;
  bool is_in_failure = false;

  static std::string attribute(const char** attributes, std::string_view name) {
    for (; *attributes != nullptr; attributes += 2) {
      if (name == *attributes) return attributes[1];
    }
    return {};
  }

  void start(std::string_view element, const char** attributes) {
    is_junit = is_junit || element == "testsuites" || element == "testsuite";
    if (is_junit && element == "testcase") {
      const std::string classname = attribute(attributes, "classname");
      test = &reader.add({.name = (classname.empty() ? "" : classname + "::") + attribute(attributes, "name")});
    }
    is_in_failure = element == "failure" || element == "error";
    if (test == nullptr || (!is_in_failure && element != "skipped")) return;
    if (test->result != TestResult::failed) test->result = is_in_failure ? TestResult::failed : TestResult::skipped;
    add_line(test, attribute(attributes, "message"));
  }

  void end(std::string_view element) {
    is_in_failure = false;
    if (element == "testcase") test = nullptr;
  }

  void text(std::string_view characters) const {
    if (is_in_failure) add_text(test, characters);
  }
};

// Expat loads no external entity, and limits the expansion of internal ones.
void CaseReader::read_xml(std::string_view document) {
  JunitParser junit{.reader = *this};
  const std::unique_ptr<XML_ParserStruct, void (*)(XML_Parser)> parser(XML_ParserCreate(nullptr), XML_ParserFree);
  XML_SetUserData(parser.get(), &junit);
  XML_SetElementHandler(
      parser.get(),
      [](void* self, const char* element, const char** attributes) { static_cast<JunitParser*>(self)->start(element, attributes); },
      [](void* self, const char* element) { static_cast<JunitParser*>(self)->end(element); });
  XML_SetCharacterDataHandler(parser.get(), [](void* self, const char* characters, int size) {
    static_cast<JunitParser*>(self)->text({characters, static_cast<std::size_t>(size)});
  });
  const auto size = static_cast<int>(std::min(document.size(), kMaxXmlBytes));
  if (XML_Parse(parser.get(), document.data(), size, XML_TRUE) == XML_STATUS_OK || !junit.is_junit) return;
  const XML_Error error = XML_GetErrorCode(parser.get());
  if (error == XML_ERROR_JUNK_AFTER_DOC_ELEMENT) return;  // /dev/null gets other writes too
  if (junit.test != nullptr && junit.test->result == TestResult::passed) junit.test->result = TestResult::skipped;
  const std::string why = document.size() >= kMaxXmlBytes ? "it is too large" : XML_ErrorString(error);
  remarks_.insert("has written JUnit XML of which only a part was read: " + why);
}

#else

void CaseReader::read_xml(std::string_view document) {
  if (document.find("<testsuite") != std::string_view::npos)
    remarks_.insert("has written JUnit XML, which was not read: this program was built without Expat");
}

#endif

}  // namespace sim::servers
