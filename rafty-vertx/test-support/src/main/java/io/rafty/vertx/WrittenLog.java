package io.rafty.vertx;

import java.util.List;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.logging.Handler;
import java.util.logging.Level;
import java.util.logging.LogRecord;
import java.util.logging.Logger;

/** Records what the library logs while this is open. */
public final class WrittenLog extends Handler implements AutoCloseable {

  private final Logger logger = Logger.getLogger("io.rafty.vertx");
  private final Level before = logger.getLevel();
  private final ConcurrentLinkedQueue<String> lines = new ConcurrentLinkedQueue<>();

  private WrittenLog() {
    logger.setLevel(Level.INFO);
    logger.addHandler(this);
  }

  public static WrittenLog open() {
    return new WrittenLog();
  }

  /** The lines that contain a text, level first. */
  public List<String> with(String text) {
    return lines.stream().filter(line -> line.contains(text)).toList();
  }

  /** The lines of one node, level first. */
  public List<String> of(String nodeId) {
    return with(" node=" + nodeId + " ");
  }

  @Override
  public void publish(LogRecord record) {
    lines.add(record.getLevel() + " " + record.getMessage());
  }

  @Override
  public void flush() {
  }

  @Override
  public void close() {
    logger.removeHandler(this);
    logger.setLevel(before);
  }
}
