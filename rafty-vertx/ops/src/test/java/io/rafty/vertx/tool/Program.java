package io.rafty.vertx.tool;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.rafty.vertx.tool.terminal.ExitCode;
import io.rafty.vertx.tool.terminal.ToolContext;
import io.vertx.core.json.JsonObject;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.time.Clock;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.Map;
import java.util.SplittableRandom;

/** The program as a user runs it: arguments in, text and exit code out. */
public record Program(int code, String out, String err) {

  static final Instant NOW = Instant.parse("2026-11-23T10:15:30Z");

  public static ToolContext surroundings(StringWriter out, StringWriter err, boolean terminal, long seed) {
    return surroundings(out, err, terminal, seed, Shell.with(Map.of()));
  }

  /** What a shell gives to the program besides arguments. */
  record Shell(Map<String, String> variables, InputStream in, OutputStream out) {

    static Shell with(Map<String, String> variables) {
      return new Shell(variables, InputStream.nullInputStream(), OutputStream.nullOutputStream());
    }

    Program run(Object... args) {
      return start(false, this, args);
    }
  }

  private static ToolContext surroundings(StringWriter out, StringWriter err, boolean terminal, long seed,
                                          Shell shell) {
    return new ToolContext(new PrintWriter(out, true), new PrintWriter(err, true), terminal,
      Clock.fixed(NOW, ZoneOffset.UTC), new SplittableRandom(seed), () -> "ann@desk", shell.variables, shell.in,
      shell.out);
  }

  /** Runs the program without a terminal. */
  public static Program run(Object... args) {
    return start(false, Shell.with(Map.of()), args);
  }

  static Program onTerminal(Object... args) {
    return start(true, Shell.with(Map.of()), args);
  }

  private static Program start(boolean terminal, Shell shell, Object... args) {
    StringWriter out = new StringWriter();
    StringWriter err = new StringWriter();
    String[] texts = new String[args.length];
    for (int i = 0; i < args.length; i++) {
      texts[i] = args[i].toString();
    }
    int code = Rafty.run(surroundings(out, err, terminal, System.identityHashCode(out), shell), texts);
    return new Program(code, out.toString(), err.toString());
  }

  /** True if the program failed because of an I/O error or a bug. */
  public boolean failedUnexpectedly() {
    return code == ExitCode.FAILED.number() || code == ExitCode.IO_ERROR.number();
  }

  public Program ends(ExitCode expected) {
    assertEquals(expected.number(), code, this::toString);
    return this;
  }

  /** The program has failed with a single line, which contains this text. */
  Program fails(ExitCode expected, String text) {
    assertTrue(err.startsWith("rafty: ") && err.contains(text) && err.lines().count() == 1, this::toString);
    return ends(expected);
  }

  /** Each of these patterns matches a line of the output. */
  Program prints(String... patterns) {
    for (String pattern : patterns) {
      assertTrue(out.lines().anyMatch(line -> line.matches(pattern)), () -> pattern + "\n" + this);
    }
    return this;
  }

  JsonObject json() {
    return new JsonObject(out);
  }

  @Override
  public String toString() {
    return "exit code " + code + "\n" + out + err;
  }
}
