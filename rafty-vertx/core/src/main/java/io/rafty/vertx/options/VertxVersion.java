package io.rafty.vertx.options;

import io.vertx.core.VerticleBase;
import io.vertx.core.Vertx;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import java.util.function.Supplier;

/** The version of Vert.x on the class path; empty if it cannot be told. */
public record VertxVersion(String text) {

  public static VertxVersion onClassPath() {
    try (InputStream in = Vertx.class.getResourceAsStream("/META-INF/vertx/vertx-version.txt")) {
      return new VertxVersion(in == null ? "" : new String(in.readAllBytes(), StandardCharsets.UTF_8).strip());
    } catch (IOException unreadable) {
      return new VertxVersion("");
    }
  }

  /**
   * Throws an {@link IllegalStateException} on Vert.x 4, before a missing class can speak. It looks for a class, not at
   * the version: that may be of another Vert.x, beside a relocated one.
   */
  public static void requireFive() {
    withVersionCheck(() -> VerticleBase.class);
  }

  /** Does work that needs a recent Vert.x. Throws an {@link IllegalStateException} if this one is too old for it. */
  public static <T> T withVersionCheck(Supplier<T> work) {
    try {
      return work.get();
    } catch (LinkageError missing) {
      throw onClassPath().tooOld(missing).orElseThrow(() -> missing);
    }
  }

  /** Names this version if a class or method is missing because of it. Older versions that work are not refused. */
  public Optional<IllegalStateException> tooOld(Throwable failure) {
    if (failure instanceof LinkageError && text.matches("([0-4]|5\\.0)\\..*")) {
      return Optional.of(new IllegalStateException("Vert.x " + text + " is too old: rafty-vertx needs Vert.x"
        + " 5.1 or later. Raise the version of all io.vertx dependencies, or of their BOM", failure));
    }
    return Optional.empty();
  }
}
