package io.rafty.vertx.tool;

import static io.rafty.vertx.Waiting.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.rafty.vertx.Printable;
import io.rafty.vertx.RaftGroups;
import io.rafty.vertx.RaftOptions;
import io.rafty.vertx.RaftVerticle;
import io.rafty.vertx.SecurityOptions;
import io.rafty.vertx.Waiting;
import io.rafty.vertx.http.PeerAddress;
import io.rafty.vertx.kv.KeyValueStateMachine;
import io.rafty.vertx.kv.KvCommand;
import io.rafty.vertx.service.Cell;
import io.rafty.vertx.service.Command;
import io.rafty.vertx.service.Service;
import io.rafty.vertx.service.ServiceNode;
import io.rafty.vertx.tool.internal.terminal.ExitCode;
import io.rafty.vertx.tool.internal.terminal.ToolContext;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.StringWriter;
import java.math.BigDecimal;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** An operator reads the state of a service, with a tool that does not know its classes. */
class DumpTest {

  enum Color { RED, GREEN }

  record Point(int x, int y) {
  }

  sealed interface Status {
  }

  record Draft() implements Status {
  }

  record Live(List<Integer> versions) implements Status {
  }

  record Article(String title, Set<Long> fans, Map<Color, Optional<String>> notes, Map<Point, List<String>> marks,
                 Status status, JsonObject extra, BigDecimal price, Optional<Article> reply) {
  }

  record Blog(Map<Long, Article> articles, Map<String, String> texts, Map<Point, Long> points, Set<String> tags,
              Deque<Point> queue, Cell<Point> origin) {
  }

  record Put(long id, Article article) implements Command<Void> {
  }

  record Name(String key, String text) implements Command<String> {
  }

  record Fill(int from, int count) implements Command<Void> {
  }

  record Odd(Map<String, Long> counts, JsonObject json, Map<Double, Float> fractions) {
  }

  record Odds(Map<Integer, Odd> all) {
  }

  record Swap(Odd odd) implements Command<String> {
  }

  private static final Service<Blog, String> BLOG = Service.create("blog", Blog.class, String.class)
    .command(Put.class, (blog, put, step) -> {
      blog.articles.put(put.id, put.article);
      blog.points.put(new Point(1, 2), put.id);
      blog.tags.add("java");
      blog.queue.add(new Point(3, 4));
      blog.origin.set(new Point(5, 6));
      step.emit("put");
      step.schedule("later", Duration.ofDays(1), new Name("a", "b"));
      return null;
    })
    .command(Name.class, (blog, name, step) -> blog.texts.put(name.key, name.text))
    .command(Fill.class, (blog, fill, step) -> {
      IntStream.range(fill.from, fill.from + fill.count).forEach(i -> blog.texts.put("k" + i, "x".repeat(100)));
      return null;
    });

  private static final String ARTICLE = "{'title':'Zoë','fans':[7,9],'notes':{'RED':null,'GREEN':'ok'},"
    + "'marks':[{'key':{'x':0,'y':1},'value':['a']},{'key':{'x':1,'y':1},'value':[]}],"
    + "'status':{'Live':{'versions':[1,2]}},'extra':{'a':[1,{'b':2.5}]},'price':'19.90',"
    + "'reply':{'title':'','fans':[],'notes':{},'marks':[],'status':{'Draft':{}},'extra':{},'price':'0','reply':null}}";

  @TempDir
  private Path folder;

  private static Buffer put(long id, String article) {
    return Buffer.buffer(("{'Put':{'id':" + id + ",'article':" + article + "}}").replace('\'', '"'));
  }

  private static List<String> lines(Program dump) {
    return dump.ends(ExitCode.OK).out().replace('"', '\'').lines().toList();
  }

  private static String line(String path, String value) {
    return "{'path':'" + path + "','value':" + value + "}";
  }

  private Servers startBlog() throws IOException {
    Servers servers = new Servers(folder, BLOG::newMachine, "a");
    servers.startTogether("a");
    await(servers.server("a").node().request("key", put(42, ARTICLE)));
    return servers;
  }

  private Path backUpBlog(Command<?>... commands) throws IOException {
    Path backup = folder.resolve("blog.backup");
    try (Servers servers = startBlog()) {
      for (Command<?> command : commands) {
        await(BLOG.on(servers.server("a").node()).request(command));
      }
      servers.rafty("a", "backup", backup).ends(ExitCode.OK);
    }
    return backup;
  }

  private static RaftOptions options(Servers servers) {
    return new RaftOptions().setNodeId("a").setHost("127.0.0.1").setPort(PeerAddress.parse(servers.address("a")).port())
      .setDataFolder(servers.data("a").toString()).setRequestTimeout(Waiting.HANGS);
  }

