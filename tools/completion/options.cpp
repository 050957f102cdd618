// The options of `simulate completion`.
#include "tools/completion/command.hpp"

#include <memory>

#include "tools/host/options.hpp"

namespace sim::cli {

void add_completion(CLI::App& app, const std::string& program, Action& chosen) {
  auto shell = std::make_shared<std::string>();
  CLI::App* command = app.add_subcommand("completion", "Print a script that completes commands and options in your shell");
  command->add_option("SHELL", *shell, "Your shell")->check(CLI::IsMember({"bash", "zsh", "fish"}))->required();
  command->footer(
      "\nExamples:\n  source <(simulate completion bash)       # in ~/.bashrc; for zsh in ~/.zshrc, after compinit\n"
      "  simulate completion fish | source        # in ~/.config/fish/config.fish");
  command->callback([&chosen, shell, program] { chosen = [shell, program] { return print_completion(*shell, program); }; });
}

}  // namespace sim::cli
