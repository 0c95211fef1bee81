package io.rafty.vertx.shared.internal.state;

import io.rafty.vertx.shared.internal.format.ClaimId;
import io.rafty.vertx.shared.internal.format.Limits;
import io.rafty.vertx.shared.internal.format.Query;
import io.rafty.vertx.shared.internal.format.SharedReply;
import io.rafty.vertx.shared.internal.format.SharedReply.Status;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.buffer.Buffer;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/**
 * The long polls of this server: queries that are answered when there is something to report. They are not part of the
 * replicated state. No changes are queued for a client; its next poll is answered from the {@link History}. A change
 * finds the polls that wait for it, and visits no others.
 */
public final class LongPolls implements CommonState.Observer {

  /** The work of an answer besides its changes, with what the client does next. */
  private static final int ANSWER_UNITS = 16;

  private static final class Poll {

    private final long poller;
    private final Query query;
    private final Promise<Buffer> promise = Promise.promise();
    /** No change up to this revision concerns the poll, even if the history has dropped some since. */
    private long seen;
    private Group group;

    private Poll(long poller, Query query, long seen) {
      this.poller = poller;
      this.query = query;
      this.seen = seen;
    }
  }

  /** The polls that wait for the same claim, or for the same prefix in a map. */
  private static final class Group {

    private final Set<Poll> polls = new LinkedHashSet<>();
    private final Runnable unlist;
    private boolean due;

    private Group(Runnable unlist) {
      this.unlist = unlist;
    }
  }

  private final Map<Long, Poll> polls = new LinkedHashMap<>();
  private final Map<ClaimId, Group> byClaim = new HashMap<>();
  private final Map<String, TreeMap<String, Group>> byPrefix = new HashMap<>();
  /** The groups that the current command concerns. They are in no index. */
  private final Deque<Group> due = new ArrayDeque<>();
  /** The revision before the current command. */
  private long revisionBefore;

  public Future<Buffer> ask(State state, Query.Changes query) {
    Poll before = polls.get(query.poller());
    // The client's revision may have advanced, by the answer to the poll before that one.
    boolean again = before != null && before.query instanceof Query.Changes open && open.map().equals(query.map())
      && open.prefix().equals(query.prefix()) && open.revision() <= query.revision();
    return ask(state, new Poll(query.poller(), query, Math.max(query.revision(), again ? seen(state, before) : 0)));
  }

  public Future<Buffer> ask(State state, Query.Token query) {
    return ask(state, new Poll(query.poller(), query, 0));
  }

  private Future<Buffer> ask(State state, Poll poll) {
    forget(state, poll.poller);
    Optional<SharedReply> reply = replyTo(state, poll);
    if (reply.isPresent()) {
      return Future.succeededFuture(reply.get().encode());
    }
    if (polls.size() >= Limits.PENDING) {
      // the oldest poll is probably abandoned: a client that disappears does not end its polls
      forget(state, polls.keySet().iterator().next());
    }
    add(poll);
    return poll.promise.future();
  }

  /** A poll that still waits was not concerned by earlier changes, even if the history has dropped them. */
  private long seen(State state, Poll poll) {
    return Math.max(poll.seen, poll.group.due ? revisionBefore : state.common().revision());
  }

  /** Ends a poll, with the answer that there was nothing to report. */
  public void forget(State state, long poller) {
    Poll poll = polls.get(poller);
    if (poll != null) {
      remove(poll);
      poll.promise.complete((poll.query instanceof Query.Changes ? SharedReply.of(Status.OK, seen(state, poll))
        : SharedReply.of(Status.LOST)).encode());
    }
  }

  private void add(Poll poll) {
    poll.group = poll.query instanceof Query.Changes changes ? group(changes.map(), changes.prefix())
      : byClaim.computeIfAbsent(((Query.Token) poll.query).claim(), claim -> new Group(() -> byClaim.remove(claim)));
    poll.group.polls.add(poll);
    polls.put(poll.poller, poll);
  }

