package io.rafty.vertx.tool;

import io.rafty.vertx.tool.internal.terminal.ExitCode;
import io.rafty.vertx.tool.internal.terminal.ToolException;
import picocli.AutoComplete;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

@Command(name = "completion", description = {"Prints a script that completes commands and options in a shell.",
  "  source <(rafty completion bash)    in ~/.bashrc",
  "  source <(rafty completion zsh)     in ~/.zshrc",
  "  rafty completion fish | source     in ~/.config/fish/config.fish"})
final class CompletionCommand implements Runnable {

  @Spec
  private CommandSpec spec;

  @Parameters(paramLabel = "SHELL", description = "bash, zsh or fish")
  private String shell = "";

  @Override
  public void run() {
    spec.commandLine().getOut().print(switch (shell) {
      case "bash", "zsh" -> AutoComplete.bash("rafty", spec.root().commandLine());
      case "fish" -> fish();
      default -> throw new ToolException(ExitCode.USAGE, "unknown shell '" + shell + "': choose bash, zsh or fish");
    });
  }

  private String fish() {
    StringBuilder script = new StringBuilder();
    spec.root().subcommands().forEach((name, command) -> {
      script.append(fish("__fish_use_subcommand", "-f -a " + name,
        command.getCommandSpec().usageMessage().description()));
      command.getCommandSpec().options().forEach(option -> script.append(fish("__fish_seen_subcommand_from " + name,
        "-l " + option.longestName().substring(2) + (option.arity().min() > 0 ? " -r" : ""), option.description())));
    });
    return script.toString();
  }

  private static String fish(String condition, String what, String[] description) {
    return "complete -c rafty -n '" + condition + "' " + what + " -d '" + description[0].replace("'", "\\'") + "'\n";
  }
}
