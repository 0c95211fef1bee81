package io.rafty.vertx.mutation;

import static io.rafty.vertx.sim.KeyRetentionRun.EQUAL_TABLES;
import static io.rafty.vertx.sim.KeyRetentionRun.ONCE;
import static io.rafty.vertx.sim.KeyRetentionRun.RECOVERY;

import io.rafty.vertx.scenario.commands.KeyRetentionTest;
import io.rafty.vertx.sim.KeyRetentionRun;
import java.util.List;
import java.util.function.Consumer;

/** Planted bugs that forget an idempotency key before its timeout, or let keys exhaust the heap. */
final class KeyMutations {

  private static final String SOURCE = "Guarantees";
  private static final String QUOTA = "node/limits/KeyQuota";
  private static final String SWITCH = "node/machine/KeyDigestSwitch";
  private static final UnitTestTrial MODEL =
    new UnitTestTrial("internal/session/KeyDigestsTest", "aKeyIsKnownForItsTimeoutAndLittleLonger",
      "keys are remembered");
  private static final UnitTestTrial REUSE = new UnitTestTrial("scenario/commands/ReusedKeyTest",
    "ofTwoConcurrentCommandsWithTheSameKeyOneIsRejected", "a reused key is rejected");
  private static final UnitTestTrial SCOPES =
    new UnitTestTrial("scenario/commands/KeyScopeUpgradeTest", "noRetryIsAppliedTwice", "each user has its own keys");
  private static final UnitTestTrial SUBJECTS = new UnitTestTrial("scenario/commands/SubjectScopeUpgradeTest",
    "noRetryIsAppliedTwiceWheneverTheSwitchComes", "no retry is applied twice in an upgrade");
  private static final UnitTestTrial POSITIONS = new UnitTestTrial("scenario/commands/SeveralCommandsTest",
    "eachCommandOfARequestIsAppliedOnce", "each command of a request is applied once");

  private KeyMutations() {
  }

  static List<Mutation> all() {
    return List.of(
      underFaults("An evicted key leaves no digest", "session/SessionTable", "digests.add(session);", "", ONCE),
      underFaults("A snapshot loses the digests", "session/TableSnapshot", "      if (withDigests) {", "if (false) {",
        ONCE, EQUAL_TABLES),
      underFaults("A restored table keeps no more digests", "session/TableSnapshot", "table.keepDigests();", "", ONCE,
        EQUAL_TABLES),
      inScript("A full table evicts keys before digests are on", QUOTA, "requireNoEviction(table, command);", "",
        KeyRetentionTest::aBurstThatOvertakesTheSwitchWaitsForIt),
      inScript("Entries in flight take no room in the table", QUOTA, "backlog + reserve <", "reserve <",
        KeyRetentionTest::aBurstThatOvertakesTheSwitchWaitsForIt),
      inScript("A new session evicts a key before digests are on", QUOTA,
        "table.hasKeys() || !appended.isEmpty() || !hasOpenedTerm()", "false",
        KeyRetentionTest::aBurstOfSessionsThatOvertakesTheSwitchEvictsNoKey),
      underFaults("Nobody advances the time when digests are due", SWITCH,
        "commands.perform(now, MigratedCommand.onlyTime(), (_, _) -> { });", "", RECOVERY),
      inScript("Only the leader's heap limits the digests", QUOTA, "MemberReport::keyDigests",
        "report -> Optional.empty()", KeyRetentionTest::theSmallestVoterLimitsNewKeysButNoRetries),
      inScript("A full heap rejects the retry of an evicted key", QUOTA, "table.hasDigestOf(command)", "false",
        KeyRetentionTest::theSmallestVoterLimitsNewKeysButNoRetries),
      inScript("A full table rejects the retry of a key in flight", QUOTA, "appended.put(entry.session(), index);", "",
        KeyRetentionTest::aKeyOnItsWayThroughTheLogCountsAsKnown),
      inScript("Renewed digests fill the heap", QUOTA, "voters.headroom(1) > 0", "true",
        KeyRetentionTest::retriesAloneCannotFillTheHeap),
      inScript("A retry does not renew a digest", "session/KeyDigests",
        "add(key, known.get().until(time + known.get().timeout));", "", KeyRetentionTest::aRetryRenewsADigest),
      MODEL.catches("Digests expire without a trace", "session/SessionTable",
        "Math.max(forgotten, digests.expire(time))", "Math.max(forgotten, 0 * digests.expire(time))"),
      MODEL.catches("Digests with a long timeout hold up the others", "session/KeyDigests",
        "Long.highestOneBit(timeout)", "0"),
      REUSE.catches("A key with other bytes gets the result of the first command", "session/SessionMachine",
        "reused(known.get(), index)", "before.get()"),
      SCOPES.catches("All users share their keys", "session/KeyScopes", "if (!key.hasScope()) {",
        "if (!(key = Forms.of(key.unscoped)).hasScope()) {"),
      SUBJECTS.catches("A leader takes the old form of a key after the format switch", "node/machine/Applier",
        "formats.requireNoSwitch();", ""),
      SUBJECTS.catches("A key forgets its old form at the format switch", "session/KeyScopes",
        "subjectFloor < subjectScopesEnd()", "false"),
      POSITIONS.catches("All commands of a request have the same key", "transport/exchange/RouteCommands",
        "key.at(position)", "key"),
      POSITIONS.catches("A command follows one whose outcome is unknown", "transport/exchange/KeyPositions",
        "return Future.failedFuture(last.get().failure);", "position++;"));
  }

  private static Mutation underFaults(String name, String file, String text, String instead, String... caught) {
    return Mutation.edit(name, SOURCE, file, text, instead, caught).by(KeyRetentionRun::run);
  }

  private static Mutation inScript(String name, String file, String text, String instead,
                                   Consumer<KeyRetentionTest> test) {
    return Mutation.edit(name, SOURCE, file, text, instead, KeyRetentionTest.RULES)
      .by((seed, plant) -> KeyRetentionTest.runWith(plant, test));
  }
}
