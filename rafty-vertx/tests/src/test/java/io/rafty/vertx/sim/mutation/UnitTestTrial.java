package io.rafty.vertx.sim.mutation;

import io.rafty.vertx.SourceFile;
import io.rafty.vertx.sim.Plant;
import io.rafty.vertx.sim.Violation;
import java.lang.reflect.Constructor;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Predicate;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;

/**
 * Uses a test of another module to catch planted bugs. The tests of that module are not on this
 * class path, so the test is compiled together with each bug.
 *
 * @param test      the file of the test below the root package, without {@code .java}
 * @param method    the test method, which takes a seed or nothing
 * @param invariant the name under which a failure of the test is reported
 */
record UnitTestTrial(String test, String method, String invariant) implements Trial {

  /**
   * Returns a bug that the test must catch. Throws if the edit or the method does not fit the code. This check does not
   * plant the bug.
   */
  Mutation catches(String name, String file, String text, String instead) {
    List<MutatedSources.Edit> edits = List.of(new MutatedSources.Edit(file, text, instead));
    MutatedSources.edited(edits);
    Path sources = SourceFile.MODULES.stream()
      .map(module -> SourceFile.root().resolve("rafty-vertx/" + module + "/src/test/java"))
      .filter(folder -> Files.exists(fileIn(folder)) && MutatedSources.read(fileIn(folder)).contains(method + "("))
      .findFirst().orElseThrow(() -> new IllegalStateException(test + ".java must have the method " + method));
    return Mutation.compiled(name, "Guarantees", () -> MutatedSources.compileWithTest(edits, sources, test), invariant)
      .by(this);
  }

  private Path fileIn(Path sources) {
    return sources.resolve("io/rafty/vertx/" + test + ".java");
  }

  @Override
  public void run(long seed, Plant plant) {
    try {
      Class<?> type = plant.nodes().getClass().getClassLoader().loadClass("io.rafty.vertx." + test.replace('/', '.'));
      Constructor<?> constructor = type.getDeclaredConstructor();
      constructor.setAccessible(true);
      Object instance = constructor.newInstance();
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
      throw new Violation(invariant, String.valueOf(failed.getCause()));
    } catch (ReflectiveOperationException e) {
      throw new AssertionError(e);
    }
  }

  private static void invoke(Object instance, Predicate<Method> wanted, long seed) throws ReflectiveOperationException {
    for (Method each : instance.getClass().getDeclaredMethods()) {
      if (wanted.test(each)) {
        each.setAccessible(true);
        each.invoke(instance, each.getParameterCount() == 0 ? new Object[0] : new Object[] {(int) seed});
      }
    }
  }
}
