package io.rafty.vertx.service.internal.json;

import io.rafty.vertx.Printable;
import java.util.Optional;

/**
 * Thrown if JSON names a command, subtype, constant or field that this server's code lacks, or whose version not all
 * members have reached yet.
 */
public final class UnknownJsonNameException extends IllegalArgumentException {

  private static final int MAX_SHOWN_CHARS = 100;

  private final String name;
  private final int since;

  UnknownJsonNameException(String name, int since, int version) {
    this(name, since, version, "check the name, and upgrade all servers. If it was renamed, give its old name in"
      + " @StoredAs");
  }

  UnknownJsonNameException(String name, int since, int version, String ifUnknown) {
    super("'" + Printable.prefix(name, MAX_SHOWN_CHARS)
      + (since == 0 ? "' is unknown to this server: "
      + ifUnknown : "' needs version " + since + " on all members, which have reached " + version
      + ": upgrade all servers"));
    this.name = name;
    this.since = since;
  }

  /** Describes this failure for a handler that has stored the name. Empty if this server's code lacks the name. */
  public Optional<UnreachedVersionException> asUnreachedVersion() {
    return since == 0 ? Optional.empty() : Optional.of(new UnreachedVersionException("stores " + name, since));
  }
}
