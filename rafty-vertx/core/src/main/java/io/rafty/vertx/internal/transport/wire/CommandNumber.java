package io.rafty.vertx.internal.transport.wire;

import io.rafty.vertx.http.MalformedMessageException;
import io.rafty.vertx.internal.options.FixedLimits;
import io.rafty.vertx.message.ClientCommand;
import io.vertx.core.buffer.Buffer;
import io.vertx.ext.web.RoutingContext;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The header {@value #HEADER}, in which {@code RaftClient} numbers its commands: the session or key, then three
 * numbers, as in {@link ClientCommand}. With them, a cluster remembers only those answers that the client may still ask
 * for.
 */
public final class CommandNumber {

  /** The name of the header. */
  public static final String HEADER = "X-Raft-Command";

  private static final Pattern FORM =
    Pattern.compile("([!-~]{1," + FixedLimits.MAX_KEY_CHARS + "}) ([0-9]{1,18}) ([0-9]{1,18}) ([0-9]{1,18})");

  private CommandNumber() {
  }

  /** The value of the header, with the parameters in the order of {@link ClientCommand}. */
  public static String header(String session, long number, long lowest, long since) {
    return session + " " + number + " " + lowest + " " + since;
  }

  /** The command with its number, if the request has the header. */
  public static Optional<ClientCommand> of(RoutingContext context, Buffer command) {
    return Optional.ofNullable(context.request().getHeader(HEADER)).map(header -> parse(header, command));
  }

  /**
   * Combines a command with the value of the header.
   *
   * @throws MalformedMessageException if the header is not valid
   */
  public static ClientCommand parse(String header, Buffer command) {
    Matcher found = FORM.matcher(header);
    if (!found.matches()) {
      throw new MalformedMessageException(HEADER + " must have a session and three numbers of up to 18 digits, not '"
        + header + "'");
    }
    try {
      return new ClientCommand(found.group(1), number(found, 2), number(found, 3), number(found, 4), command);
    } catch (IllegalArgumentException e) {
      throw new MalformedMessageException(HEADER + ": " + e.getMessage());
    }
  }

  private static long number(Matcher found, int group) {
    return Long.parseLong(found.group(group));
  }
}
