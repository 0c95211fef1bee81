package io.rafty.vertx.mutation;

import io.rafty.vertx.SourceFile;
import io.rafty.vertx.sim.Plant;
import io.rafty.vertx.sim.Violation;
import java.io.IOException;
import java.lang.reflect.Constructor;
import java.lang.reflect.Field;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.io.TempDir;

/**
 * Uses a test of any module to catch planted bugs. The tests of other modules are not on this class path, so such a
 * test is compiled together with each bug.
 *
 * @param test      the file of the test below the root package, without {@code .java}
 * @param method    the test method. A parameter that is a number gets the seed, and a path gets a new folder
 * @param invariant the name under which a failure of the test is reported. A {@link Violation} keeps its own name
 * @param arguments the values of the method's other parameters, which are strings or enums
 */
record UnitTestTrial(String test, String method, String invariant, List<String> arguments) {

  private static final String OWN_MODULE = "tests";

  UnitTestTrial(String test, String method, String invariant) {
    this(test, method, invariant, List.of());
  }

  /**
   * Returns a bug that the test must catch. Throws if the edit or the method does not fit the code. This check does not
   * plant the bug.
   */
  Mutation catches(String name, String file, String text, String instead) {
    List<MutatedSources.Edit> edits = List.of(new MutatedSources.Edit(file, text, instead));
    MutatedSources.edited(edits);
    Path sources = Stream.concat(SourceFile.MODULES.stream(), Stream.of(OWN_MODULE)).map(UnitTestTrial::sourcesOf)
      .filter(folder -> Files.exists(fileIn(folder)) && MutatedSources.read(fileIn(folder)).contains(method + "("))
      .findFirst().orElseThrow(() -> new IllegalStateException(test + ".java must have the method " + method));
    return new Mutation(name, "Guarantees", () -> {
      Plant mutant = new LibraryLoader(sources.equals(sourcesOf(OWN_MODULE)) ? MutatedSources.compile(edits)
        : MutatedSources.compileWithTest(edits, sources, test));
      return () -> mutant;
    }, this::run, Set.of(invariant));
  }

  private static Path sourcesOf(String module) {
    return SourceFile.root().resolve("rafty-vertx/" + module + "/src/test/java");
  }

  private Path fileIn(Path sources) {
    return sources.resolve("io/rafty/vertx/" + test + ".java");
  }

  private void run(long seed, Plant plant) {
    try {
      Object instance = newInstance(((LibraryLoader) plant).loadClass("io.rafty.vertx." + test.replace('/', '.')));
      invoke(instance, each -> each.isAnnotationPresent(BeforeEach.class), seed);
      try {
        invoke(instance, each -> each.getName().equals(method), seed);
      } finally {
        invoke(instance, each -> each.isAnnotationPresent(AfterEach.class), seed);
      }
    } catch (InvocationTargetException failed) {
      if (failed.getCause() instanceof LinkageError notLoaded) {
        throw notLoaded;
      }
      throw failed.getCause() instanceof Violation named ? named
        : new Violation(invariant, String.valueOf(failed.getCause()));
    } catch (ReflectiveOperationException | IOException e) {
      throw new AssertionError(e);
    }
  }

  private static Object newInstance(Class<?> type) throws ReflectiveOperationException, IOException {
    Constructor<?> constructor = type.getDeclaredConstructor();
    constructor.setAccessible(true);
    Object instance = constructor.newInstance();
    for (Field field : type.getDeclaredFields()) {
      if (field.isAnnotationPresent(TempDir.class)) {
        field.setAccessible(true);
        field.set(instance, newFolder());
      }
    }
    return instance;
  }

  private static Path newFolder() throws IOException {
    return Files.createTempDirectory(Path.of("target").toAbsolutePath(), "planted");
  }

  private void invoke(Object instance, Predicate<Method> wanted, long seed)
    throws ReflectiveOperationException, IOException {
    for (Method each : instance.getClass().getDeclaredMethods()) {
      if (wanted.test(each)) {
        each.setAccessible(true);
        each.invoke(instance, argumentsOf(each, seed));
      }
    }
  }

  private Object[] argumentsOf(Method called, long seed) throws IOException {
    Iterator<String> given = arguments.iterator();
    List<Object> values = new ArrayList<>();
    for (Class<?> type : called.getParameterTypes()) {
      if (type == int.class || type == long.class) {
        values.add((int) seed);
      } else if (type == Path.class) {
        values.add(newFolder());
      } else {
        values.add(type.isEnum() ? constantOf(type, given.next()) : given.next());
      }
    }
    return values.toArray();
  }

  private static Object constantOf(Class<?> type, String name) {
    return Stream.of(type.getEnumConstants()).filter(each -> ((Enum<?>) each).name().equals(name)).findFirst()
      .orElseThrow(() -> new IllegalStateException(type + " must have the constant " + name));
  }
}
