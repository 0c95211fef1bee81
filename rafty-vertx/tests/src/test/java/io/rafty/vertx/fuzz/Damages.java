package io.rafty.vertx.fuzz;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.random.RandomGenerator;
import java.util.zip.CRC32C;

/** Damages files at random, and remembers how. */
final class Damages {

  private static final int MOST_LONGER = 5_000;
  private static final int BACKUP_JSON_LENGTH_AT = 12;
  private static final int BACKUP_JSON_AT = 40;

  private final RandomGenerator random;
  private final List<String> done = new ArrayList<>();

  Damages(RandomGenerator random) {
    this.random = random;
  }

  /** Damages some files. True if one of them was replaced by another file, or by another server's. */
  boolean damage(Map<String, byte[]> files, Map<String, byte[]> others) {
    boolean exchanged = false;
    for (int times = random.nextInt(1, 4); times > 0 && !files.isEmpty(); times--) {
      List<String> names = List.copyOf(files.keySet());
      String name = names.get(random.nextInt(names.size()));
      switch (random.nextInt(12)) {
        case 0 -> {
          String from = names.get(random.nextInt(names.size()));
          files.put(name, files.get(from).clone());
          done.add(name + " is " + from);
          exchanged = true;
        }
        case 1 -> {
          if (others.containsKey(name)) {
            files.put(name, others.get(name).clone());
            done.add(name + " is another server's");
            exchanged = true;
          }
        }
        case 2 -> {
          files.remove(name);
          done.add(name + " is gone");
        }
        default -> files.put(name, damaged(name, files.get(name)));
      }
    }
    return exchanged;
  }

  private byte[] damaged(String name, byte[] bytes) {
    if (bytes.length == 0) {
      return bytes;
    }
    int at = random.nextInt(bytes.length);
    int length = Math.min(bytes.length - at, random.nextInt(1, 600));
    switch (random.nextInt(6)) {
      case 0 -> {
        done.add(name + " ends at " + at);
        return Arrays.copyOf(bytes, at);
      }
      case 1 -> {
        done.add(name + " is longer");
        byte[] longer = Arrays.copyOf(bytes, bytes.length + random.nextInt(1, MOST_LONGER));
        if (random.nextBoolean()) {
          System.arraycopy(bytes, 0, longer, bytes.length, Math.min(bytes.length, longer.length - bytes.length));
        }
        return longer;
      }
      case 2 -> {
        done.add(name + " has " + length + " zeros at " + at);
        Arrays.fill(bytes, at, at + length, (byte) 0);
      }
      case 3 -> {
        int from = random.nextInt(bytes.length - length + 1);
        done.add(name + " has at " + at + " the " + length + " bytes of " + from);
        System.arraycopy(bytes, from, bytes, at, length);
      }
      case 4 -> {
        int octet = random.nextInt(-1, 2);
        done.add(name + " has four times " + octet + " at " + at);
        Arrays.fill(bytes, at, Math.min(bytes.length, at + Integer.BYTES), (byte) octet);
      }
      default -> {
        done.add(name + " has another byte at " + at);
        bytes[at] ^= (byte) (1 << random.nextInt(8));
      }
    }
    return bytes;
  }

  /** A damaged backup. Often its header gets a valid checksum again: an attacker can do that. */
  byte[] damagedBackup(byte[] whole) {
    byte[] bytes = whole.clone();
    // The input may be damaged already, so that the end of its header is unknown.
    int end = bytes.length < BACKUP_JSON_AT ? 0 : BACKUP_JSON_AT + ByteBuffer.wrap(bytes).getInt(BACKUP_JSON_LENGTH_AT);
    if (random.nextInt(4) == 0 || end <= 0 || end > bytes.length) {
      return damaged("the backup", bytes);
    }
    for (int times = random.nextInt(1, 4); times > 0; times--) {
      int at = random.nextInt(end);
      bytes[at] = (byte) (random.nextBoolean() ? random.nextInt() : bytes[at] ^ 1 << random.nextInt(8));
      done.add("the backup has another byte at " + at);
    }
    int length = ByteBuffer.wrap(bytes).getInt(BACKUP_JSON_LENGTH_AT);
    if (length >= 0 && length < bytes.length - BACKUP_JSON_AT - Integer.BYTES) {
      CRC32C crc = new CRC32C();
      crc.update(bytes, 0, BACKUP_JSON_AT + length);
      ByteBuffer.wrap(bytes).putInt(BACKUP_JSON_AT + length, (int) crc.getValue());
    }
    return bytes;
  }

  @Override
  public String toString() {
    return String.join(", ", done);
  }
}
