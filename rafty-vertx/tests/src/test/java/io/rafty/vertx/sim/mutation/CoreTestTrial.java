package io.rafty.vertx.sim.mutation;

import io.rafty.vertx.SourceFile;
import io.rafty.vertx.sim.Plant;
import io.rafty.vertx.sim.Violation;
import java.lang.reflect.Constructor;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.nio.file.Path;
import java.util.List;

/**
 * Uses a randomized test of the module {@code core} to catch planted bugs. The tests of that module are not on this
 * class path, so the test is compiled together with each bug.
 *
 * @param test      the file of the test below the root package, without {@code .java}
 * @param method    the test method, which takes a seed
 * @param invariant the name under which a failure of the test is reported
 */
record CoreTestTrial(String test, String method, String invariant) implements Trial {

  private static final Path SOURCES = SourceFile.root().resolve("rafty-vertx/core/src/test/java");

  /**
   * Returns a bug that the test must catch. Throws if the edit or the method does not fit the code. This check does not
   * plant the bug.
   */
  Mutation catches(String name, String file, String text, String instead) {
    List<MutatedSources.Edit> edits = List.of(new MutatedSources.Edit(file, text, instead));
    MutatedSources.edited(edits);
    if (!MutatedSources.read(SOURCES.resolve("io/rafty/vertx/" + test + ".java")).contains(method + "(int ")) {
      throw new IllegalStateException(test + ".java must have the method " + method + ", which takes a seed");
    }
    return Mutation.compiled(name, "Guarantees", () -> MutatedSources.compileWithTest(edits, SOURCES, test), invariant)
      .by(this);
  }

  @Override
  public void run(long seed, Plant plant) {
    try {
      Class<?> type = plant.nodes().getClass().getClassLoader().loadClass("io.rafty.vertx." + test.replace('/', '.'));
      Constructor<?> constructor = type.getDeclaredConstructor();
      Method testMethod = type.getDeclaredMethod(method, int.class);
      constructor.setAccessible(true);
      testMethod.setAccessible(true);
      testMethod.invoke(constructor.newInstance(), (int) seed);
    } catch (InvocationTargetException failed) {
      if (failed.getCause() instanceof LinkageError notLoaded) {
        throw notLoaded;
      }
      throw new Violation(invariant, String.valueOf(failed.getCause()));
    } catch (ReflectiveOperationException e) {
      throw new AssertionError(e);
    }
  }
}
