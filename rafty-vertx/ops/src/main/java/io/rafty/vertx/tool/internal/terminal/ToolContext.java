package io.rafty.vertx.tool.internal.terminal;

import io.rafty.vertx.Printable;
import io.rafty.vertx.ServerId;
import io.rafty.vertx.spi.HardState;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.PrintWriter;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.nio.charset.StandardCharsets;
import java.security.SecureRandom;
import java.time.Clock;
import java.util.Map;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import picocli.CommandLine;

/**
 * The environment of the program: terminal, clock, randomness and user. Tests replace it.
 *
 * @param terminal true if the output goes to a terminal, where a progress bar makes sense
 * @param clock    the clock for the audit log
 * @param random   the source of new ids
 * @param operator who runs the program, and on which host; the lookup may take seconds
 * @param variables the environment variables
 * @param in       standard input
 * @param bytes    standard output, for data that is not text
 */
public record ToolContext(PrintWriter out, PrintWriter err, boolean terminal, Clock clock, RandomGenerator random,
                    Supplier<String> operator, Map<String, String> variables, InputStream in, OutputStream bytes) {

  public static ToolContext real() {
    // System.out would hide a full disk
    OutputStream out = new FileOutputStream(FileDescriptor.out);
    return new ToolContext(new PrintWriter(out, true, StandardCharsets.UTF_8),
      new PrintWriter(System.err, true, StandardCharsets.UTF_8),
      System.console() != null && CommandLine.Help.Ansi.AUTO.enabled(),
      Clock.systemUTC(), new SecureRandom(), () -> System.getProperty("user.name") + "@" + host(), System.getenv(),
      System.in, out);
  }

  private static String host() {
    try {
      return InetAddress.getLocalHost().getHostName();
    } catch (UnknownHostException e) {
      return "an unnamed host";
    }
  }

  /** This context, but with control characters escaped in printed lines: ids and addresses may contain any text. */
  public ToolContext printable() {
    return new ToolContext(new Lines(out), new Lines(err), terminal, clock, random, operator, variables, in, bytes);
  }

  private static final class Lines extends PrintWriter {

    private Lines(PrintWriter to) {
      super(to, true);
    }

    @Override
    public void println(String line) {
      super.println(Printable.of(line));
    }
  }

  /** A random incarnation for a new server. */
  public long newIncarnation() {
    return random.nextLong(1, ServerId.LARGEST_INCARNATION + 1);
  }

  /** A random id for the cluster that replaces another. */
  public String newClusterId(String replaced) {
    return Long.toString(random.nextLong() >>> 1, 36) + Long.toString(random.nextLong() >>> 1, 36)
      + HardState.successorSuffix(replaced);
  }
}
