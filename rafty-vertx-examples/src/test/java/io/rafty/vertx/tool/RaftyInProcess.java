package io.rafty.vertx.tool;

import io.rafty.vertx.tool.internal.terminal.ToolContext;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.PrintWriter;
import java.io.Writer;
import java.time.Clock;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;

/** Runs {@code rafty} without a process of its own. */
public final class RaftyInProcess {

  private RaftyInProcess() {
  }

  /** Returns the exit code. */
  public static int run(List<String> args, Map<String, String> variables, Writer out, Writer err) {
    return Rafty.run(new ToolContext(new PrintWriter(out, true), new PrintWriter(err, true), false, Clock.systemUTC(),
      new SplittableRandom(1), () -> "ann@desk", variables, InputStream.nullInputStream(),
      OutputStream.nullOutputStream()), args.toArray(String[]::new));
  }
}
