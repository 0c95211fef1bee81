package io.rafty.vertx.internal.session;

import java.util.Arrays;
import java.util.Optional;

/**
 * What the cluster remembers of one session: the answers to its commands, in a ring buffer, from the lowest number that
 * may be requested again.
 */
final class Session {

  private static final int SMALL = 16;

  private final SessionId id;
  private final long timeout;
  private final long digest;
  private final long floor;
  private final int generation;
  private long lastUsed;
  private long lastApplied;
  private long lowest = 1;
  private long end = 1;
  private Answer[] answers = new Answer[1];

  /**
   * Creates a session in which nothing was applied yet.
   *
   * @param timeout    the session is forgotten when it was not used for so many milliseconds
   * @param digest     the digest of the only command of a key; 0 for a session with many commands
   * @param floor      a command that was first sent before this entry was applied may have been applied earlier, in a
   *                   forgotten session of the same id
   * @param generation the generation of the table when this object was created: see {@link SessionTable#frozen}
   */
  Session(SessionId id, long timeout, long digest, long floor, int generation) {
    this.id = id;
    this.timeout = timeout;
    this.digest = digest;
    this.floor = floor;
    this.generation = generation;
  }

  /** A copy that can be changed independently. */
  Session copy(int newGeneration) {
    Session copy = new Session(id, timeout, digest, floor, newGeneration);
    copy.lastUsed = lastUsed;
    copy.lastApplied = lastApplied;
    copy.lowest = lowest;
    copy.end = end;
    copy.answers = answers.clone();
    return copy;
  }

  SessionId id() {
    return id;
  }

  boolean is(long high, long low) {
    return id.low() == low && id.high() == high;
  }

  long timeout() {
    return timeout;
  }

  long digest() {
    return digest;
  }

  /** True for the session of an idempotency key. */
  boolean isKey() {
    return digest != 0;
  }

  long floor() {
    return floor;
  }

  int generation() {
    return generation;
  }

  long lastUsed() {
    return lastUsed;
  }

  /** The last applied entry with a command of this session. */
  long lastApplied() {
    return lastApplied;
  }

  void answeredAt(long index) {
    lastApplied = Math.max(lastApplied, index);
  }

  void used(long time) {
    lastUsed = time;
  }

  /** Restores the session from a snapshot, except for its answers. */
  void restore(long time, long index, long from) {
    lastUsed = time;
    lastApplied = index;
    lowest = from;
    end = from;
  }

  boolean expiredAt(long time) {
    return time - lastUsed > timeout;
  }

  /** The answer to the command of that number; empty if the command has not been applied. */
  Optional<Answer> answer(long number) {
    if (number < lowest) {
      return Optional.of(Answer.FORGOTTEN);
    }
    return number - lowest >= answers.length ? Optional.empty() : Optional.ofNullable(answers[at(number)]);
  }

  /** Removes the answers below a number, which will not be requested again. Returns their size. */
  long forgetBelow(long number) {
    long freed = 0;
    for (long each = lowest; each < Math.min(number, end); each++) {
      Answer answer = answers[at(each)];
      if (answer != null) {
        freed += answer.length();
        answers[at(each)] = null;
      }
    }
    lowest = Math.max(lowest, number);
    end = Math.max(end, lowest);
    if (answers.length > SMALL && span() < answers.length / 8) {
      resize(Math.max(SMALL, answers.length / 4));
    }
    return freed;
  }

  /** Stores the answer to a command that was applied as entry {@code index}. */
  void keep(long number, long index, Answer answer) {
    answeredAt(index);
    int length = answers.length;
    while (number - lowest >= length) {
      length *= 2;
    }
    if (length > answers.length) {
      resize(length);
    }
    end = Math.max(end, number + 1);
    answers[at(number)] = answer;
  }

  private void resize(int length) {
    Answer[] moved = new Answer[length];
    for (long each = lowest; each < end; each++) {
      moved[(int) (each & (length - 1))] = answers[at(each)];
    }
    answers = moved;
  }

  private int at(long number) {
    return (int) (number & (answers.length - 1));
  }

  long lowest() {
    return lowest;
  }

  /** One more than the highest number with an answer; at least {@link #lowest}. */
  long end() {
    return end;
  }

  /** How many numbers take up space, with or without an answer. */
  long span() {
    return end - lowest;
  }

  /** Forgets the answers, but not which numbers were applied. */
  void forgetAnswers() {
    Arrays.setAll(answers, i -> answers[i] == null ? null : Answer.FORGOTTEN);
  }

  /** The size of all answers. */
  long bytes() {
    long bytes = 0;
    for (Answer answer : answers) {
      bytes += answer == null ? 0 : answer.length();
    }
    return bytes;
  }
}
