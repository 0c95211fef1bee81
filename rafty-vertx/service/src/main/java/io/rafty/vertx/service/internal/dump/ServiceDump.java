package io.rafty.vertx.service.internal.dump;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.JsonToken;
import io.rafty.vertx.service.internal.json.Schema;
import io.rafty.vertx.service.internal.json.SnapshotLayout;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.Writer;
import java.nio.charset.StandardCharsets;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;

/**
 * Prints the state in the snapshot of a service as JSON lines. It reads the snapshot once, and needs memory only for
 * the schema, the largest single string or key, and the depth of nesting.
 */
public final class ServiceDump {

  /** The metadata fields that every release writes. They identify a snapshot as that of a service. */
  private static final Set<String> SIGNATURE = Set.of("format", "lastId", "lastChange", "changeHash");

  private record Metadata(SnapshotLayout layout, Optional<Schema> schema) {
  }

  private final JsonParser in;
  private final Metadata metadata;

  private ServiceDump(JsonParser in, Metadata metadata) {
    this.in = in;
    this.metadata = metadata;
  }

  /**
   * Reads the beginning of a state machine's snapshot. The caller must close the stream.
   *
   * @throws DumpException if it is not a snapshot of a service, or has an unknown format
   */
  public static ServiceDump open(InputStream snapshot) throws IOException {
    JsonParser in = ValueConverter.JSON.createParser(new InputStreamReader(snapshot, StandardCharsets.UTF_8));
    Metadata metadata;
    try {
      metadata = readMetadata(in);
    } catch (JsonProcessingException e) {
      throw notAService();
    }
    return new ServiceDump(in, metadata);
  }

  private static Metadata readMetadata(JsonParser in) throws IOException {
    if (in.nextToken() != JsonToken.START_OBJECT) {
      throw notAService();
    }
    Set<String> missing = new HashSet<>(SIGNATURE);
    int format = 0;
    Optional<String> schema = Optional.empty();
    while (in.nextToken() == JsonToken.FIELD_NAME) {
      String name = in.currentName();
      missing.remove(name);
      if (in.nextToken() == JsonToken.START_OBJECT && name.equals("schema")) {
        schema = Optional.of(ValueConverter.toText(in, StoredType.Unknown.PLAIN));
      } else if (name.equals("format")) {
        format = in.getValueAsInt();
      }
      in.skipChildren();
    }
    if (!missing.isEmpty()) {
      throw notAService();
    }
    Optional<SnapshotLayout> layout = SnapshotLayout.of(format);
    if (layout.isEmpty()) {
      throw unreadable("it has format " + format);
    }
    return new Metadata(layout.get(), schema.map(Schema::fromJson));
  }

  private static DumpException notAService() {
    return new DumpException(DumpException.Kind.NOT_A_SERVICE, "the state machine is not a Service, so its snapshot"
      + " cannot be printed: read its state with its own queries");
  }

  private static DumpException unreadable(String why) {
    return new DumpException(DumpException.Kind.UNREADABLE, "this release cannot read the snapshot of the service,"
      + " because " + why + ": use the tool of the release that wrote it");
  }

  /** True if collections are printed as they are stored, because the snapshot has no schema to explain them. */
  public boolean isRaw() {
    return metadata.schema.isEmpty() && metadata.layout != SnapshotLayout.REPLAYING;
  }

  /**
   * Prints the part of the state that a path selects. May be called once.
   *
   * @return true if a collection was printed as it is stored, because no schema describes its field
   * @throws DumpException if the state has nothing at the path; nothing has been printed then
   */
  public boolean print(StatePath path, Writer out) throws IOException {
    StoredType state = metadata.layout == SnapshotLayout.REPLAYING ? StoredType.Unknown.PLAIN : metadata.schema
      .map(schema -> StoredType.Declared.of(schema, schema.state())).orElse(StoredType.Unknown.WITH_IDS);
    try (JsonLines lines = new JsonLines(out)) {
      for (int left = metadata.layout.parts().size(); left > 0; left--) {
        in.nextToken();
        in.skipChildren();
      }
      if (in.nextToken() == null) {
        throw unreadable("it ends before the state");
      }
      new StateWalker(in, lines).dump(state, path, 0);
      return lines.hasRawCollection();
    } catch (JsonProcessingException e) {
      throw unreadable("it is not valid JSON (" + e.getOriginalMessage() + ")");
    }
  }
}
