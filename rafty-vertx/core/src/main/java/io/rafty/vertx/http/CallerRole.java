package io.rafty.vertx.http;

import java.util.List;

/**
 * A caller from the file of roles, and what it may do.
 *
 * @param name the scope of its idempotency keys
 */
record CallerRole(String name, boolean isOperator, List<Right> rights) {

  /** The right to read a resource of a group, and perhaps to write it. The group is empty for a node that is none. */
  record Right(String group, Resource resource, boolean writes) { }

  sealed interface Resource { }

  record WholeGroup() implements Resource { }

  record Machine(String name) implements Resource { }

  record Keys(String prefix) implements Resource { }

  /** True if a request may reach its route. That of a command or query must still ask {@link #mayUse}. */
  boolean mayReach(Target target) {
    return isOperator || rights.stream().filter(right -> right.group.equals(target.group()))
      .anyMatch(right -> switch (target.kind()) {
        // a RaftClient needs the status to find the servers
        case STATUS -> true;
        case QUERY -> !(right.resource instanceof Keys);
        case COMMAND -> right.writes && !(right.resource instanceof Keys);
        case READ_KEY -> hasKey(right.resource, target.key());
        case WRITE_KEY -> right.writes && hasKey(right.resource, target.key());
        case OTHER_OF_LIBRARY, OF_APPLICATION -> false;
      });
  }

  private static boolean hasKey(Resource resource, String key) {
    return switch (resource) {
      case WholeGroup() -> true;
      case Machine _ -> false;
      case Keys(String prefix) -> key.startsWith(prefix);
    };
  }

  /** True if the caller may send queries to a state machine, or with {@code writes} commands. */
  boolean mayUse(String group, String machine, boolean writes) {
    return isOperator || rights.stream().filter(right -> right.group.equals(group) && (right.writes || !writes))
      .anyMatch(right -> switch (right.resource) {
        case WholeGroup() -> true;
        case Machine(String own) -> own.equals(machine);
        // a command or query can name any key
        case Keys _ -> false;
      });
  }
}
