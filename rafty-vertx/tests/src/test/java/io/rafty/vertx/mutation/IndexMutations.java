package io.rafty.vertx.mutation;

import java.util.List;

/** Planted bugs in the indexes of a service. */
final class IndexMutations {

  private static final UnitTestTrial BUILDS = new UnitTestTrial("service/RandomIndexesTest",
    "writesAndRollbacksDuringABuildLeaveTheIndexEqualToAScan", "each lookup equals a scan");
  private static final UnitTestTrial LOOKUPS =
    new UnitTestTrial("service/RandomIndexesTest", "eachLookupEqualsAScan", "each lookup equals a scan");
  private static final String CONTENT = "service/state/IndexContent";

  private IndexMutations() {
  }

  static List<Mutation> all() {
    return List.of(
      BUILDS.catches("An index keeps an undone write that its build has not reached", CONTENT, "marked.add(primary);",
        "if (built || builtUpTo == null || map.serializer.order().compare(primary, builtUpTo) <= 0) {"
          + " marked.add(primary); }"),
      BUILDS.catches("An index misses a write to the entry at which its build has paused", CONTENT,
        "marked.add(primary);",
        "if (built || builtUpTo == null || map.serializer.order().compare(primary, builtUpTo) != 0) {"
          + " marked.add(primary); }"),
      LOOKUPS.catches("A unique index accepts a key twice", "service/state/StoredIndex",
        "written.forEach(this::checkUnique);", ""));
  }
}
