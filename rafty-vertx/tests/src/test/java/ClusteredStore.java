import io.vertx.core.buffer.Buffer;
import io.vertx.core.shareddata.ClusterSerializable;
import java.io.Serializable;

/**
 * The classes of an application whose objects are in the fixtures of the cluster manager. The data names them as they
 * are named here, without a package.
 */
public final class ClusteredStore {

  private ClusteredStore() {
  }

  /** Stored by Java's serialization. */
  public record Seat(String row, int number) implements Serializable {
  }

  /** Stored by its own methods. */
  public static final class Note implements ClusterSerializable {

    private String text;

    /** The constructor for deserialization. */
    public Note() {
      this("");
    }

    /** A note in ASCII. */
    public Note(String text) {
      this.text = text;
    }

    @Override
    public void writeToBuffer(Buffer buffer) {
      buffer.appendInt(text.length()).appendString(text);
    }

    @Override
    public int readFromBuffer(int position, Buffer buffer) {
      int end = position + Integer.BYTES + buffer.getInt(position);
      text = buffer.getString(position + Integer.BYTES, end);
      return end;
    }

    @Override
    public String toString() {
      return "note " + text;
    }
  }
}
