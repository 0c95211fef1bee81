package io.rafty.vertx.internal.transport.wire;

import java.util.regex.Pattern;

/** The names of groups, and their paths. */
public final class GroupName {

  /** The path above all groups of a server. */
  public static final String ROOT = "/groups";

  /** In place of a group, this names the server itself. */
  public static final String SERVER = "rafty.server-to-server";

  /** Safe in the path of a URL, and as the name of a folder. */
  private static final Pattern VALID = Pattern.compile("[A-Za-z0-9][A-Za-z0-9._-]{0,63}");

  private GroupName() {
  }

  /** True if a group may have this name. */
  public static boolean isValid(String name) {
    return VALID.matcher(name).matches();
  }

  /**
   * Checks the name of a group.
   *
   * @return the name
   * @throws IllegalArgumentException if the name is not valid
   */
  public static String check(String name) {
    if (!isValid(name)) {
      throw new IllegalArgumentException("'" + name + "' is not a valid group name; allowed: 1 to 64 ASCII"
        + " letters, digits and . _ -, beginning with a letter or digit");
    }
    return name;
  }

  /** The path under which a group is mounted; empty for a server without groups. */
  public static String path(String group) {
    return group.equals(Frames.NO_GROUP) ? "" : ROOT + "/" + group;
  }
}
