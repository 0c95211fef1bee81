package io.rafty.vertx;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.DynamicTest.dynamicTest;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;

/** Each kind of input has one reader. Neither the library nor an example goes around it. */
class OnePlaceTest {

  private static final String IN_ROUTES = "io.vertx.ext.web.Rout|.routes(";

  private static final List<Rule> RULES = List.of(
    new Rule("System.get|Boolean.get|Integer.get|Long.get|${|environment|variables",
      "System\\.get(env|Properties)\\(\\)\\s*\\.(?!put)|System\\.getenv\\([^)]|\\$\\{(env|sys):"
      + "|(System\\.getProperty|Boolean\\.getBoolean|Integer\\.getInteger|Long\\.getLong)"
      + "\\((?!\"(java|sun|user|os|file|line|path|vertx)\\.)|(environment|variables(\\(\\))?)\\.get(OrDefault)?\\(",
      // the variables of the C library mean what they mean there; the command line chooses which go to Settings
      "Settings ResolvConf remote/ServerOptions",
      "reads a setting by itself: use Settings.of(System.getenv()).text(name), or Settings.of(System.getProperties()),"
        + " and Settings.whole or Settings.list for its value",
      "System.getenv(\"A\")", "System.getenv().get(\"A\")", "System.getProperty(NAME)", "\"${env:A}\"",
      "Boolean.getBoolean(\"rafty.a\")", "context.variables().get(\"A\")"),
    new Rule("HostAndPort|\":\"|':'|.matches(\"|127.0.0.1:",
      "HostAndPort\\.parse|\\.replace\\(\"127|(?i:address|peer|server|host|authority)\\w*(\\(\\))?"
      + "\\.(split|indexOf|lastIndexOf)\\([\"']:[\"']|\\.matches\\(\"[^\"]*:(\\\\\\\\d|\\[0-9])[+{]",
      "Addresses",
      "takes an address apart: use PeerAddress.parse, whose results compare by meaning; in the protocol and the node,"
        + " use Addresses.parse and Addresses.same",
      "a.replace(\"127.0.0.1:\", b)", "server.split(\":\")",
      "member.address().lastIndexOf(':')", "text.matches(\".+:\\\\d+\")"),
    // servers also compare texts that they have sent each other, but a command always has what a person has typed
    new Rule("package io.rafty.vertx.tool", "address\\(\\)\\.equals\\(", "Addresses",
      "compares addresses as text: use Addresses.same", "package io.rafty.vertx.tool; member.address().equals(typed)"),
    new Rule(IN_ROUTES, "BodyHandler\\.create|\\.bodyHandler\\(|context\\.body\\(\\)|request\\(\\)\\.body\\("
      + "|new JsonObject\\(body\\)|\\bbody\\.to(String|Json\\w*)\\(|Json\\.decodeValue\\(",
      "Bodies",
      "reads a body by itself: use Bodies.read or Bodies.readText, and WrittenJson.ofBody(body, example) for JSON",
      "BodyHandler.create()", "context.body().asString()", "new JsonObject(body)", "body.toString()"),
    new Rule(IN_ROUTES, "\\b(context|request|response)(\\.response)?(\\(\\))?(\\s*\\.(set|put)\\w+\\([^;]*?\\))?\\s*"
      + "(\\.end\\((?!\\))|::end\\b)|\"text/plain",
      // these answer in formats of their own, and name the type
      "Bodies Statuses RaftRouter ServerExchange ServerSentEvents Watching",
      "answers by itself: use Bodies.answerText(context, text), Bodies.answer(context, bytes) or context.json(object)",
      "context.end(name)", "onSuccess(context::end)", "context.response().setStatusCode(200).end(name)"),
    new Rule("InetAddress|Dns|Connection(|Client(|ClientBuilder(",
      "InetAddress\\.get(All)?ByName\\(|createDnsClient\\(|DnsNameResolver|\\.openConnection\\("
      + "|\\.create(Http|Net)Client\\(|\\.httpClientBuilder\\(",
      // the command line leaves names to the system itself, a training uses none, and the others use NameResolver
      "NameLookup tool/remote/Server examples/TrainingRun HttpPeers HttpTransport MemberProbe",
      "resolves names by itself: use NameResolver.lookUp, or wrap the client with NameResolver.following",
      "InetAddress.getByName(host)", "vertx.createDnsClient()", "vertx.createHttpClient()"));

  /**
   * Code that is forbidden.
   *
   * @param marks   the rule holds for files that have one of these texts, between bars; that saves most of the time
   * @param owners  the classes that may have this code, between blanks
   * @param samples each breaks the rule
   */
  private record Rule(List<String> marks, Pattern code, List<String> owners, String advice, List<String> samples) {

    Rule(String marks, String code, String owners, String advice, String... samples) {
      this(List.of(marks.split("\\|", -1)), Pattern.compile(code), List.of(owners.split(" ")), advice,
        List.of(samples));
    }

    List<String> brokenBy(SourceFile file) {
      return marks.stream().noneMatch(file.text()::contains)
        || owners.stream().anyMatch(owner -> file.path().endsWith("/" + owner + ".java")) ? List.of()
        : TidyRules.found(file, file.text(), code, advice);
    }
  }

  @Test
  void nothingGoesAroundTheOnePlace() throws IOException {
    List<SourceFile> files = new ArrayList<>();
    for (String folder : Stream.concat(SourceFile.MODULES.stream().map(module -> "rafty-vertx/" + module),
      Stream.of("rafty-vertx-examples", "rafty-vertx-examples/starter")).toList()) {
      try (Stream<Path> all = Files.walk(SourceFile.root().resolve(folder + "/src/main/java"))) {
        for (Path file : all.filter(Files::isRegularFile).toList()) {
          String text = Files.readString(file);
          files.add(new SourceFile(SourceFile.root().relativize(file).toString().replace('\\', '/'), text, text));
        }
      }
    }
    assertFalse(files.isEmpty());
    assertEquals("", String.join("\n", RULES.stream()
      .flatMap(rule -> files.stream().flatMap(file -> rule.brokenBy(file).stream())).toList()));
  }

  @TestFactory
  Stream<DynamicTest> eachWayAroundIsFound() {
    return RULES.stream().flatMap(rule -> rule.samples.stream().map(sample -> dynamicTest(sample, () -> assertFalse(
      rule.brokenBy(SourceFile.of("a/Sample.java", "import io.vertx.ext.web.Router; " + sample)).isEmpty()))));
  }
}
