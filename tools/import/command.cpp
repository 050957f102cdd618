// simulate import: makes a scenario from files of a real system. Their content says how they are read.
#include "tools/import/command.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <filesystem>

#include "sim/core/parse_json.hpp"
#include "sim/core/tree.hpp"
#include "sim/scenario/scenario.hpp"
#include "tools/host/files/scenario_document.hpp"
#include "tools/host/files/scenario_file.hpp"
#include "tools/host/os/outputs.hpp"
#include "tools/host/os/terminal.hpp"
#include "tools/host/report/screen.hpp"
#include "tools/host/report/together.hpp"
#include "tools/host/report/words.hpp"
#include "tools/import/report.hpp"
#include "tools/traces/documents.hpp"

namespace sim::cli {

namespace {

void complain_of(const std::string& path, const Error& error) {
  complain(fmt::format("{}: {}{}{}", path, error.where, error.where.empty() ? "" : ": ", spans::printable(error.what)));
}

/// A file, and the beginning by which its kind is told.
struct Peeked {
  std::string path;
  std::string head{};
  std::optional<InputFile> pipe{};  ///< it cannot be opened again
  bool manifests = false;           ///< also a scenario that names some
};

Peeked peek(const std::string& path) {
  constexpr std::size_t kHead = std::size_t{1} << 16U;
  std::error_code none;
  Peeked out{path};
  auto file = std::filesystem::is_directory(path, none) ? Error{} : imports::open_traces(path);
  std::string head(kHead, '\0');
  std::size_t filled = 0;
  for (std::size_t got = 1; file && got > 0 && filled < kHead; filled += got)
    got = file->read(head.data() + filled, kHead - filled);
  head.resize(filled);
  const auto has = [&](std::string_view word) { return head.find(word) != std::string::npos; };
  const bool traces = imports::is_binary(head) || has("\"traceId\"") || has("\"traceID\"") || has("\"resourceSpans\"") ||
                      has("\"resourceLogs\"") || has("\"resourceMetrics\"");
  out.manifests = !traces && (means_manifests(path, head) || has("\"manifests\""));
  if (!file || (path != "-" && std::filesystem::is_regular_file(path, none))) return out;
  out.head = std::move(head);
  out.pipe = *std::move(file);
  return out;
}

bool read_recording(std::vector<Peeked>& files, imports::Recording& recording) {
  const Waiting waiting("reading the traces");
  for (Peeked& peeked : files) {
    const std::string& path = peeked.path;
    const std::size_t before = recording.spans.size() + recording.edges.size();
    auto file = peeked.pipe ? Result<InputFile>(*std::move(peeked.pipe)) : imports::open_traces(path);
    std::optional<Error> error =
        file ? imports::read_documents(*file, recording, peeked.head) : Error{"", "cannot read it: " + file.error().what};
    if (!error && recording.spans.size() + recording.edges.size() == before)
      error = Error{"", recording.notes.contains(std::string(imports::kOtherSignals))
                            ? "it has no spans, and metrics and logs give no model"
                            : "it has no spans"};
    if (!error && !recording.spans.empty() && !recording.edges.empty())
      error = Error{"", "spans and a list of dependencies cannot be imported together"};
    if (error) {
      complain_of(path, *error);
      return false;
    }
  }
  return true;
}

/// Without `sampled`, the traces say it.
std::optional<Imported> import_traces(std::vector<Peeked>& files, std::optional<double> sampled) {
  imports::Recording recording;
  if (!read_recording(files, recording)) return std::nullopt;
  if (!recording.edges.empty()) return Imported{.model = imports::model_of(recording.edges, recording.names)};
  auto forest = imports::assemble(recording);
  if (!forest) {
    complain_of(files[std::stoul(forest.error().where)].path, {"", forest.error().what});
    return std::nullopt;
  }
  auto model = imports::model_of(*forest, recording.names, sampled.value_or(forest->sampled.value_or(1)));
  if (!model) {
    complain_of(files.front().path, model.error());
    return std::nullopt;
  }
  spans::Summary summary;
  for (const spans::Trace& trace : forest->traces) summary.add(trace);
  return Imported{.model = *std::move(model),
                  .spans = forest->spans,
                  .traces = forest->trace_ids,
                  .recorded = summary.rows(recording.names),
                  .path = summary.slow_path(recording.names)};
}

void note_new_names(imports::Model& model) {
  const std::vector<std::string> names = imports::system_names(model);
  std::string changed;
  for (std::size_t i = 0; i < names.size(); ++i) {
    if (names[i] != model.services[i].name)
      changed += fmt::format(", {} is {}", clipped(spans::printable(model.services[i].name), 60), names[i]);
  }
  if (!changed.empty()) model.assumptions.push_back("in the scenario" + changed);
}

/// Traces may have more than a scenario can hold. Then no file is better than one that does not run.
bool can_run(const std::string& text, const Registry& registry) {
  const auto document = parse_json(text);
  const std::vector<Error> errors = document ? load_scenario(*document, registry).errors : std::vector{document.error()};
  if (!errors.empty()) complain_of("the traces give no valid scenario", errors.front());
  return errors.empty();
}

bool write_scenario(const std::string& path, const std::string& text) { return check_write(path, write_document(path, text)); }

/// Traces among the files give the figures of the images.
Converted convert_peeked(std::vector<Peeked>& files, const ImportOptions& options, const Registry& registry) {
  const auto traces = std::stable_partition(files.begin(), files.end(), [](const Peeked& it) { return it.manifests; });
  // A pipe has been opened, so it must be the file whose text is handed over.
  std::stable_partition(files.begin(), traces, [](const Peeked& it) { return it.pipe.has_value(); });
  std::vector<std::string> paths;
  Value::List traced;
  for (const Peeked& it : files) {
    std::error_code none;
    if (it.pipe && &it != &files.front())
      return {{}, {{it.path, "with manifests, only they can come from a pipe, and only from one"}}};
    it.manifests ? paths.push_back(it.path) : traced.push_back(std::filesystem::absolute(it.path, none).string());
  }
  Peeked& first = files.front();
  const auto text = first.pipe ? first.head + first.pipe->rest() : read_scenario_text(first.path);
  if (!text || (first.pipe && !first.pipe->error().empty()))
    return {{}, {{first.path, "nothing is imported, since it cannot be read whole"}}};
  take_together(paths);
  std::vector<std::string> sets = options.sets;
  if (!traced.empty()) sets.push_back("traces=" + Value(Value::Map{{"files", traced}, {"sampled", options.sampled}}).to_json());
  return scenario_document(first.path, *text, sets, registry);
}

Exit import_manifests(std::vector<Peeked>& files, const ImportOptions& options, const Registry& registry) {
  const Converted whole = convert_peeked(files, options, registry);
  complain_of_files(whole.errors);
  const Loaded loaded = whole.errors.empty() ? load_scenario(whole.scenario, registry) : Loaded{};
  complain_all(files.front().path, loaded.errors);
  if (!loaded.scenario || (!options.out.empty() && !write_scenario(options.out, tree::pretty(whole.scenario)))) return Exit::usage;
  const std::vector<std::string>& remarks = loaded.scenario->remarks;
  std::string text;
  for (const std::string& remark : remarks) text += "- " + wrapped(remark, 78, 2) + "\n";
  if (!options.out.empty()) text += fmt::format("wrote      {}\n", options.out);
  if (options.json) text = json_report({{"assumed", Value::List(remarks.begin(), remarks.end())}, {"scenario", whole.scenario}});
  if (options.out != "-") print(text);
  return Exit::ok;
}

}  // namespace

Exit import_files(const ImportOptions& options, const Registry& registry) {
  const auto sampled = parse_ratio(options.sampled);
  if (!sampled || *sampled == Ratio{} || *sampled > Ratio::one()) {
    complain(fmt::format("--sampled: found \"{}\", expected a share above 0% and at most 100%", options.sampled));
    return Exit::usage;
  }
  if (options.json && options.out == "-") {
    complain("--json and --out - both write to standard output");
    return Exit::usage;
  }
  if (!all_writable({options.out})) return Exit::usage;
  std::vector<Peeked> files;
  files.reserve(options.paths.size());
  for (const std::string& path : options.paths) files.push_back(peek(path));
  if (std::any_of(files.begin(), files.end(), [](const Peeked& it) { return it.manifests; }))
    return import_manifests(files, options, registry);
  if (!options.sets.empty()) {
    complain("--set is for manifests; the scenario of traces can be changed when it runs");
    return Exit::usage;
  }
  const double share = static_cast<double>(sampled->billionths) / 1e9;
  auto imported = import_traces(files, options.sampled_from_traces ? std::nullopt : std::optional(share));
  if (!imported) return Exit::usage;
  note_new_names(imported->model);
  const std::string name =
      options.out.empty() || options.out == "-" ? "imported" : std::filesystem::path(options.out).stem().string();
  const std::string text = imports::scenario_text(imported->model, name);
  if (!options.out.empty() && (!can_run(text, registry) || !write_scenario(options.out, text))) return Exit::usage;
  if (options.out == "-") return Exit::ok;
  const Result<Proof> proof = options.no_check ? Error{"", "--no-check"} : prove(*imported, text, registry);
  print(options.json ? imported_json(*imported, proof) : imported_text(*imported, proof, options.out));
  return Exit::ok;
}

}  // namespace sim::cli
