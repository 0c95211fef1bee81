package io.rafty.vertx.internal.storage.verify;

import io.rafty.vertx.ServerId;
import java.util.List;
import java.util.regex.Pattern;

/**
 * The name of the empty file that marks a data folder whose state differs from that of a majority. A repair or a
 * recovery gives the folder another owner, for which the mark is void.
 */
public record OutvotedMark(String clusterId, ServerId server) {

  /** A hash of the owner of the data, and the entry at which it was outvoted. */
  public static final Pattern NAME = Pattern.compile("(outvoted-\\p{XDigit}+-)(\\d{1,18})");

  public String fileName(long index) {
    return prefix() + index;
  }

  /** The entry at which this owner was outvoted; 0 if none of the files is its mark. */
  public long indexIn(List<String> fileNames) {
    return fileNames.stream().map(NAME::matcher).filter(name -> name.matches() && name.group(1).equals(prefix()))
      .mapToLong(name -> Long.parseLong(name.group(2))).min().orElse(0);
  }

  private String prefix() {
    return "outvoted-" + Long.toHexString(31 * server.incarnation() + clusterId.hashCode()) + "-";
  }
}
