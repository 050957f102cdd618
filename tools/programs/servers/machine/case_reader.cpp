#include "tools/programs/servers/machine/case_reader.hpp"

#ifdef FAULTLINE_HAS_EXPAT
#include <expat.h>
#endif

#include <algorithm>
#include <array>
#include <cctype>
#include <memory>
#include <nlohmann/json.hpp>
#include <utility>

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
  if (line.starts_with(R"({"Time":)") || line.starts_with(R"({"Action":)")) return read_go_json(line);
  read_go(go_[""], line);
  const std::size_t indent = std::min(line.find_first_not_of(' '), kMaxNameBytes);
  is_tap_ = is_tap_ || line.starts_with("TAP version ") || line.starts_with("1..");
  if (is_tap_) read_tap(indent, trim(line));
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

// ---- Node -----------------------------------------------------------------------------------------------------------

std::string CaseReader::nested_name(std::size_t indent, std::string_view name) {
  suites_.erase(suites_.lower_bound(indent), suites_.end());
  return head((suites_.empty() ? "" : suites_.rbegin()->second + "::").append(name), kMaxNameBytes);
}

void CaseReader::read_tap(std::size_t indent, std::string_view text) {
  if (is_in_yaml_) {
    is_in_yaml_ = text != "...";
    if (consume(text, "error: ")) described_->message.clear();  // Node's members before it only classify the failure
    if (is_in_yaml_ && text != "|-" && described_->result == TestResult::failed) add_line(described_, text);
    return;
  }
  is_in_yaml_ = text == "---" && indent > 0 && described_ != nullptr;
  if (consume(text, "# Subtest: ")) return open_suite(indent, tap_unescaped(text));
  const bool has_failed = consume(text, "not ");
  if (!consume(text, "ok ") || text.find_first_of("0123456789") != 0) return;
  text.remove_prefix(std::min(text.find(' '), text.size()));
  consume(text, " -");
  const std::size_t directive =
      std::min({text.find(" # SKIP"), text.find(" # skip"), text.find(" # TODO"), text.find(" # todo"), text.size()});
  described_ = &add({.name = nested_name(indent, tap_unescaped(trim(text.substr(0, directive)))),
                     .result = has_failed ? TestResult::failed : TestResult::passed});
  text.remove_prefix(directive);
  if (!consume(text, " # ")) return;
  described_->result = TestResult::skipped;
  add_text(described_, text);
}

void CaseReader::open_suite(std::size_t indent, std::string_view name) { suites_.emplace(indent, nested_name(indent, name)); }

void CaseReader::read_spec(std::size_t indent, std::string_view text) {
  static constexpr std::array kMarks{ResultMark{"✔ ", TestResult::passed}, ResultMark{"✖ ", TestResult::failed},
                                     ResultMark{"﹣ ", TestResult::skipped}, ResultMark{"⚠ ", TestResult::skipped}};
  if (consume(text, "▶ ")) return open_suite(indent, text);
  for (const auto& [mark, result] : kMarks) {
    if (!consume(text, mark) || unconfirmed_.size() > kMaxCases) continue;
    TestCase& test = unconfirmed_.emplace_back(spec_case(text, result));
    test.name = nested_name(indent, test.name);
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
