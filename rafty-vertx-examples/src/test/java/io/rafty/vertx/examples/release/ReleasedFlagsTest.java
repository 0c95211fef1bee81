package io.rafty.vertx.examples.release;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.rafty.vertx.examples.KeyValueClient;
import io.rafty.vertx.examples.Programs;
import io.rafty.vertx.kv.KeyValueStateMachine;
import io.rafty.vertx.testkit.StateMachineCheck;
import io.vertx.core.json.Json;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.AbstractMap;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Properties;
import java.util.Set;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The commands, flags, variables and exit codes of {@code rafty}, the example, its client, and the test kit. */
@Tag("full")
class ReleasedFlagsTest {

  /** Matches a flag where the help defines it, but not where a description mentions it. */
  private static final Pattern FLAG = Pattern.compile("(?m)^ {2,6}(?:(-\\w), )?(--[\\w-]+)(\\[=|=)?");
  private static final Pattern COMMAND = Pattern.compile("(?m)^ {2}([a-z]+) ");
  private static final Pattern EXIT_CODE = Pattern.compile("(?m)^ {1,4}(\\d+) ");

  /**
   * A sample value for each flag that configures a single server of the example. Each such flag also has an environment
   * variable.
   */
  private static final Map<String, String> OF_ONE_SERVER = Map.of("id", "b", "host", "127.0.0.1", "port", "9000",
    "address", "b:9000", "peers", "c:1, d:2", "client-port", "9001", "data", "folder", "tls", "keys");

  private final Listing listing = new Listing();

  @Test
  void everyReleasedFlagIsKept() throws IOException {
    for (String program : List.of("rafty", "kv")) {
      String commands = section(listHelp(program), "Commands:").replaceFirst("(?s)Exit codes:.*", "");
      COMMAND.matcher(commands).results().forEach(command -> listHelp(program + " " + command.group(1)));
    }
    listVariableOfClient();
    listExample();
    List.of("rafty.test.seed", "rafty.test.seeds").forEach(this::listPropertyOfTestKit);
    listing.assertKeeps("flags.txt");
  }

  /** These programs derive their help from what they accept. */
  private String listHelp(String command) {
    Programs.End help = Programs.run(List.of((command + " --help").split(" ")), new AbstractMap<>() {
      @Override
      public String get(Object variable) {
        listing.add(command, "variable " + variable);
        return null;
      }

      @Override
      public Set<Entry<String, String>> entrySet() {
        return Set.of();
      }
    });
    assertEquals(0, help.code(), help::toString);
    for (MatchResult flag : FLAG.matcher(help.out()).results().toList()) {
      if (flag.group(1) != null) {
        listing.add(command, "flag " + flag.group(1) + " for " + flag.group(2));
      }
      Stream.of("without", "with").filter(form -> "[=".equals(flag.group(3))
          || form.equals(flag.group(3) == null ? "without" : "with"))
        .forEach(form -> listing.add(command, "flag " + flag.group(2) + " " + form + " a value"));
    }
    EXIT_CODE.matcher(section(help.out(), "Exit codes:")).results()
      .forEach(code -> listing.add(command, "exit code " + code.group(1)));
    return help.out();
  }

  private static String section(String help, String heading) {
    return help.contains(heading) ? help.substring(help.indexOf(heading)) : "";
  }

  /**
   * Lists {@code RAFTY_SERVERS} if the client's help shows its value as the default. The client runs in a separate
   * process, because a variable cannot be set for this process.
   */
  private void listVariableOfClient() throws IOException {
    ProcessBuilder help = new ProcessBuilder(Path.of(System.getProperty("java.home"), "bin", "java").toString(),
      "-XX:TieredStopAtLevel=1", "-cp", System.getProperty("java.class.path"), KeyValueClient.class.getName(),
      "--help");
    help.environment().put("RAFTY_SERVERS", "fromvariable");
    if (new String(help.redirectErrorStream(true).start().getInputStream().readAllBytes(), StandardCharsets.UTF_8)
      .contains("fromvariable")) {
      listing.add("kv", "variable RAFTY_SERVERS");
    }
  }

  /**
   * Lists the property if {@link StateMachineCheck} reads it. The check proves that by rejecting a value that is not a
   * number, which it does before it runs any seed.
   */
  private void listPropertyOfTestKit(String name) {
    Properties before = (Properties) System.getProperties().clone();
    System.clearProperty("rafty.test.seed");
    System.setProperty(name, "some");
    try {
      String refusal = assertThrows(RuntimeException.class,
        StateMachineCheck.create(server -> KeyValueStateMachine.create())::run).getMessage();
      if (refusal.contains(name + " ")) {
        listing.add("test kit", "property " + name);
      }
    } finally {
      System.setProperties(before);
    }
  }

  /**
   * Lists the effect of each flag of the example. Its help is written by hand, so the help does not prove that a flag
   * works.
   */
  private void listExample() {
    List<String> one = List.of("--id", "a");
    OF_ONE_SERVER.forEach((name, value) -> {
      List<String> others = name.equals("id") ? List.of() : one;
      String variable = "RAFTY_" + name.toUpperCase(Locale.ROOT).replace('-', '_');
      listEffect("flag --" + name, one, Programs.understood(with(others, "--" + name, value), Map.of()));
      listEffect("variable " + variable, one, Programs.understood(others, Map.of(variable, value)));
    });
    List<String> many = List.of();
    for (String flag : List.of("--servers 2", "--base-port 9000", "--base-port=9000", "--data folder", "--tls keys",
      "--metrics", "--help", "-h")) {
      listEffect("flag " + flag, many, Programs.understood(List.of(flag.split(" ")), Map.of()));
    }
    for (List<String> least : List.of(one, many)) {
      summary(Programs.understood(least, Map.of())).forEach((name, value) -> {
        if (name.matches("servers|metrics|last\\.(nodeId|host|port|peers|dataFolder)")) {
          listing.add("example", "with " + least + ", " + name + " is " + value);
        }
      });
    }
  }

  private static List<String> with(List<String> args, String... more) {
    List<String> all = new ArrayList<>(args);
    all.addAll(List.of(more));
    return all;
  }

  private void listEffect(String cause, List<String> without, JsonObject understood) {
    if (understood.containsKey("refused")) {
      return;
    }
    Map<String, Object> before = summary(Programs.understood(without, Map.of()));
    summary(understood).forEach((name, value) -> {
      if (!value.equals(before.get(name))) {
        listing.add("example", cause + " sets " + name + " to " + value);
      }
    });
  }

  /** Returns the number of servers, and the options of the last server. */
  private static Map<String, Object> summary(JsonObject understood) {
    JsonArray servers = understood.getJsonArray("servers", new JsonArray());
    Map<String, Object> summary = Listing.flat(understood.copy().put("servers", servers.size())
      .put("last", servers.isEmpty() ? new JsonObject() : servers.getJsonObject(servers.size() - 1)));
    summary.replaceAll((name, value) -> Json.encode(value).replace("\\\\", "/"));
    return summary;
  }
}
