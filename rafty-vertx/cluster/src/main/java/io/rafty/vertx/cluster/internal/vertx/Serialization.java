package io.rafty.vertx.cluster.internal.vertx;

import io.rafty.vertx.Printable;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.Json;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import io.vertx.core.shareddata.ClusterSerializable;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.ObjectInputFilter;
import java.io.ObjectInputStream;
import java.io.ObjectOutputStream;
import java.io.ObjectStreamClass;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.UUID;

/**
 * Keys and values as bytes: one byte for the form, then the object. Vert.x demands that any {@code Serializable} and
 * {@link ClusterSerializable} can be stored, so this is the only place in the library where bytes choose a class. It
 * runs code of the application: never call it on Raft's thread.
 */
public final class Serialization {

  // data folders contain these numbers
  private static final byte TEXT = 1;
  private static final byte INTEGER = 2;
  private static final byte LONG = 3;
  private static final byte BYTES = 4;
  private static final byte BUFFER = 5;
  private static final byte JSON = 6;
  private static final byte CLUSTER_SERIALIZABLE = 7;
  private static final byte SERIALIZABLE = 8;

  private Serialization() {
  }

  /** Fails with {@link IllegalArgumentException} if the value, or a part of it, is not serializable. */
  public static Buffer encode(Object value) {
    return encode(value, false);
  }

  /** As {@link #encode}, but without what {@code equals} is known to ignore: keys are found by their bytes. */
  public static Buffer encodeKey(Object key) {
    return encode(isJson(key) ? canonical(Json.decodeValue(Json.encodeToBuffer(key))) : key, true);
  }

  private static Buffer encode(Object value, boolean key) {
    Buffer out = Buffer.buffer();
    if (value instanceof String text && StandardCharsets.UTF_8.newEncoder().canEncode(text)) {
      return out.appendByte(TEXT).appendString(text);
    } else if (value instanceof Integer number) {
      return out.appendByte(INTEGER).appendInt(number);
    } else if (value instanceof Long number) {
      return out.appendByte(LONG).appendLong(number);
    } else if (value instanceof byte[] bytes) {
      return out.appendByte(BYTES).appendBytes(bytes);
    } else if (value instanceof Buffer buffer) {
      return out.appendByte(BUFFER).appendBuffer(buffer);
    } else if (isJson(value)) {
      return out.appendByte(JSON).appendBuffer(Json.encodeToBuffer(value));
    } else if (value instanceof ClusterSerializable object) {
      Buffer name = Buffer.buffer(object.getClass().getName());
      Buffer fields = Buffer.buffer();
      object.writeToBuffer(fields);
      return out.appendByte(CLUSTER_SERIALIZABLE).appendUnsignedShort(name.length()).appendBuffer(name)
        .appendBuffer(fields);
    }
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    try (ObjectOutputStream objects = key ? new KeyOutput(bytes) : new ObjectOutputStream(bytes)) {
      objects.writeObject(value);
    } catch (IOException e) {
      throw new IllegalArgumentException("a " + value.getClass().getName() + " cannot be stored in a map: " + e
        + "; make all of it Serializable, or implement ClusterSerializable", e);
    }
    return out.appendByte(SERIALIZABLE).appendBytes(bytes.toByteArray());
  }

  /** False for subclasses, which must come back as what they were. */
  private static boolean isJson(Object value) {
    return value.getClass() == JsonObject.class || value.getClass() == JsonArray.class;
  }

  /** Fields in the order of their names, and 1 for 1.0. */
  private static Object canonical(Object json) {
    if (json instanceof JsonObject object) {
      Map<String, Object> sorted = new TreeMap<>();
      object.forEach(field -> sorted.put(field.getKey(), canonical(field.getValue())));
      return new JsonObject(sorted);
    } else if (json instanceof JsonArray array) {
      return new JsonArray(array.stream().map(Serialization::canonical).toList());
    } else if (json instanceof Double number && number == number.longValue()) {
      return number.longValue();
    }
    return json;
  }

