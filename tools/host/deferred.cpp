// Parts of the host that few runs need. Each function passes its call on to the one of the same name in a module.
#include "sim/consistency/families.hpp"
#include "tools/host/files/arrivals.hpp"
#include "tools/host/files/image_files.hpp"
#include "tools/host/files/window_svg.hpp"
#include "tools/host/modules/loader.hpp"

void sim::check::faultline_judge_other(const Question& question, const Recorded& recorded, const Limits& limits,
                                       Result<Judgement>& out) {
  static const auto judge = reinterpret_cast<decltype(&faultline_judge_other)>(cli::tool_function("checkers", __func__));
  judge(question, recorded, limits, out);
}

void sim::cli::faultline_inline_arrivals(Value& scenario, const std::string& path, const Value& options, const NamedFiles& files,
                                         std::vector<Error>& errors) {
  static const auto read = reinterpret_cast<decltype(&faultline_inline_arrivals)>(tool_function("arrivals", __func__));
  read(scenario, path, options, files, errors);
}

void sim::cli::faultline_provide_image(const WantedImage& wanted, Result<std::string>& id) {
  static const auto provide = reinterpret_cast<decltype(&faultline_provide_image)>(tool_function("images", __func__));
  provide(wanted, id);
}

void sim::cli::faultline_draw_svg(RunSource& source, const WantedSvg& wanted, DrawnSvg& out) {
  static const auto draw = reinterpret_cast<decltype(&faultline_draw_svg)>(tool_function("view", __func__));
  draw(source, wanted, out);
}
