package io.rafty.vertx.log;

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

  static final String NOTHING = "nothing that was durable";
  static final String NEXT_START = "nothing: the next start puts it right";
  static final String NO_JOURNAL = "its newest entries are in the journal of a server with groups, and that journal is"
    + " not here, or is of another time";
  static final String REPLACE_GROUP = "only if 'rafty status' shows that the group has a leader among the other"
    + " servers, move that group's folder aside and let this server join the group again; if not, restore a backup, or"
    + " recover another surviving server";
  static final String BRING_JOURNAL = "deploy the group in a RaftGroups whose folder 'journal' was written together"
    + " with this folder. If that is lost, and " + REPLACE_GROUP;
  static final String REJOIN = "only if 'rafty status' shows that the other servers have a leader, move this server's"
    + " data aside, and start it with them as its peers: it joins again. If not, restore a backup, or recover another"
    + " surviving server";
  static final String REPLACE = "leave the file as it is, and " + REJOIN;
}
