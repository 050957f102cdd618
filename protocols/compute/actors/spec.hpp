// Actors for the command line: settings, claims, mutants. spec_of() makes a protocol of your own actors.
#pragma once

#include <array>
#include <string>
#include <vector>

#include "protocols/compute/actors/journal.hpp"
#include "protocols/compute/actors/node.hpp"
#include "sim/check/spec.hpp"

namespace protocols::actors {

/// The settings of a protocol whose programs are these actors. One may have `static std::string wrong(const Config&)`.
template <class... Programs>
struct ConfigOf : Config {
  ConfigOf() { program = names().front(); }
  static std::vector<std::string> names() { return {kebab(Programs::type_name())...}; }

  std::string wrong() const {
    std::string out = "\"program\": found \"" + program + "\", " + sim::expected_one_of(program, names());
    ((program == kebab(Programs::type_name()) ? void(out = wrong_for<Programs>()) : void()), ...);
    return out.empty() ? Config::wrong() : out;
  }
  static Node make(const ConfigOf& config, Mutant mutant) {
    Behaviour first;
    ((config.program == kebab(Programs::type_name()) ? void(first = Behaviour::of(Programs{})) : void()), ...);
    return {config, mutant, std::move(first)};
  }

 private:
  template <class Program>
  std::string wrong_for() const {
    if constexpr (requires(const Config& config) { Program::wrong(config); }) return Program::wrong(*this);
    return {};
  }
};

/// `programs` is the doc of the setting `program`.
std::vector<sim::check::FieldDoc> setting_docs(std::string_view programs);
void add_claims_and_measures(sim::check::Spec<Node>& spec);

/// Each node spawns one of these actors, with the name "root". The setting `program` chooses it by the name of its type in
/// kebab-case. The default is the first.
template <class... Programs>
sim::check::Spec<Node> spec_of(std::string_view name, std::string_view summary) {
  using Settings = ConfigOf<Programs...>;
  std::string programs;
  for (const std::string& one : Settings::names()) programs += (programs.empty() ? "the first actor of each node: " : ", ") + one;
  sim::check::Spec<Node> out(name, summary);
  out.config<Settings, Mutant, &Settings::make>(setting_docs(programs));
  add_claims_and_measures(out);
  return out;
}

/// The protocol "actors", with the stock programs.
sim::check::Spec<Node> spec();
/// The protocol "actors-journal".
sim::check::Spec<Journal> journal_spec();

}  // namespace protocols::actors
