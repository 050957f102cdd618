// One self-contained page: the diagram, the claims and the faults. With the pointer you can scroll, zoom and select.
#include <algorithm>

#include "sim/export/parts.hpp"
#include "sim/trace/packets.hpp"

namespace sim::exports {

namespace {

constexpr int kPageWidest = 30'000;
constexpr std::size_t kValueBytes = std::size_t{8} << 20U;  // maximum size of all messages' fields

constexpr std::string_view kPageStyle =
    "body{font:15px/1.5 system-ui,sans-serif;margin:0;color:var(--text);background:var(--plot)}main{padding:0 1.2rem 2rem}"
    "a{color:var(--accent)}h1{font-size:1.3rem;margin:.8rem 0 .2rem}h2{font-size:1.05rem;margin:1.4rem 0 .4rem}"
    ".sum{color:var(--dim);margin:.1rem 0 .6rem}.warn{color:var(--bad)}"
    ".frame{display:flex;border:1px solid var(--border);border-radius:4px;overflow:hidden}"
    ".names{flex:none;border-right:1px solid var(--border)}.scroll{overflow-x:auto;flex:auto}svg{display:block}"
    ".bar{display:flex;gap:.4rem;align-items:center;margin:.4rem 0}.bar span{color:var(--dim);margin-left:.6rem;font-size:.85rem}"
    "button{font:inherit;color:inherit;padding:.1rem .7rem;border:1px solid "
    "var(--border);border-radius:4px;background:var(--raised)}"
    ".what.follows{position:sticky;bottom:0}.what{background:var(--panel);border:1px solid "
    "var(--border);border-radius:4px;margin-top:.6rem;"
    "padding:.4rem .8rem;height:9rem;overflow:auto;font:13px/1.45 ui-monospace,Menlo,Consolas,monospace}"
    ".what b{display:block}.what pre{margin:.2rem 0;white-space:pre-wrap;font:inherit}.what a{display:block;cursor:pointer}"
    "table{border-collapse:collapse;font-size:.9rem;margin-bottom:.6rem}"
    "td,th{text-align:left;vertical-align:top;padding:.15rem 1rem .15rem 0;border-bottom:1px solid var(--grid)}"
    ".story td{border:0;padding:0 1rem 0 0;overflow-wrap:anywhere}.story td:not(:last-child){white-space:nowrap}"
    "td.bad{color:var(--bad);font-weight:bold}td.good{color:var(--good)}"
    "[data-e],[data-m]{cursor:pointer}.m:hover{stroke-width:3}"
    ".picked .m,.picked .e,.picked .op{opacity:.5}#labels{pointer-events:none}#labels "
    ".small{font-size:11.5px;stroke-opacity:1;stroke-width:4px}"
    "#labels .label{font-size:11px;fill:var(--text)}"
    ".dense .m{opacity:.13;stroke-width:.7;marker-end:none}.dense .m.lost{stroke:var(--bad)}.dense .e{r:1.5px;stroke:none}"
    ".dense .sync,.dense .mark{display:none}"
    ".picked .past{opacity:1}.picked:not(.dense) .m.past{stroke-width:2.4}.e.past{stroke:var(--past);stroke-width:1.5}"
    ".e.self{stroke:var(--self);stroke-width:2.5}";

// For a frame in another page: there are no margins, and the details of an event are below the diagram, not above it. The outer
// page adds "#dark" to the address if it is dark.
constexpr std::string_view kEmbedStyle =
    "main{padding:0 .4rem}body{font-size:14px}.what,.what.follows{position:static;height:7.5rem}.warn{margin:.2rem 0}.bar "
    "span{display:none}"
    ".legend{overflow-x:auto}";

constexpr std::string_view kPageScript =
#include "sim/export/page.js.inc"
    ;

/// JSON inside an HTML element. Characters that could end the element or begin a comment are escaped. The two code points that
/// HTML forbids are escaped too.
std::string for_script(std::string_view text) {
  std::string out;
  while (!text.empty()) {
    const char32_t code = take_code(text);
    if (code == '<') {
      out += "\\u003c";
    } else if (code == 0xFFFEU || code == 0xFFFFU) {
      out += code == 0xFFFEU ? "\\ufffe" : "\\uffff";
    } else {
      append_code(out, code);
    }
  }
  return out;
}

class Page {
 public:
  Page(const Selection& s, std::uint64_t most, bool embed, Writer& out)
      : s_(s), timeline_(*s.timeline), out_(out), embed_(embed), diagram_(Diagram::of(s, most, kPageWidest)) {
    diagram_.scripted = true;
    find_values();
    notice_ = joined(joined(s.notice, diagram_.notice), values_notice_);
  }

