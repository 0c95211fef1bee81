package io.rafty.vertx.release;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.rafty.vertx.release.PublicApi.Artifact;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the API compatibility check on two versions of a small type. */
@Tag("full")
class PublicApiTest {

  private static final String LOST = "A has lost or changed: ";
  private static final String NEW_CASE = "A is closed, but has a new case: ";

  @TempDir
  Path folder;

  @Test
  void additionsAndChangesOfWhatIsHiddenPass() throws IOException {
    assertEquals(List.of(), breaks("""
      public final class A {
        public void moves() { }
        public void keeps(String text) { }
        void hidden() { }
        public interface Job { void run(); void stop(); }
        public enum Kind { ONE }
      }""", """
      class Base { public void moves() { } }
      public class A extends Base implements Cloneable {
        @Deprecated public void keeps(@org.jspecify.annotations.Nullable String renamed) { }
        public void keeps(int number) { }
        public interface Job { void run(); default void stop() { } default void pause() { } }
        public enum Kind { ONE { }; public void more() { } }
        public enum Fresh { ONE, TWO }
      }"""));
  }

  @Test
  void whatIsRemovedOrHiddenIsNamed() throws IOException {
    assertEquals(List.of(LOST + "extends Cloneable", LOST + "protected void b()", LOST + "public new()",
        LOST + "public void a()", "A.B is gone, or is not public any more"),
      breaks("public class A implements Cloneable { public void a() { } protected void b() { } public class B { } }",
        "public class A { public A(int size) { } void b() { } class B { } }"));
  }

  @Test
  void aSignatureKeepsItsGenericsItsExceptionsAndItsVariableArguments() throws IOException {
    assertEquals(List.of(LOST + "is public class<V>", LOST + "public <T> void bound(T)",
      LOST + "public java.util.List<String> names()", LOST + "public static void alone()",
      LOST + "public void all(String...)", LOST + "public void safe()"), breaks("""
        public class A<V> {
          public <T> void bound(T value) { }
          public java.util.List<String> names() { return null; }
          public static void alone() { }
          public void all(String... names) { }
          public void safe() { }
        }""", """
        public class A<K, V> {
          public <T extends Number> void bound(T value) { }
          public java.util.List<Object> names() { return null; }
          public void alone() { }
          public void all(String[] names) { }
          public void safe() throws Exception { }
        }"""));
  }

  @Test
  void anInterfaceGetsNoAbstractMethodNotEvenFromASupertype() throws IOException {
    assertEquals(List.of(LOST + "public void stop()",
        "A now requires of its implementations: public abstract void pause()",
        "A now requires of its implementations: public abstract void run()",
        "A now requires of its implementations: public abstract void stop()"),
      breaks("public interface A { default void stop() { } }",
        "public interface A extends Runnable { void stop(); void pause(); }"));
  }

  @Test
  void whatCouldBeExtendedOrCreatedStillCanBe() throws IOException {
    assertEquals(List.of(LOST + ApiType.IMPLEMENTED), breaks("public class A { }", "public final class A { }"));
    assertEquals(List.of(LOST + ApiType.IMPLEMENTED),
      breaks("public interface A { }", "public sealed interface A { record B() implements A { } }"));
    assertEquals(List.of(LOST + "is concrete", LOST + "public void a()"),
      breaks("public class A { public void a() { } }", "public abstract class A { public final void a() { } }"));
  }

  @Test
  void constantsKeepTheirValuesAndTheirOrder() throws IOException {
    assertEquals(List.of(LOST + "constant TWO at 1", LOST + "public static final long LIMIT = 5L",
        NEW_CASE + "constant HALF at 1", NEW_CASE + "constant TWO at 2"),
      breaks("public enum A { ONE, TWO; public static final long LIMIT = 5; }",
        "public enum A { ONE, HALF, TWO; public static final long LIMIT = 6; }"));
  }

  @Test
  void anEnumGetsNoConstantNotEvenAtItsEnd() throws IOException {
    assertEquals(List.of(NEW_CASE + "constant TWO at 1"),
      breaks("public enum A { ONE }", "public enum A { ONE, TWO }"));
  }

  @Test
  void aSealedTypeGetsNoSubtypeNotEvenAHiddenOneOrOneFurtherDown() throws IOException {
    assertEquals(List.of(NEW_CASE + "permits A.Added", NEW_CASE + "permits A.Below", NEW_CASE + "permits A.Hidden"),
      breaks("""
        public abstract sealed class A {
          abstract static sealed class Middle extends A { }
          public static final class Known extends Middle { }
          public static non-sealed class Open extends A { }
        }""", """
        public abstract sealed class A {
          abstract static sealed class Middle extends A { }
          public static final class Known extends Middle { }
          public static non-sealed class Open extends A { }
          public static final class Added extends A { }
          public static final class Below extends Middle { }
          static final class Hidden extends A { }
          public static final class Welcome extends Open { }
        }"""));
  }

  @Test
  void aSealedTypeIsNotOpened() throws IOException {
    assertEquals(List.of(LOST + ApiType.SEALED, LOST + "permits A.B"), breaks(
      "public sealed interface A { record B() implements A { } }",
      "public interface A { record B() implements A { } }"));
  }

  @Test
  void aRecordGetsNoComponentEvenIfItKeepsItsConstructor() throws IOException {
    assertEquals(List.of(LOST + ApiType.COMPONENTS + "(String id)"), breaks("public record A(String id) { }",
      "public record A(String id, int size) { public A(String id) { this(id, 0); } }"));
    assertEquals(List.of(LOST + ApiType.COMPONENTS + "()"),
      breaks("public record A() { }", "public record A(int size) { public A() { this(0); } }"));
  }

  @Test
  void aRecordKeepsTheOrderOfItsComponents() throws IOException {
    assertEquals(List.of(LOST + ApiType.COMPONENTS + "(long term, long index)"),
      breaks("public record A(long term, long index) { }", "public record A(long index, long term) { }"));
  }

  @Test
  void aRecordMayGainMethodsConstructorsAndAnnotations() throws IOException {
    assertEquals(List.of(), breaks("public record A(String id) { }", """
      public record A(@org.jspecify.annotations.Nullable String id) {
        public A() { this(""); }
        public int size() { return 0; }
      }"""));
  }

  @Test
  void aTypeStaysInItsArtifact() throws IOException {
    String listing = compiled("core", "public class A { }").listing();

    assertEquals(List.of("io.rafty.vertx." + LOST + "in core"),
      compiled("ops", "public class A { }").breaksOf(listing));
  }

  private List<String> breaks(String before, String after) throws IOException {
    String listing = compiled("core", before).listing();
    PublicApi now = compiled("core", after);
    return Stream.concat(now.breaksOf(listing).stream(), now.casesBeyond(listing).stream())
      .map(sentence -> sentence.replace("io.rafty.vertx.", "")).toList();
  }

  private PublicApi compiled(String artifact, String source) throws IOException {
    Path classes = Files.createTempDirectory(folder, artifact);
    Path file = Files.writeString(classes.resolve("A.java"), "package io.rafty.vertx;\n" + source);
    assertEquals(0, ToolProvider.getSystemJavaCompiler().run(null, null, null, "--release", "17", "-proc:none",
      "-d", classes.toString(), file.toString()), source);
    return PublicApi.of(List.of(new Artifact(artifact, classes, name -> true)));
  }
}
