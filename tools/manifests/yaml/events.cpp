// libyaml is opened when the first file is read. So a program that links the engine needs it only if it reads YAML.
#include "tools/manifests/yaml/events.hpp"

#ifdef FAULTLINE_HAS_YAML
#include <dlfcn.h>
#include <yaml.h>

#include <algorithm>
#endif

namespace sim::yaml {

#ifdef FAULTLINE_HAS_YAML

namespace {

struct Library {
  void* handle = dlopen("libyaml-0.so.2", RTLD_NOW | RTLD_LOCAL);
#define FROM_LIBYAML(name) decltype(&::name) name = reinterpret_cast<decltype(&::name)>(handle ? dlsym(handle, #name) : nullptr)
  FROM_LIBYAML(yaml_parser_initialize);
  FROM_LIBYAML(yaml_parser_set_input_string);
  FROM_LIBYAML(yaml_parser_parse);
  FROM_LIBYAML(yaml_parser_delete);
  FROM_LIBYAML(yaml_event_delete);
#undef FROM_LIBYAML
};

std::string_view view_of(const yaml_char_t* text) { return text == nullptr ? "" : reinterpret_cast<const char*>(text); }

std::uint32_t line_at(const yaml_mark_t& mark) { return static_cast<std::uint32_t>(mark.line + 1); }

std::optional<Event> event_of(const yaml_event_t& from) {
  const std::uint32_t line = line_at(from.start_mark);
  const auto& data = from.data;
  switch (from.type) {
    case YAML_SCALAR_EVENT:
      return Event{Event::Kind::scalar,
                   line,
                   {reinterpret_cast<const char*>(data.scalar.value), data.scalar.length},
                   view_of(data.scalar.anchor),
                   view_of(data.scalar.tag),
                   data.scalar.style == YAML_PLAIN_SCALAR_STYLE};
    case YAML_ALIAS_EVENT: return Event{Event::Kind::alias, line, {}, view_of(data.alias.anchor)};
    case YAML_SEQUENCE_START_EVENT:
      return Event{Event::Kind::list, line, {}, view_of(data.sequence_start.anchor), view_of(data.sequence_start.tag)};
    case YAML_MAPPING_START_EVENT:
      return Event{Event::Kind::map, line, {}, view_of(data.mapping_start.anchor), view_of(data.mapping_start.tag)};
    case YAML_SEQUENCE_END_EVENT:
    case YAML_MAPPING_END_EVENT: return Event{Event::Kind::end, line};
    case YAML_DOCUMENT_END_EVENT: return Event{Event::Kind::end_of_document, line};
    default: return std::nullopt;
  }
}

Problem problem_of(const yaml_parser_t& parser, std::string_view text) {
  std::string what = parser.problem == nullptr ? "there is not enough memory" : parser.problem;
  if (parser.error == YAML_READER_ERROR) {
    const std::string_view before = text.substr(0, parser.problem_offset);
    return {static_cast<std::uint32_t>(std::count(before.begin(), before.end(), '\n') + 1), what + "; expected text in UTF-8"};
  }
  const std::size_t at = parser.problem_mark.index;
  if (parser.context != nullptr) what += std::string(", ") + parser.context;
  if (parser.context != nullptr && parser.context_mark.line != parser.problem_mark.line)
    what += " that begins in line " + std::to_string(line_at(parser.context_mark));
  if (at < text.size() && text[at] == '\t') what += "; YAML is indented with spaces, not tabs";
  if (text.starts_with("```")) what += "; remove the code fences of Markdown";
  if (text.find("\xC2\xA0") != std::string_view::npos) what += "; it has no-break spaces, as from a web page";
  return {line_at(parser.problem_mark), "this is not YAML: " + what};
}

}  // namespace

std::optional<Problem> read_events(std::string_view text, const std::function<std::optional<Problem>(const Event&)>& take) {
  static const Library library;
  if (library.yaml_parser_parse == nullptr) return Problem{0, "reading YAML needs libyaml: install the package libyaml-0-2"};
  yaml_parser_t parser;
  if (library.yaml_parser_initialize(&parser) == 0) return Problem{0, "there is not enough memory"};
  library.yaml_parser_set_input_string(&parser, reinterpret_cast<const unsigned char*>(text.empty() ? "" : text.data()),
                                       text.size());
  std::optional<Problem> problem;
  for (bool more = true; more && !problem;) {
    yaml_event_t raw;
    if (library.yaml_parser_parse(&parser, &raw) == 0) {
      problem = problem_of(parser, text);
      break;
    }
    if (const auto event = event_of(raw)) problem = take(*event);
    more = raw.type != YAML_STREAM_END_EVENT;
    library.yaml_event_delete(&raw);
  }
  library.yaml_parser_delete(&parser);
  return problem;
}

#else

std::optional<Problem> read_events(std::string_view, const std::function<std::optional<Problem>(const Event&)>&) {
  return Problem{0, "this Faultline was built without libyaml: install the package libyaml-dev, and configure it again"};
}

#endif

}  // namespace sim::yaml
