package io.rafty.vertx.internal.spi;

import org.jspecify.annotations.Nullable;

/** Thrown if this server's code would lose or misread stored data. The data is left as it is. */
public final class IncompatibleCodeException extends IllegalStateException {

  /** What to do if the log or the last snapshot has a name, type or key that the code no longer accepts. */
  public static final String OLD_DATA = "If only this server's older data has it, because it has been deleted since,"
    + " start this server with the previous code, run 'rafty snapshot', and then deploy again";

  /** Creates the exception. {@code difference} names the field, and says how the change can be made instead. */
  public IncompatibleCodeException(String service, String difference, @Nullable Throwable cause) {
    super("this code does not fit the data of '" + service + "': " + difference + ". No data has changed: start this"
      + " server with code that reads the data as it is stored", cause);
  }
}
