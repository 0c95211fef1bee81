package io.rafty.vertx.tool.internal.terminal;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.Writer;

/** Standard output for long results. Unlike a {@link PrintWriter}, it fails when the reader of a pipe has gone. */
public final class CheckedOutput extends Writer {

  /** Errors are checked only after this many characters, because each check flushes the output. */
  private static final int CHARS_BETWEEN_CHECKS = 64 << 10;

  /** Writing has failed. The {@link PrintWriter} remembers that, but not the cause. */
  public static final class FailedException extends IOException {

    private static final long serialVersionUID = 1L;

    private FailedException() {
      super("the output cannot be written");
    }
  }

  private final PrintWriter out;
  private long unchecked;

  public CheckedOutput(PrintWriter out) {
    this.out = out;
  }

  @Override
  public void write(char[] text, int from, int length) throws IOException {
    out.write(text, from, length);
    unchecked += length;
    if (unchecked >= CHARS_BETWEEN_CHECKS) {
      flush();
    }
  }

  @Override
  public void flush() throws IOException {
    unchecked = 0;
    if (out.checkError()) {
      throw new FailedException();
    }
  }

  @Override
  public void close() throws IOException {
    flush();
  }
}
