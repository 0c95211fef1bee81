package io.rafty.vertx;

/**
 * Data that was durable is damaged. The node does not use it, because it may have lost votes or entries that other
 * servers rely on. It fails with this exception if it cannot {@linkplain RaftOptions#setSelfRepair repair itself}.
 */
public final class CorruptLogException extends RaftException {

  private final String file;
  private final long offset;
  private final String what;

  /** Damage that has no place in one file. */
  public CorruptLogException(String message) {
    this(message, "", 0, message);
  }

  /**
   * Damage at a known place.
   *
   * @param message the complete message
   * @param file    the name of the file in its folder
   * @param offset  the position in the file, in bytes
   * @param what    what is wrong there
   */
  public CorruptLogException(String message, String file, long offset, String what) {
    super(message);
    this.file = file;
    this.offset = offset;
    this.what = what;
  }

  /** The name of the damaged file in its folder; empty if it is not known. */
  public String file() {
    return file;
  }

  /** The position of the damage in the file, in bytes. */
  public long offset() {
    return offset;
  }

  /** A description of the damage. */
  public String what() {
    return what;
  }
}