  @Test
  void eachEntryIsALineWithTheJsonThatACommandTakes() throws IOException {
    try (Servers servers = startBlog()) {
      assertEquals(List.of("{'path':'articles/42','key':42,'value':" + ARTICLE + "}",
        "{'path':'points/{\\'x\\':1,\\'y\\':2}','key':{'x':1,'y':2},'value':42}", line("tags/java", "'java'"),
        line("queue/0", "{'x':3,'y':4}"), line("origin", "{'x':5,'y':6}")), lines(servers.rafty("a", "dump")));

      JsonObject article = servers.rafty("a", "dump", "articles/42").json().getJsonObject("value");
      await(servers.server("a").node().request(put(42, article.put("title", "fixed").encode())));
      assertEquals(article, servers.rafty("a", "dump", "articles/42").json().getJsonObject("value"));
    }
  }

  @Test
  void aDumpedValueCanBeSentBackWithoutAChange() throws IOException {
    Odd odd = new Odd(Map.of("a" + (char) 0xd800, Long.MAX_VALUE, (char) 0xffff + "0041", Long.MIN_VALUE, "", 0L),
      JsonObject.of("price", new BigDecimal("19.90"), "round", new BigDecimal("1E+3"), "double", 1e-7, "long",
        new BigDecimal("0.12345678901234567890123"), "b" + (char) 0xdc00, "\0"), Map.of(0.1, 0.1f, -0.0, 1e30f));
    Service<Odds, Void> odds = Service.create("odds", Odds.class)
      .command(Swap.class, (state, swap, step) -> String.valueOf(state.all.put(1, swap.odd)));
    try (Servers servers = new Servers(folder, odds::newMachine, "a")) {
      servers.startTogether("a");
      ServiceNode<Void> node = odds.on(servers.server("a").node());
      await(node.request(new Swap(odd)));
      String stored = await(node.request(new Swap(odd)));

      String line = servers.rafty("a", "dump", "all/1").ends(ExitCode.OK).out();
      await(node.machine().request(Buffer.buffer("{\"Swap\":{\"odd\":" + line.split("\"value\":")[1] + "}")));
      assertEquals(Printable.of(stored), Printable.of(await(node.request(new Swap(odd)))));
      assertTrue(line.contains("\"price\":19.90,"), line);
      assertEquals(List.of(line("all/1/json/price", "19.90")), lines(servers.rafty("a", "dump", "all/1/json/price")));
    }
  }

  @Test
  void aPathSelectsAnyPartOfTheState() throws IOException {
    Path backup = backUpBlog(new Name("a/b~", "c"));
    Map.of("articles/42/title", "'Zoë'", "articles/42/fans/9", "9", "articles/42/status/Live/versions/1", "2",
      "articles/42/extra", "{'a':[1,{'b':2.5}]}", "articles/42/extra/a/1", "{'b':2.5}", "origin/y", "6",
      "articles/42/reply/status", "{'Draft':{}}", "queue/0", "{'x':3,'y':4}").forEach((path, value) ->
        assertEquals(List.of(line(path, value)), lines(Program.run("dump", "--backup", backup, path))));
    assertEquals(List.of(line("articles/42/fans/7", "7"), line("articles/42/fans/9", "9")),
      lines(Program.run("dump", "--backup", backup, "/articles/42/fans")));
    assertEquals(List.of(), lines(Program.run("dump", "--backup", backup, "articles/42/reply/fans")));
    // each printed path selects its own line
    for (String line : Program.run("dump", "--backup", backup).out().lines().toList()) {
      assertEquals(line + "\n", Program.run("dump", "--backup", backup, new JsonObject(line).getString("path")).out());
    }
  }

  @Test
  void mistakesAreNamedAndPrintNothing() throws IOException {
    Path backup = backUpBlog();
    Map.of("article", "the state has no 'article': choose from articles, texts", "articles/7", "'articles' has no '7'",
      "articles/42/title/x", "'articles/42/title' has no parts", "tags/java/x", "'tags/java' has no parts")
      .forEach((path, message) ->
        assertEquals("", Program.run("dump", "--backup", backup, path).fails(ExitCode.NO_INPUT, message).out()));
    Program.run("dump", "--backup", backup, "a~b").fails(ExitCode.USAGE, "~0 for a tilde");
    Program.run("dump", backup).fails(ExitCode.USAGE, "write --backup");
    Program.run("dump", "--backup", backup, "--machine", "shop").fails(ExitCode.NO_INPUT, "no state machine 'shop'");
    Program.run("dump", "--backup", folder.resolve("none")).fails(ExitCode.NO_INPUT, "there is no file");

    byte[] bytes = Files.readAllBytes(backup);
    bytes[bytes.length - 20] ^= 1;
    assertEquals("", Program.run("dump", "--backup", Files.write(backup, bytes)).ends(ExitCode.DAMAGED).out());
  }

