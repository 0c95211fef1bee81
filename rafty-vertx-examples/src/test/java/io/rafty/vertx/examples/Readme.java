package io.rafty.vertx.examples;

import io.rafty.vertx.examples.Typist.Step;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * A README as steps for a {@link Typist}, who does what a reader does: starts each server in a terminal of its own,
 * waits until the servers have a leader, and types the next command.
 */
final class Readme {

  static final String MAIN = "README.md";
  static final String EXAMPLES = "rafty-vertx-examples/README.md";

  /** The one command that is left out, since it runs this test. {@code .ci/run} runs it. */
  private static final String TESTS = "./mvnw -B verify";

  private static final Pattern BLOCK = Pattern.compile("(?sm)^```(\\w*)\n(.*?)^```$");
  private static final Pattern PORT = Pattern.compile("(?:--port|args=\"\\w \\d+) (\\d+)");
  private static final String FIRST_PORT = "8081";

  private static final String AWAIT_LEADER = """
    until curl -s localhost:%1$s/status | grep -q '"leader":"'; do kill -0 $(cat %1$s.pid) || exit; sleep 0.2; done""";
  private static final String SETTLED_TABLE = """
    until table=$(tail -n 8 %s.log); [ $(grep -cE '(follower|leader) .*:[0-9]+$' <<< "$table") = 5 ]; do sleep 0.2; done
    echo "$table\"""".formatted(FIRST_PORT);

  private final List<Step> steps = new ArrayList<>();
  private final List<String> starting = new ArrayList<>();

  private Readme() {
  }

  static String text(String file) throws IOException {
    return Files.readString(Path.of("..", file));
  }

  /** All commands in order. Those that neither start nor call a server are marked as {@link Step#build}. */
  static List<Step> steps(String file) throws IOException {
    Readme readme = new Readme();
    BLOCK.matcher(text(file)).results().forEach(block -> readme.read(block.group(1), block.group(2)));
    readme.awaitServers();
    return List.copyOf(readme.steps);
  }

  private void read(String language, String block) {
    if (language.equals("shell")) {
      block.lines().filter(line -> !line.equals(TESTS)).forEach(line -> type(line, ""));
    } else if (language.equals("console")) {
      Stream.of(block.split("(?m)^\\$ ")).skip(1).map(part -> part.split("\n", 2))
        .forEach(part -> type(part[0], part[1].strip()));
    } else if (block.startsWith("SERVER")) {
      expect(false, SETTLED_TABLE, block.strip().replaceAll("(follower|leader)( +\\d+){3}|(?<=leader: )\\d", "…"));
    }
  }

  private void type(String command, String shown) {
    if (command.contains("exec:java") || command.startsWith(Launcher.SCRIPT)) {
      start(command);
    } else if (command.startsWith("git clone ")) {
      // not in a subshell, since it also changes the folder
      steps.add(new Step("", true, command + " || exit", ""));
    } else if (command.contains(" jmh ")) {
      expect(true, command + " | tail -n 1 | cut -d . -f 1", command.split(" jmh ")[1] + "Benchmark");
    } else {
      // one more election is one more entry in the log
      expect(!command.contains("curl ") && !command.contains("KeyValueClient"), command,
        shown.replaceAll("(?<=etag: \"|version )\\d+", "…"));
    }
  }

  private void start(String command) {
    String port = PORT.matcher(command).results().map(found -> found.group(1)).findFirst().orElse(FIRST_PORT);
    steps.add(new Step("", false, "%1$s > %2$s.log 2>&1 & echo $! > %2$s.pid".formatted(command, port), ""));
    starting.add(port);
  }

  private void awaitServers() {
    starting.forEach(port -> steps.add(new Step("", false, AWAIT_LEADER.formatted(port), "")));
    starting.clear();
  }

  /** Compares without what a reader does not see: carriage returns, padding, and empty lines at the end. */
  private void expect(boolean build, String command, String shown) {
    awaitServers();
    steps.add(new Step("", build, """
      printed=$(set -o pipefail; %s) || echo "exit code $?"
      echo "$(tr -d '\\r' <<< "$printed" | tr -s ' ' | sed 's/^ //')\"""".formatted(command),
      shown.replaceAll(" +", " ") + "\n"));
  }
}