  std::string write() {
    const std::string title = xml(title_of(s_));
    out_ +=
        "<!doctype html>\n<html lang=\"en\"><head><meta charset=\"utf-8\"><meta name=\"viewport\" content=\"width=device-width\">"
        "<title>" +
        title + "</title>\n<style>";
    out_ += "html{" + colour_variables(kLightPalette) + "}html.dark{color-scheme:dark;" + colour_variables(kDarkPalette) + "}";
    out_ += kPageStyle;
    out_ += diagram_style();
    if (embed_) out_ += kEmbedStyle;
    out_ += std::string("</style>\n</head><body") + (embed_ ? " class=\"embed\"" : "") + "><main>\n";
    if (embed_) {
      write_violation();
      write_diagram();
      write_decisive();
    } else {
      out_ += "<h1>" + xml(timeline_.scenario) + ", seed " + number(timeline_.seed) + "</h1>\n";
      write_summary();
      write_story();
      write_decisive();
      write_diagram();
      write_claims();
      write_list(timeline_.undecided ? "Not checked: the verdict is undecided" : "Not checked", timeline_.not_checked);
      write_list("Assumed", timeline_.assumed);
      write_faults();
    }
    write_data();
    out_ += "<script>";
    out_ += kPageScript;
    out_ += "</script>\n</main></body></html>\n";
    return notice_;
  }

 private:
  /// Finds out for how many events there is room to keep their fields.
  void find_values() {
    std::size_t bytes = 0;
    for (const std::uint32_t n : s_.events) {
      bytes += timeline_.value_of(n).size();
      if (bytes > kValueBytes) break;
      ++with_values_;
    }
    if (with_values_ < s_.events.size())
      values_notice_ =
          "Only the first " + number(std::uint64_t{with_values_}) + " events have their messages' fields on this page.";
  }

  void write_violation() {
    if (!timeline_.notice.empty()) out_ += "<p class=\"warn\">" + xml(timeline_.notice) + "</p>\n";
    const auto violated = std::find_if(timeline_.claims.begin(), timeline_.claims.end(),
                                       [](const Timeline::Claim& claim) { return claim.status == "violated"; });
    if (violated == timeline_.claims.end()) return;
    out_ += "<p class=\"warn\">Violated: " + xml(violated->name) +
            (violated->message.empty() ? "" : ": " + xml(violated->headline())) + "</p>\n";
  }

  void write_summary() {
    out_ += "<p class=\"sum\">" + number(std::uint64_t{s_.events.size()}) + " events at " +
            number(std::uint64_t{diagram_.lanes.size()}) + " nodes, " + clock(s_.from) + " to " + clock(s_.until) + " of " +
            clock(timeline_.end) + "</p>\n";
    write_violation();
    if (!notice_.empty()) out_ += "<p class=\"warn\">" + xml(notice_) + "</p>\n";
  }

  void write_diagram() {
    std::string legend;
    const int width = embed_ ? 640 : 1100;
    const int height = draw_legend(diagram_, width, legend);
    out_ += "<div class=\"legend\"><svg width=\"" + number(width + 10) + "\" height=\"" + number(height + 4) + "\">" +
            diagram_heads() + legend + "</svg></div>\n";
    out_ +=
        "<div class=\"bar\"><button id=\"out\">zoom out</button><button id=\"in\">zoom in</button>"
        "<button id=\"fit\">whole run</button><button id=\"one\">reset</button>"
        "<span>point at an event or message for details; click for its causes; double-click to zoom in</span></div>\n";
    out_ += "<div class=\"frame\"><svg class=\"names\" width=\"" + number(diagram_.names) + "\" height=\"" +
            number(diagram_.height) + "\">\n";
    draw_names(diagram_, out_);
    out_ += "</svg>\n<div class=\"scroll\"><svg id=\"plot\" width=\"" + number(diagram_.width) + "\" height=\"" +
            number(diagram_.height) + "\">\n";
    draw_plot(diagram_, out_);
    out_ += "</svg></div></div>\n<div class=\"what\" id=\"what\">Point at an event or a message to read it here.</div>\n";
  }

  void go(std::uint32_t event, std::string_view text) {
    out_ += event != 0 && s_.has(event) ? "<a href=\"#plot\" data-go=\"" + number(event) + "\">" + xml(text) + "</a>" : xml(text);
  }

  void write_story() {
    using Line = Timeline::Story::Line;
    if (timeline_.story.lines.empty()) return;
    out_ += "<table class=\"story\"><tr><th>event</th><th>time</th><th>node</th><th>what happens</th></tr>\n";
    for (const Line& line : timeline_.story.lines) {
      const bool is_fault = line.kind == Line::Kind::fault || line.kind == Line::Kind::lost_message;
      out_ += "<tr><td>";
      go(timeline_.number_here(line.event), number(line.event));
      out_ += "</td><td>" + clock(line.at) + "</td><td>" + xml(line.node) + (is_fault ? "</td><td class=\"warn\">" : "</td><td>") +
              xml(line.text) + "</td></tr>\n";
    }
    out_ += "</table>\n";
    if (!timeline_.story.left_out.empty()) out_ += "<p class=\"sum\">Left out: " + xml(timeline_.story.left_out) + ".</p>\n";
  }

