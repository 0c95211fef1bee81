package io.rafty.vertx.examples;

import java.io.PrintWriter;
import java.io.StringWriter;
import java.time.LocalDateTime;
import java.time.ZoneId;
import java.util.logging.Formatter;
import java.util.logging.Handler;
import java.util.logging.LogRecord;
import java.util.logging.Logger;

/** Time, level and message in one line. The JDK's format would load locale data and walk the stack on an event loop. */
final class LogFormat extends Formatter {

  /** Leaves the log alone if the user has configured it. Call it before the first logger is created. */
  static void install() {
    if (System.getProperty("java.util.logging.SimpleFormatter.format") == null
      && System.getProperty("java.util.logging.config.file") == null) {
      System.getProperties().putIfAbsent("java.util.logging.manager", LastingLogManager.class.getName());
      for (Handler handler : Logger.getLogger("").getHandlers()) {
        handler.setFormatter(new LogFormat());
      }
    }
  }

  @Override
  public String format(LogRecord entry) {
    // with one more nanosecond, toString leaves out neither seconds nor milliseconds
    LocalDateTime time = LocalDateTime.ofInstant(entry.getInstant(), ZoneId.systemDefault());
    String shown = time.withNano(time.getNano() | 1).toString().replace('T', ' ');
    StringWriter text = new StringWriter();
    PrintWriter lines = new PrintWriter(text);
    lines.println(shown.substring(0, shown.indexOf('.') + 4) + " " + entry.getLevel() + " " + formatMessage(entry));
    if (entry.getThrown() != null) {
      entry.getThrown().printStackTrace(lines);
    }
    return text.toString();
  }
}
