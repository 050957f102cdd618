#include "protocols/eventual/dynamo/delay.hpp"

namespace protocols::dynamo {

namespace {

std::vector<std::string> words_of(const std::string& text) {
  std::vector<std::string> out(1);
  for (const char c : text) {
    if (c != ' ') {
      out.back() += c;
    } else if (!out.back().empty()) {
      out.emplace_back();
    }
  }
  return out;
}

sim::Result<DelayPart> read_part(const std::string& text) {
  const sim::Error wrong{"", '"' + text + R"(", expected a string like "91.22% pareto 235us 10" or "8.78% exponential 602us")"};
  const std::vector<std::string> words = words_of(text);
  if (words.size() < 3) return wrong;
  DelayPart out;
  out.pareto = words[1] == "pareto";
  if (words.size() != (out.pareto ? 4U : 3U) || (!out.pareto && words[1] != "exponential")) return wrong;
  const auto share = sim::parse_ratio(words[0]);
  const auto time = sim::parse_duration(words[2]);
  if (!share.ok() || !time.ok()) return wrong;
  out.share = *share;
  out.time = *time;
  if (!out.pareto) return out;
  const auto alpha = sim::parse_ratio(words[3]);
  if (!alpha.ok() || *alpha == sim::Ratio{}) return wrong;
  out.alpha = *alpha;
  return out;
}

}  // namespace

sim::Result<Delay> Delay::read(const std::vector<std::string>& texts) {
  Delay out;
  std::uint64_t sum = 0;
  for (const std::string& text : texts) {
    const auto part = read_part(text);
    if (!part.ok()) return part.error();
    out.parts.push_back(*part);
    sum += part->share.billionths;
  }
  if (!texts.empty() && sum != sim::Ratio::kOne)
    return sim::Error{"", "the shares add up to " + sim::to_text(sim::Ratio{sum}) + ", expected 100%"};
  return out;
}

sim::Duration Delay::draw(sim::Rng& rng) const {
  std::uint64_t place = rng.below(sim::Ratio::kOne);
  for (const DelayPart& part : parts) {
    if (place < part.share.billionths)
      return part.pareto ? sim::pareto(rng, part.time, part.alpha) : sim::exponential(rng, part.time);
    place -= part.share.billionths;
  }
  return {};
}

}  // namespace protocols::dynamo
