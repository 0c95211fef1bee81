package io.rafty.vertx.mutation;

import java.util.List;

/** Planted bugs in how a query on the leader hides the uncommitted writes of a service, and how they are redone. */
final class HiddenWriteMutations {

  private static final UnitTestTrial MODEL = new UnitTestTrial("service/RandomTransactionsTest",
    "allServersEqualTheModel", "all servers equal the model");
  private static final UnitTestTrial DECODING = new UnitTestTrial("service/UncommittedStateTest",
    "theLeaderEqualsAServerThatDecodesEverything", "all servers equal the model");
  private static final UnitTestTrial INDEXES = new UnitTestTrial("service/RandomIndexesTest",
    "aQueryAfterEachCommandAndEachCommitSeesTheCommittedState", "each lookup equals a scan");
  private static final UnitTestTrial ERRORS = new UnitTestTrial("service/HandlerErrorsTest",
    "aQueryThatRunsOutOfMemoryWhileItHidesWritesUndoesThem", "no handler sees a part of a transaction");
  private static final String UNDO_LOG = "service/state/UndoLog";

  private HiddenWriteMutations() {
  }

  static List<Mutation> all() {
    return List.of(
      MODEL.catches("A commit does not redo its hidden writes", "service/state/StateStore",
        "undoLog.show(oldest.undoRecords);", ""),
      MODEL.catches("A hidden write to a list is redone with its old element", "service/state/StoredSequence",
        "case SET -> store((Integer) write.key(), write.value(), null);",
        "case SET -> store((Integer) write.key(), write.old(), null);"),
      MODEL.catches("A hidden write is undone a second time", UNDO_LOG,
        "hidden == 0 || !(newest instanceof CollectionChange)", "true"),
      MODEL.catches("The undo of hidden writes leaves the owners of collections as they are", UNDO_LOG,
        "hidden == 0 || !(newest instanceof CollectionChange)", "hidden == 0"),
      DECODING.catches("A snapshot begins while writes are only hidden", "service/TransactionalServiceStateMachine",
        "(metadata, uncommitted.committedState(),", "(metadata, uncommitted.stateForQuery(),"),
      INDEXES.catches("A redo of a hidden write does not reach the index", "service/state/CollectionChange",
        "markInIndexes();\n    target.redo(this);", "target.redo(this);"),
      INDEXES.catches("A write is hidden although its collection is removed later", "service/state/CollectionPlacer",
        "return owner != null && (", "return owner != null && collection.owner != null && ("),
      INDEXES.catches("A write is hidden although its collection gets another key later",
        "service/state/CollectionPlacer", "|| !owner.isSameSlot(", "|| false && !owner.isSameSlot("),
      INDEXES.catches("A write is hidden although an owner of its collection is removed later", UNDO_LOG,
        "each = each.owner;", "each = null;"),
      INDEXES.catches("A clear is hidden", "service/state/CollectionChange", "return operation != Operation.CLEAR && ",
        "return "),
      ERRORS.catches("A handler may follow a query that has hidden only some writes", "service/UncommittedState",
        "withdrawn = true;\n      if (store.hideAll())", "if (store.hideAll())"));
  }
}
