package io.rafty.vertx;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.function.Function;
import java.util.function.Predicate;
import org.junit.jupiter.api.Test;

/** Checks every source of every module against the rules of the project, without exceptions. */
class TidyTest {

  private static final List<SourceFile> FILES = SourceFile.ofProject();

  private static void holds(Predicate<SourceFile> where, Function<SourceFile, List<String>> rule) {
    List<SourceFile> files = FILES.stream().filter(where).toList();
    assertTrue(files.size() > 10, () -> "only " + files.size() + " files were checked");
    List<String> broken = files.stream().map(rule).flatMap(List::stream).toList();
    assertTrue(broken.isEmpty(), () -> "\n" + String.join("\n", broken) + "\n");
  }

  /** Examples and benchmarks are compiled later than this test runs. {@code ArchitectureTest} has the library. */
  private static boolean isProgram(SourceFile file) {
    return file.isMain() && !file.isLibrary();
  }

  @Test
  void noMethodIsLong() {
    holds(SourceFile::isJava, TidyRules::methodLength);
  }

  @Test
  void noLineIsLong() {
    holds(SourceFile::isJava, TidyRules::lineLength);
  }

  @Test
  void nothingSleeps() {
    holds(SourceFile::isJava, TidyRules::waiting);
  }

  @Test
  void nothingLocks() {
    holds(SourceFile::isJava, TidyRules::locking);
  }

  @Test
  void noTestHasItsOwnTimeLimit() {
    holds(SourceFile::isTest, TidyRules::limits);
  }

  @Test
  void noFutureHasItsOwnTimeout() {
    holds(SourceFile::isJava, TidyRules::futureTimeout);
  }

  @Test
  void programsUseNoReflection() {
    holds(TidyTest::isProgram, TidyRules::reflection);
  }

  @Test
  void inputNeverChoosesAClassOfAProgram() {
    holds(TidyTest::isProgram, TidyRules::serialization);
  }

  @Test
  void nothingIsImportedByWildcard() {
    holds(SourceFile::isJava, TidyRules::wildcards);
  }

  @Test
  void everyImportIsNeeded() {
    holds(SourceFile::isJava, TidyRules::imports);
  }

  @Test
  void noSeedDrawsWhatAnotherDraws() {
    holds(SourceFile::isJava, TidyRules::relatedSeeds);
  }

  @Test
  void theLibraryExpectsCheckedExceptionsToo() {
    holds(file -> file.isMain() && file.isLibrary(), TidyRules::uncheckedOnly);
  }

  @Test
  void nothingIsLeftForLater() {
    holds(file -> true, TidyRules::later);
  }

  @Test
  void nothingNamesALocalFolder() {
    holds(file -> true, TidyRules::machine);
  }

  @Test
  void everyReferenceInTheDocumentationIsValid() {
    holds(file -> true, TextLinks::broken);
  }

  @Test
  void everyPublicTypeHasJavadoc() {
    holds(SourceFile::isLibrary, TidyRules::javadoc);
  }

  @Test
  void everyRuleFindsItsViolations() {
    finds(TidyRules::waiting, "Thread.sleep(1);", "Thread . sleep(1);", "TimeUnit.SECONDS.sleep(1);");
    finds(TidyRules::imports, "\nimport java.util.List;\nclass A { }");
    finds(TidyRules::locking, "synchronized (this) { }");
    finds(TidyRules::futureTimeout, "f.timeout(1, TimeUnit.SECONDS);", "f\n.timeout(o.getX(1), s);");
    finds(TidyRules::limits, "@Timeout(60)", "future.await(20, TimeUnit.SECONDS);", "latch.await(5, TimeUnit.SECONDS)",
      "queue.poll(1, TimeUnit.MILLISECONDS)", "all.get(0).orTimeout(AWAIT, TimeUnit.SECONDS)");
    finds(TidyRules::relatedSeeds, "new Random(seed);", "new SplittableRandom(seed * 31 + name.hashCode());");
    finds(TidyRules::reflection, "Class.forName(name);");
    finds(TidyRules::serialization, "new ObjectInputStream(in);", "class A implements B, Serializable { }",
      "record A() implements java.io.Externalizable { }", "in.readObject();", "new XMLDecoder(in);");
    finds(TidyRules::wildcards, "\nimport java.util.*;");
    finds(TidyRules::later, "// TO" + "DO", "// FIX" + "ME");
    finds(TidyRules::machine, "\"/" + "tmp/x\"", "// /" + "home/someone/x");
    finds(TidyRules::lineLength, "x".repeat(121));
    finds(TidyRules::methodLength, "class A { void method() {" + "\n".repeat(60) + "} }",
      "enum A { ; A() throws Bad {\n if (a) { b(); }" + "\n".repeat(60) + "} }",
      "class A { interface B { int C = 1; default void d() {" + "\n".repeat(60) + "} } }");
    finds(TidyRules::javadoc, "\n  public enum Bare { }", "\n  /* no Javadoc */\n  public record Bare() { }",
      "\n@Command(name = \"a\",\n  hidden = true)\npublic class Bare { }");
  }

  @Test
  void brokenReferencesAreFound() {
    for (String text : List.of("xref:gone.adoc[Gone]", "see `protocol/Gone`", "`protocol/RaftCore.java`")) {
      assertEquals(1, TextLinks.broken(SourceFile.of("src-docs/a.adoc", text)).size(), text);
    }
    assertEquals(1, TextLinks.broken(SourceFile.of("README.md", "[gone](gone/README.md)")).size());
    for (String text : List.of("xref:index.adoc[Index]", "see `protocol/RaftCore`, `node/Env`")) {
      assertEquals(List.of(), TextLinks.broken(SourceFile.of("src-docs/a.adoc", text)), text);
    }
    for (String text : List.of("[web](https://example.org)", "[here](#below)", "[docs](src-docs/index.adoc#top)")) {
      assertEquals(List.of(), TextLinks.broken(SourceFile.of("README.md", text)), text);
    }
  }

  @Test
  void noRuleReportsQuotedOrAllowedCode() {
    allows(TidyRules::waiting, "// Thread.sleep\n", "/* Thread.sleep */", "s = \"\\\"Thread.sleep\";",
      "s = \"\"\"\n \" Thread.sleep \"\"\";", "c = '\"'; // Thread.sleep");
    allows(TidyRules::futureTimeout, "request.timeout(1000);", "call(x.timeout(1), 2);");
    allows(TidyRules::limits, "future.await();", "all.get(0); vertx.timer(50, TimeUnit.MILLISECONDS);");
    allows(TidyRules::lineLength, "x".repeat(120));
    allows(TidyRules::methodLength, "class A { void method() {" + "\n".repeat(59) + "} }",
      "class A { record R() {" + "\n".repeat(90) + "} }",
      "class A { void a() {" + "\n".repeat(40) + "} void b() {" + "\n".repeat(40) + "} }");
    allows(TidyRules::javadoc, "\n/** What it is. */\n@Deprecated\n  public final class Told { }",
      "\n/** What it is. */\n@Command(name = \"a\",\n  description = \"(b)\")\npublic class Told { }",
      "\nclass Hidden { }");
  }

  private static void finds(Function<SourceFile, List<String>> rule, String... samples) {
    for (String sample : samples) {
      assertEquals(1, rule.apply(sample(sample)).size(), sample);
    }
  }

  private static void allows(Function<SourceFile, List<String>> rule, String... samples) {
    for (String sample : samples) {
      assertEquals(List.of(), rule.apply(sample(sample)), sample);
    }
  }

  private static SourceFile sample(String text) {
    return SourceFile.of("Sample.java", text);
  }
}
