package io.rafty.vertx.internal.session;

import io.rafty.vertx.BatchStateMachine;
import io.rafty.vertx.CommandBatch;
import io.rafty.vertx.CommandFailedException;
import io.rafty.vertx.internal.health.CommandOutcomeChecksum;
import io.rafty.vertx.internal.options.FixedLimits;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.util.ArrayList;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Consecutive entries for one {@link BatchStateMachine}. The session table processes each entry in turn, as it does for
 * single commands, so that nothing depends on where a batch ends. An empty placeholder stands in for each response
 * until the state machine provides it.
 *
 * <p>A result that exceeds the batch's memory limit is included in the checksum, but not kept. Otherwise it could
 * exhaust the heap on every server, and again after each restart.
 */
public final class StateMachineApplyBatch {

  /** Results up to this size are always kept, since the number of commands bounds their total. */
  private static final int SMALL_RESULT_BYTES = 1024;

  private final ManagedStateMachine managed;
  private final BatchStateMachine machine;
  private final OutcomeChecksumRecorder outcomes;
  private final AdaptiveBatchSize size;
  private final List<Item> items = new ArrayList<>();
  /** One response per entry. Duplicate and skipped entries have a response too, but no item. */
  private final List<Answer> answers = new ArrayList<>();
  private long resultBytes;
  private long keptBytes;

  StateMachineApplyBatch(ManagedStateMachine managed, BatchStateMachine machine, OutcomeChecksumRecorder outcomes,
                         AdaptiveBatchSize size) {
    this.managed = managed;
    this.machine = machine;
    this.outcomes = outcomes;
    this.size = size;
  }

  /** Adds a command for the state machine, and returns the placeholder for its response. */
  Answer add(long index, long clusterMillis, Buffer command) {
    Item item = new Item(index, clusterMillis, command);
    items.add(item);
    return item.standIn;
  }

  /** If {@code answer} is the placeholder of the last command, passes the real response to {@code keeper} later. */
  void whenAnswered(Answer answer, Consumer<Answer> keeper) {
    if (answer.length() == 0) {
      items.get(items.size() - 1).keeper = keeper;
    }
  }

  void entry(Answer answer) {
    answers.add(answer);
  }

  /** The number of entries. */
  public int size() {
    return answers.size();
  }

  /** Calls the state machine. */
  public Future<Void> apply() {
    if (items.isEmpty()) {
      return Future.succeededFuture();
    }
    managed.requireVersion();
    return managed.call("apply()", () -> machine.apply(CommandBatch.of(items)))
      .map(done -> items.stream().map(Item::answer).toList()).mapEmpty();
  }

  /** The first entry that the state machine gets. */
  public long firstCommand() {
    return items.get(0).index;
  }

  /** The last entry that the state machine gets. */
  public long lastCommand() {
    return items.get(items.size() - 1).index;
  }

  /** Stores the responses, and returns one per entry. Called on the node's thread after the batch has succeeded. */
  public List<Answer> finish() {
    IdentityHashMap<Answer, Answer> given = new IdentityHashMap<>(items.size());
    for (Item item : items) {
      if (item.answer().kind() == Answer.Kind.FORGOTTEN) {
        outcomes.result(managed, item.index, item.droppedHash);
      } else {
        outcomes.record(managed, item.index, item.answer(), item.unreadable);
      }
      item.keeper.accept(item.answer());
      given.put(item.standIn, item.answer());
    }
    answers.replaceAll(answer -> given.getOrDefault(answer, answer));
    size.ended(answers.size(), resultBytes);
    return answers;
  }

  private final class Item implements CommandBatch.Command {

    private final long index;
    private final long clusterMillis;
    private final Buffer bytes;
    private final Answer standIn = Answer.standIn();
    private Consumer<Answer> keeper = nobody -> { };
    private @Nullable Answer answer;
    private long droppedHash;
    private boolean unreadable;
    private @Nullable IllegalStateException outdated;

    private Item(long index, long clusterMillis, Buffer bytes) {
      this.index = index;
      this.clusterMillis = clusterMillis;
      this.bytes = bytes;
    }

    @Override
    public long index() {
      return index;
    }

    @Override
    public long clusterMillis() {
      return clusterMillis;
    }

    @Override
    public Buffer bytes() {
      return bytes;
    }

    @Override
    public void succeed(@Nullable Buffer result) {
      answer = Answer.given(result).result();
      resultBytes += answer.length();
      if (keptBytes == 0 || answer.length() <= SMALL_RESULT_BYTES || keptBytes + answer.length() <= size.room()) {
        keptBytes += answer.length() > SMALL_RESULT_BYTES ? answer.length() : 0;
      } else {
        droppedHash = CommandOutcomeChecksum.hash(answer.bytes());
        answer = Answer.withheld(FixedLimits.RESULT_TOO_LARGE + " for its batch: it has " + (answer.length() - 1)
          + " bytes, and the results before it have " + keptBytes + " of " + size.room()
          + ". Do not send it again: fetch the data with queries");
      }
    }

    @Override
    public void refuse(CommandFailedException why) {
      try {
        managed.confirmRefusal(bytes, why);
      } catch (IllegalStateException e) {
        // the batch must fail even if the state machine catches this
        outdated = e;
        throw e;
      }
      unreadable = why.isUnreadable();
      answer = Answer.failed(why);
    }

    private Answer answer() {
      if (answer == null) {
        throw outdated != null ? outdated : new IllegalStateException("the batch has completed, but entry " + index
          + " has no outcome: use CommandBatch.applyEach, or call succeed or refuse for each command");
      }
      return answer;
    }
  }
}
