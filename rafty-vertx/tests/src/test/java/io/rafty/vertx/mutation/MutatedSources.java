package io.rafty.vertx.mutation;

import io.rafty.vertx.SourceFile;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.StringWriter;
import java.io.UncheckedIOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import javax.tools.FileObject;
import javax.tools.ForwardingJavaFileManager;
import javax.tools.JavaCompiler;
import javax.tools.JavaFileManager;
import javax.tools.JavaFileObject;
import javax.tools.SimpleJavaFileObject;
import javax.tools.ToolProvider;

/**
 * Compiles production sources in memory with a planted bug, or as of a later release. The production code itself never
 * contains these changes.
 */
public final class MutatedSources {

  /**
   * One change of a source file.
   *
   * @param file   below the root package, without {@code .java}
   * @param text   the text to replace, which must occur exactly once
   * @param instead the replacement
   */
  public record Edit(String file, String text, String instead) {
  }

  private MutatedSources() {
  }

  /** Compiles the changed sources. Returns the classes by name. */
  public static Map<String, byte[]> compile(List<Edit> edits) {
    return compileUnits(unitsOf(edited(edits)), List.of());
  }

  /** Also compiles a test, and the helpers that it needs from its source folder. */
  static Map<String, byte[]> compileWithTest(List<Edit> edits, Path testSources, String test) {
    Map<String, String> sources = edited(edits);
    sources.put(test, read(testSources.resolve("io/rafty/vertx/" + test + ".java")));
    return compileUnits(unitsOf(sources), List.of("-sourcepath", testSources.toString(), "-Xprefer:source"));
  }

  private static List<JavaFileObject> unitsOf(Map<String, String> sources) {
    List<JavaFileObject> units = new ArrayList<>();
    sources.forEach((file, source) -> units.add(new Source(file, source)));
    return units;
  }

  /** The changed sources, by file. */
  static Map<String, String> edited(List<Edit> edits) {
    Map<String, String> sources = new HashMap<>();
    for (Edit edit : edits) {
      String source = sources.computeIfAbsent(edit.file(), MutatedSources::read);
      int at = source.indexOf(edit.text());
      if (at < 0 || source.indexOf(edit.text(), at + 1) >= 0) {
        throw new IllegalStateException("to be mutated, " + edit.file() + ".java must contain exactly once: "
          + edit.text());
      }
      sources.put(edit.file(), source.replace(edit.text(), edit.instead()));
    }
    return sources;
  }

  private static Map<String, byte[]> compileUnits(List<JavaFileObject> units, List<String> moreOptions) {
    List<String> options = new ArrayList<>(List.of("-proc:none", "-nowarn", "-classpath",
      System.getProperty("java.class.path")));
    options.addAll(moreOptions);
    JavaCompiler compiler = ToolProvider.getSystemJavaCompiler();
    Map<String, ByteArrayOutputStream> classes = new HashMap<>();
    StringWriter complaints = new StringWriter();
    try (JavaFileManager standard = compiler.getStandardFileManager(null, null, null)) {
      JavaFileManager inMemory = new ForwardingJavaFileManager<>(standard) {
        @Override
        public JavaFileObject getJavaFileForOutput(Location location, String name, JavaFileObject.Kind kind,
                                                   FileObject sibling) {
          return new Output(name, classes.computeIfAbsent(name, key -> new ByteArrayOutputStream()));
        }
      };
      boolean done = compiler.getTask(complaints, inMemory, null, options, null, units).call();
      if (!done) {
        throw new IllegalStateException("the mutation does not compile: " + complaints);
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    Map<String, byte[]> compiled = new HashMap<>();
    classes.forEach((name, bytes) -> compiled.put(name, bytes.toByteArray()));
    return compiled;
  }

  private static String read(String file) {
    return read(SourceFile.ofLibrary(file).orElseThrow());
  }

  static String read(Path file) {
    try {
      return Files.readString(file);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static final class Source extends SimpleJavaFileObject {

    private final String text;

    Source(String file, String text) {
      super(URI.create("string:///io/rafty/vertx/" + file + ".java"), Kind.SOURCE);
      this.text = text;
    }

    @Override
    public CharSequence getCharContent(boolean ignoreEncodingErrors) {
      return text;
    }
  }

  private static final class Output extends SimpleJavaFileObject {

    private final ByteArrayOutputStream bytes;

    Output(String name, ByteArrayOutputStream bytes) {
      super(URI.create("bytes:///" + name.replace('.', '/') + ".class"), Kind.CLASS);
      this.bytes = bytes;
    }

    @Override
    public OutputStream openOutputStream() {
      return bytes;
    }
  }
}
