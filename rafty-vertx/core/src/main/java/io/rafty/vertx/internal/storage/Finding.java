package io.rafty.vertx.internal.storage;

/**
 * Something in a data folder that an operator should know.
 *
 * @param severity how serious it is
 * @param file     the file in question
 * @param offset   the place in the file, in bytes
 * @param what     what was found
 * @param lost     what is lost on this server, if anything
 * @param remedy   what to do
 */
public record Finding(Severity severity, String file, long offset, String what, String lost, String remedy) {

  /** How serious a finding is. */
  public enum Severity {
    /** Nothing is wrong. */
    NOTE,
    /** The next start of the server repairs it. Nothing that was durable is lost. */
    REPAIRABLE,
    /** Something that was durable is lost: the server will not start. */
    DAMAGE
  }
}