  @Test
  @Tag("full")
  void noStoredTextControlsTheTerminal() throws IOException {
    String text = "a\n" + (char) 0x1b + (char) 0x9b + (char) 0x202e + (char) 0xd800 + " 📚";
    String out = Program.run("dump", "--backup", backUpBlog(new Name(text, text)), "texts").ends(ExitCode.OK).out();
    assertEquals(Printable.of(out.strip()), out.strip());
    assertEquals(JsonObject.of("path", "texts/" + text, "key", text, "value", text), new JsonObject(out));
  }

  @Test
  @Tag("full")
  void aDumpReadsFromAPipeAndEndsQuietlyWhenItsOutputIsClosed() throws IOException {
    Path backup = backUpBlog(new Fill(0, 5000));
    try (InputStream in = Files.newInputStream(backup)) {
      assertEquals(5000, lines(new Program.Shell(Map.of(), in, OutputStream.nullOutputStream())
        .run("dump", "--backup", "-", "texts")).size());
    }

    StringWriter err = new StringWriter();
    ToolContext context = Program.surroundings(new StringWriter(), err, false, 1);
    context.out().close();
    assertEquals(ExitCode.IO_ERROR.number(), Rafty.run(context, "dump", "--backup", backup.toString()));
    assertEquals("", err.toString());
  }

  @Test
  @Tag("full")
  void aNamedStateMachineIsChosenByItsName() throws IOException {
    try (Servers servers = new Servers(folder, "a")) {
      RaftVerticle server = RaftVerticle.create(options(servers), KeyValueStateMachine.create())
        .machine("first", BLOG.newMachine()).machine("second", BLOG.newMachine());
      await(servers.vertx().deployVerticle(server));
      await(BLOG.on(server.node().machine("first")).request(new Fill(0, 2000)));
      await(BLOG.on(server.node().machine("second")).request(new Fill(7, 1)));

      assertEquals(2000, lines(servers.rafty("a", "dump", "--machine", "first", "texts")).size());
      assertEquals("k7", servers.rafty("a", "dump", "--machine", "second", "texts").json().getString("key"));
      servers.rafty("a", "dump").fails(ExitCode.NO_INPUT, "choose one of first, second with --machine");
      servers.rafty("a", "dump", "--machine", "third").fails(ExitCode.NO_INPUT, "choose from first, second");
    }
  }

  @Test
  @Tag("full")
  void aGroupIsChosenInAClusterAndInAFolderOfBackups() throws IOException {
    try (Servers servers = new Servers(folder, "a")) {
      RaftGroups host = RaftGroups.create(options(servers));
      await(servers.vertx().deployVerticle(host));
      await(servers.vertx().deployVerticle(host.verticle("blog", BLOG.newMachine())));
      await(servers.vertx().deployVerticle(host.verticle("store", KeyValueStateMachine.create())));
      await(host.nodes().get("blog").request(put(42, ARTICLE)));
      await(host.nodes().get("store").read(KvCommand.CODEC.encode(KvCommand.get("k"))));
      Path all = folder.resolve("all");
      servers.rafty("a", "backup", all).ends(ExitCode.OK);

      List<String> tags = List.of(line("tags/java", "'java'"));
      assertEquals(tags, lines(servers.rafty("a", "dump", "--group", "blog", "tags")));
      assertEquals(tags, lines(Program.run("dump", "--backup", all, "--group", "blog", "tags")));
      servers.rafty("a", "dump").fails(ExitCode.USAGE, "--group");
      servers.rafty("a", "dump", "--group", "store").fails(ExitCode.NO_INPUT, "is not a Service");
      Program.run("dump", "--backup", all).fails(ExitCode.USAGE, "--group blog");
      Program.run("dump", "--backup", all, "--group", "shop").fails(ExitCode.NO_INPUT, "none of 'shop'");

      Files.createFile(all.resolve("incomplete"));
      Program unfinished = Program.run("dump", "--backup", all, "--group", "blog", "tags");
      assertEquals(tags, lines(unfinished));
      assertTrue(unfinished.err().contains("was not finished"), unfinished::err);
    }
  }

  @Test
  @Tag("full")
  void onlyAnOperatorMayDumpACluster() throws IOException {
    Path client = Files.writeString(folder.resolve("client"), "c".repeat(32));
    Path operator = Files.writeString(folder.resolve("operator"), "o".repeat(32));
    Path peer = Files.writeString(folder.resolve("peer"), "p".repeat(32));
    try (Servers servers = new Servers(folder, BLOG::newMachine, "a")) {
      servers.adjust(options -> options.setSecurity(new SecurityOptions().setSecretPath(peer.toString())
        .setClientSecretPath(client.toString()).setOperatorSecretPath(operator.toString())));
      servers.startTogether("a");
      await(servers.server("a").node().request(put(42, ARTICLE)));

      assertEquals("", servers.rafty("a", "dump").ends(ExitCode.DENIED).out());
      assertEquals("", servers.rafty("a", "dump", "--secret-file", client).ends(ExitCode.DENIED).out());
      assertEquals(1, lines(servers.rafty("a", "dump", "--secret-file", operator, "tags")).size());
    }
  }
}
