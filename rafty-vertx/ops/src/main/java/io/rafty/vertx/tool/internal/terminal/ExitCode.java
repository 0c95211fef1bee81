package io.rafty.vertx.tool.internal.terminal;

/** The exit codes of the program; from 64 on as in sysexits.h. */
public enum ExitCode {
  OK(0, "success; status: the cluster is healthy; verify: everything is intact"),
  DEGRADED(1, "status: the cluster works, but a server needs attention or is still catching up"),
  REPAIRABLE(1, "verify: the next start of the server repairs an incomplete write, and no durable data is lost"),
  STOPPED(2, "status: the cluster does not work"),
  DAMAGED(2, "durable data is damaged or missing; nothing was changed"),
  REFUSED(3, "rejected as harmful or unnecessary; nothing was changed"),
  UNKNOWN_OUTCOME(4, "the change may have been made, or may still be"),
  USAGE(64, "invalid command line"),
  NO_INPUT(66, "the input does not exist, or has the wrong format"),
  UNAVAILABLE(69, "no server responds, or the cluster cannot do this now"),
  FAILED(70, "a bug in this program"),
  CANNOT_CREATE(73, "the target exists, is not empty or cannot be created"),
  IO_ERROR(74, "reading or writing failed"),
  IN_USE(75, "a running server uses the folder: stop it first"),
  DENIED(77, "a secret or certificate is missing, wrong or not trusted");

  private final int number;
  private final String meaning;

  ExitCode(int number, String meaning) {
    this.number = number;
    this.meaning = meaning;
  }

  public int number() {
    return number;
  }

  /** The meaning for the help of one command, without the parts that are about other commands. */
  public String meaningIn(String command) {
    return switch (command) {
      case "status", "verify" -> meaning.replaceFirst("^(.*; )?" + command + ": ([^;]*).*", "$2");
      case "repair" -> this == OK ? "the repair has started, or no group needs one" : meaning;
      default -> meaning;
    };
  }
}