  private Group group(String map, String prefix) {
    TreeMap<String, Group> prefixes = byPrefix.computeIfAbsent(map, name -> new TreeMap<>());
    return prefixes.computeIfAbsent(prefix, same -> new Group(() -> {
      prefixes.remove(prefix);
      if (prefixes.isEmpty()) {
        byPrefix.remove(map);
      }
    }));
  }

  private void remove(Poll poll) {
    polls.remove(poll.poller);
    poll.group.polls.remove(poll);
    if (poll.group.polls.isEmpty() && !poll.group.due) {
      poll.group.unlist.run();
    }
  }

  /** Called before a command or a snapshot changes the state. */
  public void begin(State state) {
    revisionBefore = state.common().revision();
  }

  /** Each prefix of the key that is still to be found is also a prefix of what the key has in common with its floor. */
  @Override
  public void entryChanged(String map, String key) {
    TreeMap<String, Group> prefixes = byPrefix.get(map);
    Map.Entry<String, Group> floor = prefixes == null ? null : prefixes.floorEntry(key);
    while (floor != null) {
      String prefix = floor.getKey();
      int common = 0;
      while (common < Math.min(prefix.length(), key.length()) && prefix.charAt(common) == key.charAt(common)) {
        common++;
      }
      if (common == prefix.length()) {
        wake(floor.getValue());
      }
      floor = prefixes.floorEntry(key.substring(0, common));
    }
  }

  @Override
  public void claimChanged(ClaimId claim) {
    Optional.ofNullable(byClaim.get(claim)).ifPresent(this::wake);
  }

  /** Called when a snapshot has replaced the state, or revisions were skipped. */
  public void wakeAll() {
    polls.values().forEach(poll -> wake(poll.group));
  }

  private void wake(Group group) {
    if (!group.due) {
      group.due = true;
      group.unlist.run();
      due.add(group);
    }
  }

  /** Answers one poll that was woken, or lets it wait again. Returns the units of work; 0 if there is no such poll. */
  public int answerOne(State state) {
    while (!due.isEmpty() && due.peek().polls.isEmpty()) {
      due.remove();
    }
    if (due.isEmpty()) {
      return 0;
    }
    Poll poll = due.peek().polls.iterator().next();
    remove(poll);
    poll.seen = seen(state, poll);
    Optional<Buffer> answer = replyTo(state, poll).map(SharedReply::encode);
    answer.ifPresentOrElse(poll.promise::complete, () -> add(poll));
    // to find its changes, a poll passes all that the command has made, some dozens in a microsecond
    int passed = (int) Math.min(state.common().revision() - revisionBefore, Limits.CHANGES);
    return ANSWER_UNITS + WorkSlicer.units(Math.max(0, passed) / 32, answer.map(Buffer::length).orElse(0));
  }

  private static Optional<SharedReply> replyTo(State state, Poll poll) {
    if (poll.query instanceof Query.Changes changes) {
      return changes(state, poll, changes);
    }
    return poll.query instanceof Query.Token token ? token(state, token) : Optional.empty();
  }

  private static Optional<SharedReply> changes(State state, Poll poll, Query.Changes query) {
    Optional<History.Part> part = state.maps().history().after(poll.seen, query.map(), query.prefix(),
      state.common().revision());
    if (part.isEmpty()) {
      return Optional.of(SharedReply.of(Status.LOST));
    }
    poll.seen = part.get().through();
    return part.filter(found -> !found.changes().isEmpty())
      .map(found -> new SharedReply(Status.OK, found.through(), Optional.empty(), found.changes()));
  }

  private static Optional<SharedReply> token(State state, Query.Token query) {
    Optional<Semaphores.Claim> claim = state.semaphores().claim(query.claim());
    if (claim.isPresent()) {
      return claim.filter(Semaphores.Claim::isGranted).map(granted -> SharedReply.of(Status.OK, granted.token()));
    }
    return state.common().revision() < query.revision() ? Optional.empty() : Optional.of(SharedReply.of(Status.GONE));
  }
}
