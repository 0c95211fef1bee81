package io.rafty.vertx.architecture;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.DynamicTest.dynamicTest;

import com.tngtech.archunit.ArchConfiguration;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.lang.ArchRule;
import io.rafty.vertx.SourceFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.io.TempDir;

/**
 * Checks that the compiled library follows the rules of {@link Layers}, {@link Effects} and {@link Circles}, and that
 * these rules reject sample classes that break them. Compiling the samples is slow, so only CI checks them.
 */
class ArchitectureTest {

  private static final String IMPORTS = "import io.rafty.vertx.*; import java.io.*; import java.time.*;"
    + " import java.util.*; import java.util.concurrent.*;";

  @TempDir
  private Path folder;

  @BeforeAll
  static void readOnlyTheGivenClasses() {
    ArchConfiguration.get().setResolveMissingDependenciesFromClassPath(false);
  }

  @TestFactory
  Stream<DynamicTest> theLibraryKeepsEveryRule() {
    JavaClasses library = new ClassFileImporter().withImportOption(file -> !file.contains("-info.class"))
      .importPaths(SourceFile.MODULES.stream()
        .map(module -> SourceFile.root().resolve("rafty-vertx/" + module + "/target/classes")).toList());
    return Stream.of(Layers.rules(), Effects.rules(), Isolation.rules(), Stream.of(Circles.rule()))
      .flatMap(rules -> rules).map(rule -> dynamicTest(rule.getDescription(), () -> rule.check(library)));
  }

  @Test
  @Tag("full")
  void classesOfOtherLayersAreFound() throws IOException {
    assertBroken(true, Layers.rules().toList(),
      in(".internal.protocol", "io.vertx.core.Future<?> a;", "Callable<?> a;", "File a;", "io.rafty.vertx.spi.Log a;",
        "io.rafty.vertx.internal.node.Env a;", "StateMachine a;", "Timer a;"),
      in(".internal.protocol.inner", "File a;", "Callable<?> a;"),
      in(".internal.node", "io.rafty.vertx.log.FileLog a;", "ConcurrentHashMap<?, ?> a;", "LinkedBlockingQueue<?> a;",
        "io.vertx.core.internal.ContextInternal a;", "List<io.rafty.vertx.http.HttpPeers[]> a;"),
      in(".internal.node.inner", "io.rafty.vertx.log.FileLog a;", "Semaphore a;"),
      in(".log", "io.rafty.vertx.internal.node.Env a;", "io.vertx.ext.web.Router a;"),
      in(".internal.storage.segments", "io.rafty.vertx.log.FileLog a;",
        "io.rafty.vertx.internal.storage.journal.Backlog a;"),
      in(".internal.server", "io.rafty.vertx.internal.storage.segments.Storage a;"),
      in(".http", "io.rafty.vertx.log.FileLog a;", "io.netty.buffer.ByteBuf a;"),
      in(".kv", "io.rafty.vertx.internal.node.Env a;"),
      in(".health", "io.rafty.vertx.cluster.RaftClusterManager a;"),
      in(".cluster.internal.group", "io.rafty.vertx.cluster.internal.ClusterNode a;"),
      in(".unlisted", ""),
      in("", "io.rafty.vertx.log.FileLog a;"));
  }

  @Test
  @Tag("full")
  void constantsCastsAndLocalVariablesOfOtherLayersAreFound() throws IOException {
    assertBroken(true, Layers.rules().toList(), in(".internal.node",
      "String a() { return io.rafty.vertx.internal.transport.wire.CommandNumber.HEADER; }",
      "Object a(Object b) { return (io.rafty.vertx.log.FileLog) b; }",
      "Object a() { io.rafty.vertx.log.FileLog b = null; return b; }"));
  }

  @Test
  @Tag("full")
  void classesOfARowAreAllowed() throws IOException {
    assertBroken(false, Layers.rules().toList(),
      in(".internal.protocol", "io.rafty.vertx.spi.LogEntry a;", "java.util.random.RandomGenerator a;",
        "io.vertx.core.buffer.Buffer a;", "RejectedException.Reason a;", "record A(int b) { } Runnable c = () -> { };"),
      in(".internal.node", "io.rafty.vertx.internal.session.Envelope a;", "io.vertx.core.Future<?> a;"),
      in(".log", "java.nio.channels.FileChannel a;", "io.vertx.core.Future<?> a;"),
      in(".internal.storage.journal", "io.rafty.vertx.log.Disk a;",
        "io.rafty.vertx.internal.storage.segments.Storage a;"),
      in(".http", "io.vertx.ext.web.Router a;", "io.netty.handler.codec.http.HttpHeaderNames a;"),
      in(".kv", "io.rafty.vertx.http.RaftRouter a;"));
  }