  /** Fails with {@link IllegalStateException} if the bytes are damaged, or their class is missing or not allowed. */
  @SuppressWarnings("unchecked")
  public static <T> T decode(Buffer bytes) {
    try {
      Buffer body = bytes.getBuffer(1, bytes.length());
      Object value = switch (bytes.getByte(0)) {
        case TEXT -> body.toString();
        case INTEGER -> body.getInt(0);
        case LONG -> body.getLong(0);
        case BYTES -> body.getBytes();
        case BUFFER -> body;
        case JSON -> Json.decodeValue(body);
        case CLUSTER_SERIALIZABLE -> clusterSerializable(body);
        case SERIALIZABLE -> new BoundedInput(body.getBytes()).readObject();
        default -> throw new IOException("unknown encoding type " + bytes.getByte(0));
      };
      return (T) Objects.requireNonNull(value, "it is null");
    } catch (IOException | ReflectiveOperationException | RuntimeException | LinkageError | StackOverflowError e) {
      throw new IllegalStateException("a key or value of a map cannot be read: " + Printable.of(e.toString())
        + "; each node needs its class, jdk.serialFilter must allow it, and a ClusterSerializable must be public, with"
        + " a public constructor without arguments", e);
    }
  }

  private static Object clusterSerializable(Buffer body) throws ReflectiveOperationException {
    int fields = Short.BYTES + body.getUnsignedShort(0);
    ClusterSerializable object = load(body.getString(Short.BYTES, fields)).asSubclass(ClusterSerializable.class)
      .getConstructor().newInstance();
    object.readFromBuffer(0, body.getBuffer(fields, body.length()));
    return object;
  }

  /** Prefers the class loader of the calling verticle. Runs no code of the class, which is not checked yet. */
  private static Class<?> load(String name) throws ClassNotFoundException {
    try {
      return Class.forName(name, false, Thread.currentThread().getContextClassLoader());
    } catch (ClassNotFoundException e) {
      return Class.forName(name, false, Serialization.class.getClassLoader());
    }
  }

  /** Java writes one object twice in other bytes than two equal objects. This makes equal values one object. */
  private static final class KeyOutput extends ObjectOutputStream {

    private final Map<Object, Object> first = new HashMap<>();

    private KeyOutput(OutputStream out) throws IOException {
      super(out);
      enableReplaceObject(true);
    }

    @Override
    protected Object replaceObject(Object part) {
      boolean value = part instanceof String || part instanceof Number || part instanceof Character
        || part instanceof Boolean || part instanceof UUID || part instanceof Record;
      return value ? first.computeIfAbsent(part, same -> part) : part;
    }
  }

  /** Obeys the filter of the JVM, and refuses arrays that the bytes cannot fill: a few bytes could claim gigabytes. */
  private static final class BoundedInput extends ObjectInputStream {

    /** The table of a hash map has more slots than entries. */
    private static final int SLOTS_PER_BYTE = 8;
    private static final int SPARE_SLOTS = 1 << 16;

    private long slots;

    private BoundedInput(byte[] bytes) throws IOException {
      super(new ByteArrayInputStream(bytes));
      slots = SPARE_SLOTS + (long) SLOTS_PER_BYTE * bytes.length;
      setObjectInputFilter(ObjectInputFilter.merge(this::check, getObjectInputFilter()));
    }

    private ObjectInputFilter.Status check(ObjectInputFilter.FilterInfo next) {
      slots -= Math.max(0, next.arrayLength());
      return slots < 0 ? ObjectInputFilter.Status.REJECTED : ObjectInputFilter.Status.UNDECIDED;
    }

    @Override
    protected Class<?> resolveClass(ObjectStreamClass described) throws IOException, ClassNotFoundException {
      try {
        return load(described.getName());
      } catch (ClassNotFoundException perhapsPrimitive) {
        return super.resolveClass(described);
      }
    }
  }
}
