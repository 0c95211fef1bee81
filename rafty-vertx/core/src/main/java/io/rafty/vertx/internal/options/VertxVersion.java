package io.rafty.vertx.internal.options;

import io.vertx.core.VerticleBase;
import io.vertx.core.Vertx;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import java.util.function.Supplier;

/** The version of Vert.x on the class path; empty if it cannot be determined. */
public record VertxVersion(String text) {

  public static VertxVersion onClassPath() {
    try (InputStream in = Vertx.class.getResourceAsStream("/META-INF/vertx/vertx-version.txt")) {
      return new VertxVersion(in == null ? "" : new String(in.readAllBytes(), StandardCharsets.UTF_8).strip());
    } catch (IOException unreadable) {
      return new VertxVersion("");
    }
  }

  /**
   * Throws an {@link IllegalStateException} on Vert.x 4, before a missing class causes an obscure error. It checks for
   * a class instead of the version. If this library uses a relocated copy of Vert.x, the version may be that of another
   * Vert.x on the class path.
   */
  public static void requireFive() {
    withVersionCheck(() -> VerticleBase.class);
  }

  /** Runs work that needs a recent Vert.x. Throws an {@link IllegalStateException} if Vert.x is too old for it. */
  public static <T> T withVersionCheck(Supplier<T> work) {
    try {
      return work.get();
    } catch (LinkageError missing) {
      throw onClassPath().tooOld(missing).orElseThrow(() -> missing);
    }
  }

  /** Explains a missing class or method if this version is the cause. Older versions that work are not rejected. */
  public Optional<IllegalStateException> tooOld(Throwable failure) {
    if (failure instanceof LinkageError && text.matches("([0-4]|5\\.0)\\..*")) {
      return Optional.of(new IllegalStateException("Vert.x " + text + " is too old: rafty-vertx needs Vert.x"
        + " 5.1 or later. Raise the version of all io.vertx dependencies, or of their BOM", failure));
    }
    return Optional.empty();
  }
}