  /// The most decisive event has the class "first". The page opens there.
  void write_decisive() {
    if (timeline_.decisive.empty()) return;
    out_ +=
        "<table><tr><th>decisive event</th><th>when</th><th>what</th><th>how often it fails if the run goes on with other "
        "random choices</th></tr>\n";
    for (const Timeline::Decisive& decisive : timeline_.decisive) {
      out_ += &decisive == timeline_.most_decisive() ? "<tr class=\"first\"><td>" : "<tr><td>";
      go(decisive.event, number(decisive.event));
      out_ += "</td><td>" + clock(timeline_.event(decisive.event).at) + "</td><td>" + xml(timeline_.describe(decisive.event)) +
              "</td><td>" + decisive.text() + "</td></tr>\n";
    }
    out_ += "</table>\n";
  }

  void write_claims() {
    if (timeline_.claims.empty()) return;
    out_ += "<h2>Claims</h2>\n<table><tr><th>verdict</th><th>claim</th><th>kind</th><th>when</th><th>why</th></tr>\n";
    for (const Timeline::Claim& claim : timeline_.claims) {
      const bool good = claim.status == "holds" || claim.status == "reached";
      out_ += std::string("<tr><td class=\"") +
              (claim.status == "violated" ? "bad"
               : good                     ? "good"
                                          : "open") +
              "\">" + xml(claim.status) + "</td><td>" + xml(claim.name) + "</td><td>" + xml(claim.kind) + "</td><td>";
      if (claim.event != 0 || !claim.node.empty())
        go(claim.event, clock(claim.at) + (claim.node.empty() ? "" : " at " + claim.node));
      out_ += "</td><td>" + xml(claim.message) + "</td></tr>\n";
    }
    out_ += "</table>\n";
  }

  void write_list(const std::string& title, const std::vector<std::string>& lines) {
    if (lines.empty()) return;
    out_ += "<h2>" + title + "</h2>\n<table>";
    for (const std::string& line : lines) out_ += "<tr><td>" + xml(line) + "</td></tr>\n";
    out_ += "</table>\n";
  }

  void write_faults() {
    if (s_.faults.empty()) return;
    out_ += "<h2>Faults</h2>\n<table><tr><th>from</th><th>to</th><th>fault</th></tr>\n";
    for (const std::uint32_t i : s_.faults) {
      const Timeline::Fault& fault = timeline_.faults[i];
      out_ += "<tr><td>";
      go(fault.begin_event, clock(fault.begin));
      out_ += "</td><td>";
      if (fault.end_event != 0 && fault.end != fault.begin) {
        out_ += clock(fault.end);
      } else if (fault.end != fault.begin) {
        out_ += "the end";
      }
      out_ += "</td><td>" + xml(fault.text) + "</td></tr>\n";
    }
    out_ += "</table>\n";
  }

  void write_data() {
    out_ += "<script type=\"application/json\" id=\"data\">{\"events\":[\n";
    for (std::size_t i = 0; i < s_.events.size(); ++i) {
      const std::uint32_t n = s_.events[i];
      const Timeline::Event& event = timeline_.event(n);
      const std::string value = i < with_values_ ? packets::without_bytes(timeline_.value_of(n)) : "";
      std::string line = i == 0 ? "[" : ",\n[";
      line += number(n) + "," + number(event.cause) + "," + json(clock(event.at) + ", " + timeline_.describe(n)) + "," +
              (value.empty() ? "null" : valid(value));
      line += "," + (event.kind == RecordKind::deliver ? number(event.message) : "null") + "]";
      out_ += for_script(line);
    }
    out_ += "\n],\"messages\":{";
    bool first = true;
    for (const std::uint32_t i : s_.messages) {
      const Timeline::Message& m = timeline_.messages[i];
      out_ += for_script((first ? "\n\"" : ",\n\"") + number(i) + "\":[" + number(m.cause) + "," + number(m.event) + "," +
                         json(message_text(timeline_, m)) + "]");
      first = false;
    }
    out_ += "\n},\"asides\":{";
    for (std::size_t i = 0; i < s_.asides.size(); ++i) {
      const Timeline::Aside& aside = timeline_.asides[s_.asides[i]];
      const bool more = i > 0 && timeline_.asides[s_.asides[i - 1]].event == aside.event;
      if (!more) out_ += std::string(i == 0 ? "\n\"" : "],\n\"") + number(aside.event) + "\":[";
      out_ += for_script((more ? "," : "") + json(enum_name(aside.kind) + ": " + aside.text));
    }
    out_ += std::string(s_.asides.empty() ? "" : "]") + "\n}";
    out_ += ",\"range\":[" + number(s_.from.ns) + "," + number(s_.until.ns) + "]";
    out_ += ",\"padding\":" + number(diagram_.x10(s_.from) / 10);
    const std::uint32_t last = s_.events.empty() ? 0 : s_.events.back();
    if (timeline_.number_in_run(last) != last) out_ += ",\"skipped\":" + number(timeline_.number_in_run(last) - last);
    out_ += "}</script>\n";
  }

  const Selection& s_;
  const Timeline& timeline_;
  Writer& out_;
  bool embed_;
  Diagram diagram_;
  std::size_t with_values_ = 0;
  std::string values_notice_;
  std::string notice_;
};

}  // namespace

std::string write_html(const Selection& selection, std::uint64_t most, bool embed, Writer& out) {
  return Page(selection, most, embed, out).write();
}

}  // namespace sim::exports