  @Test
  @Tag("full")
  void everyEffectIsFound() throws IOException {
    assertFound(Effects.CLOCK, ".log", "System.nanoTime()", "System.currentTimeMillis()", "Instant.now()",
      "LocalDateTime.now()", "ZonedDateTime.now()", "Clock.systemUTC()", "(Callable<Long>) System::nanoTime");
    assertFound(Effects.HEAP, ".log", "Runtime.getRuntime().maxMemory()");
    assertFound(Effects.RANDOMNESS, ".log", "new Random()", "new SplittableRandom()", "Math.random()",
      "ThreadLocalRandom.current()", "UUID.randomUUID()", "java.util.random.RandomGenerator.getDefault()",
      "new java.security.SecureRandom()", "(Runnable) () -> Collections.shuffle(List.of())");
    assertFound(Effects.TIMERS, ".internal.node.inner", "io.vertx.core.Vertx.vertx().setTimer(1, null)",
      "io.vertx.core.Vertx.vertx().setPeriodic(1, null)", "io.vertx.core.Vertx.vertx().timer(1)");
    assertFound(Effects.ORDER, ".internal.protocol.inner", "Map.of()", "Set.copyOf(null)", "List.copyOf(null)",
      "java.util.stream.Collectors.toSet()");
    assertFound(Effects.LOGGERS, ".log", "System.getLogger(null)", "(System.Logger) new Object()", "System.out",
      "System.err", "(Runnable) new Error()::printStackTrace", "java.util.logging.Logger.getGlobal()",
      "io.vertx.core.internal.logging.LoggerFactory.getLogger(Map.class)");
    assertFound(Effects.CAUSES, ".log", "new IOException().getCause()", "new Error().getSuppressed()",
      "(java.util.function.UnaryOperator<Throwable>) Throwable::getCause");
    assertFound(Effects.REFLECTION, ".log", "Class.forName(null)", "java.lang.reflect.Modifier.PUBLIC");
    assertFound(Effects.SERIALIZATION, ".log", "new ObjectInputStream(null)", "new Serializable() { }",
      "((ObjectInput) null).readObject()", "new java.beans.XMLDecoder(System.in)");
  }

  @Test
  @Tag("full")
  void whatCanBeReplayedIsNoEffect() throws IOException {
    assertBroken(false, Effects.rules().toList(), in(".internal.protocol", "Object a = new Random(1);",
      "Object a = Arrays.copyOf(new int[0], 1);", "void a(Random b) { Collections.shuffle(List.of(), b); }",
      "String a = \"System.nanoTime()\";", "static class A extends RuntimeException { }"));
  }

  @Test
  @Tag("full")
  void aCircleIsFoundUnlessAStaticCreateClosesIt() throws IOException {
    for (String back : List.of("B b;", "int b() { return B.C; }", "Object create() { return new B(); }",
      "static Object make() { return new B(); }", "static B create() { return new B(); }")) {
      assertTrue(isCircle(back), back);
    }
    assertFalse(isCircle("static A create() { return new B(); }"));
  }

  private boolean isCircle(String back) throws IOException {
    Path classes = compiled(List.of(
      new Source("A", "package io.rafty.vertx.a; import io.rafty.vertx.b.B; public class A { " + back + " }"),
      new Source("B", "package io.rafty.vertx.b; public class B extends io.rafty.vertx.a.A {"
        + " public static final int C = 1; }")));
    return Circles.rule().evaluate(new ClassFileImporter().importPath(classes)).hasViolation();
  }

  private void assertFound(ArchRule rule, String where, String... expressions) throws IOException {
    assertBroken(true, List.of(rule), in(where, Stream.of(expressions)
      .map(expression -> "Object a() throws Exception { return " + expression + "; }").toArray(String[]::new)));
  }

  private void assertBroken(boolean expected, List<ArchRule> rules, Samples... all) throws IOException {
    List<Source> sources = new ArrayList<>();
    for (Samples samples : all) {
      for (String body : samples.bodies()) {
        String name = "Sample" + sources.size();
        sources.add(new Source(name, "package %s%s; %s class %s { %s }".formatted(Uses.ROOT, samples.where(), IMPORTS,
          name, body)));
      }
    }
    JavaClasses classes = new ClassFileImporter().importPath(compiled(sources));
    for (Source source : sources) {
      JavaClasses sample = classes.that(Uses.named(".." + source.name()));
      assertEquals(expected, rules.stream().anyMatch(rule -> rule.allowEmptyShould(true).evaluate(sample)
        .hasViolation()), source.text());
    }
  }

  private Path compiled(List<Source> sources) throws IOException {
    Path classes = Files.createTempDirectory(folder, "samples");
    List<String> arguments = new ArrayList<>(List.of("-g", "-proc:none", "-d", classes.toString()));
    for (Source source : sources) {
      arguments.add(Files.writeString(classes.resolve(source.name() + ".java"), source.text()).toString());
    }
    assertEquals(0, ToolProvider.getSystemJavaCompiler().run(null, null, null, arguments.toArray(String[]::new)));
    return classes;
  }

  private static Samples in(String where, String... bodies) {
    return new Samples(where, List.of(bodies));
  }

  /** The bodies of sample classes in one package. {@code where} names that package, relative to the root package. */
  private record Samples(String where, List<String> bodies) {
  }

  private record Source(String name, String text) {
  }
}
