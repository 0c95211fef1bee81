package io.rafty.vertx.sim;

import io.rafty.vertx.ChunkSource;
import io.rafty.vertx.RaftNode;
import io.rafty.vertx.ReplicatedMachine;
import io.rafty.vertx.StateMachine;
import io.rafty.vertx.sim.Ledger.Mark;
import io.rafty.vertx.testkit.internal.SimEnv;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;

/**
 * A {@link Ledger} whose calls may complete later. During such a call its state is inconsistent, as the contract
 * allows, so a query or a snapshot at the wrong moment yields a state that never existed.
 */
final class LedgerMachine implements StateMachine {

  static final String NAME = "ledger";
  static final Ledger CLIENT = new Client();

  private static final int MAX_APPLY_MILLIS = 15;
  private static final int MAX_BULK_MILLIS = 1_500;
  private static final Buffer MARK_QUERY = Buffer.buffer("mark");
  private static final Buffer LIST_QUERY = Buffer.buffer("list");

  private final SimEnv env;
  private final RandomGenerator random;
  private final double asyncShare;
  private final List<Integer> numbers = new ArrayList<>();
  private Mark mark = Mark.EMPTY;
  private long hangMillis;
  private boolean failsNext;

  /** {@code asyncShare} is the share of the commands that complete later. */
  LedgerMachine(SimEnv env, RandomGenerator random, double asyncShare) {
    this.env = env;
    this.random = random;
    this.asyncShare = asyncShare;
  }

  void hangInNextCommand(long millis) {
    hangMillis = millis;
  }

  /** The next command fails for a local reason, which a restart removes. */
  void failInNextCommand() {
    failsNext = true;
  }

  @Override
  public Future<Buffer> apply(long index, Buffer command) {
    int number = command.getInt(0);
    numbers.add(number);
    if (failsNext) {
      return Future.failedFuture(new IllegalStateException("the ledger's own disk is full"));
    }
    long millis = hangMillis > 0 ? hangMillis
      : random.nextDouble() < asyncShare ? random.nextLong(1, MAX_APPLY_MILLIS) : 0;
    hangMillis = 0;
    return after(millis).map(due -> {
      mark = mark.after(number);
      return encodeMark().appendBytes(new byte[command.getInt(Integer.BYTES)]);
    });
  }

  private Future<Void> after(long millis) {
    return millis == 0 ? Future.succeededFuture() : Future.future(due -> env.schedule(millis, due::complete));
  }

  private long bulkMillis() {
    return random.nextBoolean() ? 0 : random.nextLong(MAX_BULK_MILLIS);
  }

  private Buffer encodeMark() {
    return Buffer.buffer().appendInt(numbers.size()).appendLong(mark.digest());
  }

  private Buffer encodeNumbers() {
    Buffer all = Buffer.buffer();
    numbers.forEach(all::appendInt);
    return all;
  }

  private static List<Integer> decodeNumbers(Buffer all) {
    return IntStream.range(0, all.length() / Integer.BYTES).mapToObj(i -> all.getInt(i * Integer.BYTES)).toList();
  }

  @Override
  public Future<Buffer> query(Buffer query) {
    return Future.succeededFuture(query.equals(LIST_QUERY) ? encodeNumbers() : encodeMark());
  }

  @Override
  public Future<OptionalLong> stateDigest() {
    return Future.succeededFuture(OptionalLong.of(mark.digest() + numbers.size()));
  }

  @Override
  public Future<Optional<ChunkSource>> snapshot() {
    return after(bulkMillis() / 10).map(due -> Optional.of(ChunkSource.of(encodeNumbers())));
  }

  @Override
  public Future<Void> restore(long index, ChunkSource chunks) {
    numbers.clear();
    mark = new Mark(0, -1);
    Buffer all = Buffer.buffer();
    return chunks.forEach(all::appendBuffer).compose(read -> after(bulkMillis())).onSuccess(due -> {
      numbers.addAll(decodeNumbers(all));
      mark = Mark.EMPTY;
      numbers.forEach(number -> mark = mark.after(number));
    });
  }

  private static final class Client implements Ledger {

    @Override
    public Future<Mark> append(RaftNode node, Optional<String> key, int number, int paddingBytes) {
      ReplicatedMachine machine = node.machine(NAME);
      Buffer command = Buffer.buffer().appendInt(number).appendInt(paddingBytes);
      return (key.isPresent() ? machine.request(key.get(), command) : machine.request(command)).map(Client::decode);
    }

    @Override
    public Future<Mark> read(RaftNode node, Consistency consistency) {
      ReplicatedMachine machine = node.machine(NAME);
      Future<Buffer> result = switch (consistency) {
        case LINEARIZABLE -> machine.read(MARK_QUERY);
        case STALE -> machine.readStale(MARK_QUERY, STALE_MILLIS);
        case LOCAL -> machine.readLocal(MARK_QUERY);
      };
      return result.map(Client::decode);
    }

    @Override
    public Future<List<Integer>> numbers(RaftNode node) {
      return node.machine(NAME).readLocal(LIST_QUERY).map(LedgerMachine::decodeNumbers);
    }

    private static Mark decode(Buffer result) {
      return new Mark(result.getInt(0), result.getLong(Integer.BYTES));
    }
  }
}
