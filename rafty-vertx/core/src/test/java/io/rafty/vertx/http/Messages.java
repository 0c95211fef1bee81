package io.rafty.vertx.http;

import io.rafty.vertx.Configuration;
import io.rafty.vertx.Member;
import io.rafty.vertx.MemberRole;
import io.rafty.vertx.RejectedException;
import io.rafty.vertx.ServerId;
import io.rafty.vertx.http.wire.WireFailure;
import io.rafty.vertx.http.wire.WireKind;
import io.rafty.vertx.message.AppendEntries;
import io.rafty.vertx.message.AppendEntriesResponse;
import io.rafty.vertx.message.CommandRequest;
import io.rafty.vertx.message.CommandResponse;
import io.rafty.vertx.message.InstallSnapshot;
import io.rafty.vertx.message.InstallSnapshotResponse;
import io.rafty.vertx.message.JoinRequest;
import io.rafty.vertx.message.JoinResponse;
import io.rafty.vertx.message.RequestVote;
import io.rafty.vertx.message.RequestVoteResponse;
import io.rafty.vertx.spi.EntryType;
import io.rafty.vertx.spi.LogEntry;
import io.rafty.vertx.spi.SnapshotMeta;
import io.vertx.core.buffer.Buffer;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;

/** SplittableRandom messages. */
public final class Messages {

  private static final String LETTERS = "ab9-_ äß€\uD83D\uDE80\u0000";

  private final SplittableRandom random;

  /** The same seed gives the same messages. */
  public Messages(long seed) {
    random = new SplittableRandom(seed);
  }

  /** The answer to a request that has failed. */
  public static Buffer failure(Throwable cause) {
    return WireKind.FAILURE.encode(WireFailure.of(cause));
  }

  /** A message and its kind. */
  record Sample<T>(MessageKind<T> kind, T message) {

    Sample(WireKind<T> kind, T message) {
      this(MessageKind.of(kind), message);
    }

    Buffer encoded() {
      return WireCodec.encode(kind, message);
    }
  }

  List<Sample<?>> oneOfEach() {
    return List.of(
      new Sample<>(MessageKind.APPEND_ENTRIES, appendEntries()),
      new Sample<>(MessageKind.APPEND_ENTRIES_RESPONSE,
        new AppendEntriesResponse(number(), random.nextBoolean(), number(), number(), number())),
      new Sample<>(MessageKind.REQUEST_VOTE,
        new RequestVote(text(), server(), number(), server(), number(),
          number(), random.nextBoolean(), random.nextBoolean())),
      new Sample<>(MessageKind.REQUEST_VOTE_RESPONSE, new RequestVoteResponse(number(), random.nextBoolean())),
      new Sample<>(MessageKind.COMMAND_REQUEST,
        new CommandRequest(text(), one(CommandRequest.Kind.values()), bytes(), random.nextInt(17))),
      new Sample<>(MessageKind.COMMAND_RESPONSE, new CommandResponse(one(CommandResponse.Outcome.values()), bytes(),
        one(RejectedException.Reason.values()), text(), text())),
      new Sample<>(MessageKind.JOIN_REQUEST, new JoinRequest(text(), member(), text(), names(),
        random.nextInt(1001), random.nextBoolean(), number(), random.nextBoolean(), text(), random.nextBoolean())),
      new Sample<>(MessageKind.JOIN_RESPONSE, new JoinResponse(member(),
        one(JoinResponse.Standing.values()), configuration(), number(), text(), names())),
      new Sample<>(MessageKind.INSTALL_SNAPSHOT, new InstallSnapshot(text(), server(), number(),
        server(), new SnapshotMeta(1 + number() / 2, 1 + number() / 2, configuration(), 1),
          number(), bytes(), random.nextBoolean())),
      new Sample<>(MessageKind.INSTALL_SNAPSHOT_RESPONSE,
        new InstallSnapshotResponse(number(), random.nextBoolean(), number())),
      new Sample<>(WireKind.FAILURE, new WireFailure(one(RejectedException.Reason.values()), text(), text())));
  }

  /** One encoded message of each kind. */
  public List<Buffer> encoded() {
    return oneOfEach().stream().map(Sample::encoded).toList();
  }

  AppendEntries appendEntries() {
    long prevLogIndex = number() / 2;
    List<LogEntry> entries = new ArrayList<>();
    for (int i = random.nextInt(5); i > 0; i--) {
      entries.add(new LogEntry(prevLogIndex + 1 + entries.size(), 1 + number() / 2, one(EntryType.values()), bytes()));
    }
    return new AppendEntries(text(), server(), number(), server(),
      prevLogIndex, number(), entries, number(), random.nextBoolean(), 1);
  }

  private Configuration configuration() {
    return new Configuration(text(), members(), members(), List.of(), List.of());
  }

  private List<Member> members() {
    List<Member> members = new ArrayList<>();
    for (int i = random.nextInt(4); i > 0; i--) {
      members.add(new Member("n" + i, i + text(), one(MemberRole.values()), random.nextInt(3),
        number() & ServerId.LARGEST_INCARNATION, number()));
    }
    return members;
  }

  private List<String> names() {
    return random.ints(random.nextInt(4)).mapToObj(Integer::toString).toList();
  }

  private <E> E one(E[] values) {
    return values[random.nextInt(values.length)];
  }

  private ServerId member() {
    return new ServerId("member" + text(), server().incarnation());
  }

  private ServerId server() {
    return new ServerId(text(), number() & ServerId.LARGEST_INCARNATION);
  }

  private long number() {
    return random.nextLong() >>> (1 + random.nextInt(63));
  }

  private Buffer bytes() {
    byte[] bytes = new byte[random.nextInt(40)];
    random.nextBytes(bytes);
    return Buffer.buffer(bytes);
  }

  private String text() {
    int[] points = LETTERS.codePoints().toArray();
    return random.ints(random.nextInt(12), 0, points.length)
      .collect(StringBuilder::new, (text, i) -> text.appendCodePoint(points[i]), StringBuilder::append).toString();
  }
}
