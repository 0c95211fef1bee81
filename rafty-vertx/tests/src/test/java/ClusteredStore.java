import io.vertx.core.buffer.Buffer;
import io.vertx.core.shareddata.ClusterSerializable;
import java.io.Serializable;

/**
 * The classes of an application whose objects are in the fixtures of the cluster manager. The stored data refers to
 * these classes by name, so they must keep their names and have no package.
 */
public final class ClusteredStore {

  private ClusteredStore() {
  }

  /** An object that is stored with Java serialization. */
  public record Seat(String row, int number) implements Serializable {
  }

  /** An object that is stored with its own {@code ClusterSerializable} methods. */
  public static final class Note implements ClusterSerializable {

    private String text;

    /** The constructor for deserialization. */
    public Note() {
      this("");
    }

    /** Creates a note. The text must be ASCII. */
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
