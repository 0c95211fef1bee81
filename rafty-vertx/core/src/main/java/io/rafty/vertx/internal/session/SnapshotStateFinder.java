package io.rafty.vertx.internal.session;

import io.rafty.vertx.StateMachines;
import java.io.DataInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.StreamCorruptedException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Finds the state of one state machine in the data of a snapshot, for tools that have no state machines. */
public final class SnapshotStateFinder {

  private final DataInputStream in;
  private final List<String> passed = new ArrayList<>();

  /** The data must be at its beginning. */
  public SnapshotStateFinder(InputStream data) {
    this.in = new DataInputStream(data);
  }

  /**
   * Reads up to the state of that name. May be called once.
   *
   * @return empty if the snapshot has no such state machine
   * @throws StreamCorruptedException if the data has another format
   * @throws EOFException if the data ends too early
   */
  public Optional<InputStream> find(String machine) throws IOException {
    TableSnapshot.skip(in);
    for (int left = in.readInt(); left > 0; left--) {
      String name = new String(in.readNBytes(in.readUnsignedByte()), StandardCharsets.UTF_8);
      InputStream state = new NamedState();
      if (name.equals(machine)) {
        return Optional.of(state);
      }
      passed.add(name);
      state.transferTo(OutputStream.nullOutputStream());
    }
    return machine.equals(StateMachines.UNNAMED) ? Optional.of(in) : Optional.empty();
  }

  /**
   * The names of the state machines that {@link #find} has skipped. The list is complete, unless the search has stopped
   * at a named state machine.
   */
  public List<String> passedNames() {
    return List.copyOf(passed);
  }

  /** Joins the chunks that {@link StateSnapshot} has framed. */
  private final class NamedState extends InputStream {

    private int left;

    @Override
    public int read() throws IOException {
      byte[] one = new byte[1];
      return read(one, 0, 1) < 0 ? -1 : Byte.toUnsignedInt(one[0]);
    }

    @Override
    public int read(byte[] bytes, int from, int length) throws IOException {
      if (left == 0) {
        left = in.readInt();
        if (left < 1 && left != StateSnapshot.END) {
          throw new StreamCorruptedException("it has a chunk of " + left + " bytes");
        }
      }
      if (left == StateSnapshot.END) {
        return -1;
      }
      int count = Math.min(left, length);
      in.readFully(bytes, from, count);
      left -= count;
      return count;
    }
  }
}
