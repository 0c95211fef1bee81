package io.rafty.vertx.mutation;

import static io.rafty.vertx.mutation.Mutation.edit;

import io.rafty.vertx.sim.CallerOrder;
import io.rafty.vertx.sim.OrderRun;
import java.util.List;

/** Planted bugs that change the order of a caller's commands, or let that order cost progress. */
final class OrderMutations {

  private static final String SOURCE = "Guarantees";
  private static final String TABLE = "node/commands/RequestTable";
  private static final String SEQUENCER = "node/commands/CommandSequencer";
  private static final String CLIENT = "client/ClientSession";

  private OrderMutations() {
  }

  static List<Mutation> all() {
    return List.of(
      edit("A node does not ask for the order of its commands", SOURCE, TABLE,
        "return known.ordered() ? envelope.ordered(predecessor", "return false ? envelope.ordered(predecessor",
        CallerOrder.NAME).by(OrderRun::handovers),
      edit("A client does not ask for the order of its commands", SOURCE, CLIENT,
        "FixedLimits.ORDERED_SESSION + id", "id", CallerOrder.NAME).by(OrderRun::handovers),
      edit("A leader appends a late command", SOURCE, SEQUENCER,
        ": isLate(sender, envelope) ?", ": false ?", CallerOrder.NAME).by(OrderRun::faults),
      edit("A leader judges the order before it has applied what it has inherited", SOURCE, SEQUENCER,
        "return context.machine().commandCheck().hasOpened(core.term());", "return true;",
        CallerOrder.NAME).by(OrderRun::faults),
      edit("A leader overlooks the later commands that are not applied yet", SOURCE, SEQUENCER,
        "Math.max(sender.unapplied.highest(), ", "Math.max(0, ", CallerOrder.NAME).by(OrderRun::faults),
      edit("A node renews an expired command behind a later one", SOURCE, TABLE,
        "request.isOrdered() && request.rejected == request.attempts - 1", "false", CallerOrder.NAME)
        .by(OrderRun::faults),
      new UnitTestTrial("client/ClientOrderTest", "anExpiredCommandKeepsItsIndexBehindALaterOne", CallerOrder.NAME)
        .catches("A client renews an expired command behind a later one", CLIENT,
          "return number.value < highestSent || isOvertaken(number);", "return false;"),
      edit("A leader does not wait for a missing command", SOURCE, SEQUENCER,
        "return envelope.predecessor() <= passed;", "return true;", OrderRun.PROGRESS).by(OrderRun::handovers),
      edit("A leader takes a copy of a command in its log for late", SOURCE, SEQUENCER,
        "!sender.unapplied.contains(number) && ", "", OrderRun.PROGRESS).by(OrderRun::handovers),
      edit("Urgent commands share the ordered session", SOURCE, TABLE,
        "isUrgent ? urgentSession() : orderedSession()", "orderedSession()", OrderRun.PROGRESS)
        .by(OrderRun::handovers),
      edit("A leader waits for a command that it has rejected", SOURCE, SEQUENCER,
        "sender.awaitedRetries.remove(envelope.number());\n      skip(now, sender, envelope);", "",
        OrderRun.PROGRESS).by(OrderRun::gaps),
      edit("A client does not tell the leader of a gap", SOURCE, CLIENT,
        "open.first().call.repeatSoon();", "", OrderRun.PROGRESS).by(OrderRun::gaps),
      edit("Later commands overtake one that a client will retry", SOURCE, SEQUENCER,
        "why.isCausedByLoad() && envelope.isRetriedUnderLoad()", "false", OrderRun.PROGRESS).by(OrderRun::overload),
      edit("Later commands overtake one that a node will retry", SOURCE, TABLE,
        "predecessor.place, attempts > 1)", "predecessor.place, false)", OrderRun.PROGRESS).by(OrderRun::backlog),
      edit("A leader holds each command behind a lost command for a whole timeout", SOURCE, SEQUENCER,
        "oldest.sender.noteOverdueGap();", "", OrderRun.PROGRESS).by(OrderRun::fewConnections),
      edit("A node sends commands past one that the leader will reject", SOURCE, TABLE,
        "each.lastSend < lastSend", "false", OrderRun.PROGRESS).by(OrderRun::fewConnections));
  }
}
