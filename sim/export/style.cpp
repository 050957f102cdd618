// The colours of a diagram. A style names them as `var(--name)`: a page defines these variables, light and dark, and an SVG file
// gets their values, because drawing programs know no variables.
#include <algorithm>
#include <map>

#include "sim/export/parts.hpp"

namespace sim::exports {

namespace {

constexpr std::string_view kDiagramStyle =
    ".bg{fill:var(--plot)}text{font:12px ui-monospace,Menlo,Consolas,'DejaVu Sans Mono',monospace;fill:var(--text)}"
    ".group{font-weight:bold;fill:var(--dim)}.tick{fill:var(--dim)}.grid{stroke:var(--grid)}.axis{stroke:var(--faint)}"
    ".lane{stroke:var(--faint)}.absent{stroke:var(--border);stroke-dasharray:1 5}.edge{stroke:var(--grid)}"
    ".small{font-size:10.5px;paint-order:stroke;stroke:var(--plot);stroke-opacity:.75;stroke-width:2.5px}"
    ".label{font-size:10px;paint-order:stroke;stroke:var(--plot);stroke-width:3px}"
    ".m{fill:none;stroke-width:1.2}.again{stroke-dasharray:1.5 2.5}.late{stroke-width:2.4}"
    ".lost{stroke-dasharray:5 3;marker-end:url(#cross)}.cross{stroke:var(--bad);stroke-width:1.8}"
    ".e{stroke:var(--plot);stroke-width:.8}.start{fill:var(--self)}.timer{fill:var(--plot);stroke:var(--dim);stroke-width:1.2}"
    ".sync{fill:var(--other)}.shade{fill-opacity:.2}.fault{fill-opacity:.55;stroke:var(--faint);stroke-width:.7}"
    ".crash{fill:var(--down)}.pause{fill:var(--paused)}.parted{fill:var(--cut)}.ill{fill:var(--ailing)}"
    ".op{fill:var(--bar);stroke:var(--rate);stroke-width:.8}.fail{fill:var(--raised);stroke:var(--faint)}"
    ".info,.open{fill:var(--changed);stroke:var(--unsure);stroke-dasharray:4 2}"
    ".violated{stroke:var(--bad);stroke-width:2;stroke-dasharray:7 3}.broken{fill:var(--bad);font-weight:bold}"
    ".reached{stroke:var(--good);stroke-dasharray:2 3}.good{fill:var(--good)}.cut{stroke:var(--text);stroke-width:1.6}"
    ".risk{fill:var(--bad);fill-opacity:.3}.decisive{fill:var(--bad);stroke:var(--plot);stroke-width:1.2}"
    ".note{fill:var(--changed);stroke:var(--unsure);stroke-width:.7}.mark{fill:var(--good);stroke:var(--plot);stroke-width:.7}"
    ".notice{fill:var(--bad)}";

std::string css_colour(Palette::Rgb rgb) {
  std::string out = "#";
  for (unsigned shift = 24; shift > 0; shift -= 4) out += "0123456789abcdef"[rgb >> (shift - 4) & 15U];
  return out;
}

std::map<std::string, Palette::Rgb> variables_of(const Palette& p) {
  std::map<std::string, Palette::Rgb> out{
      {"panel", p.panel},   {"raised", p.raised},   {"border", p.border}, {"text", p.text}, {"dim", p.dim},     {"faint", p.faint},
      {"accent", p.accent}, {"plot", p.plot},       {"grid", p.grid},     {"self", p.self}, {"bad", p.bad},     {"good", p.good},
      {"unsure", p.unsure}, {"changed", p.changed}, {"bar", p.bar},       {"rate", p.rate}, {"other", p.other}, {"down", p.down},
      {"paused", p.paused}, {"cut", p.cut},         {"ailing", p.ailing}, {"past", p.past}};
  for (std::uint32_t i = 0; i < kColors; ++i) out["hue" + number(i)] = i < p.hues.size() ? p.hues[i] : p.other;
  for (std::uint32_t i = 0; i < kRoleColours; ++i) out["role" + number(i)] = role_rgb(p, i);
  return out;
}

}  // namespace

std::string diagram_style() {
  std::string out(kDiagramStyle);
  const auto rule = [&](std::string_view selector, std::string_view property, int i) {
    out.append(selector).append(number(i)).append("{").append(property).append(number(i)).append(")}");
  };
  for (int i = 0; i < kColors; ++i) {
    rule(".t", "stroke:var(--hue", i);
    rule(".f", "fill:var(--hue", i);
  }
  for (int i = 0; i < static_cast<int>(kRoleColours); ++i) rule(".r", "fill:var(--role", i);
  return out;
}

std::string colour_variables(const Palette& palette) {
  std::string out;
  for (const auto& [name, rgb] : variables_of(palette))
    out.append("--").append(name).append(":").append(css_colour(rgb)).append(";");
  return out;
}

std::string with_colours(std::string style, const Palette& palette) {
  for (const auto& [name, rgb] : variables_of(palette)) {
    const std::string variable = "var(--" + name + ")";
    for (std::size_t at = 0; (at = style.find(variable, at)) != std::string::npos;)
      style.replace(at, variable.size(), css_colour(rgb));
  }
  return style;
}

}  // namespace sim::exports
