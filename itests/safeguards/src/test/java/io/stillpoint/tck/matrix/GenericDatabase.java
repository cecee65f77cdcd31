package io.stillpoint.tck.matrix;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * A scratch MongoDB database or Cassandra keyspace for the generic metadata store. It reads and
 * restores the entries with the database's own driver, and decodes them without the store's code.
 */
abstract class GenericDatabase implements AutoCloseable {
  static final int HEADER_BYTES = 9;

  /** An entry's joined key and its value, without the entry header. */
  record Raw(ByteBuffer key, ByteBuffer value) {}

  final String name = ScratchServer.newName();
  final Map<String, String> settings;

  /**
   * Takes the server and the login from an instance's settings, but never its database.
   *
   * @param nameKey the setting that names the database or keyspace
   */
  GenericDatabase(Map<String, String> instance, String nameKey) {
    settings = new HashMap<>(instance);
    settings.put("instance", "worker");
    settings.put(nameKey, name);
  }

  /** Returns a client's configuration. It has a reference to the password, never the password. */
  final List<String> settingLines() {
    return settings.entrySet().stream().map(each -> each.getKey() + "=" + each.getValue()).toList();
  }

  /** Creates the database, which shows that the login may do so. */
  abstract void create();

  /** Returns the versions of the database server and the driver. */
  abstract String version();

  /** Empties the database for the next row. No client may be running. */
  abstract void clear();

  /** Returns an action that gives the existing entries their present values again. */
  abstract Runnable backUp();

  /** Removes the database, and disconnects. */
  @Override
  public abstract void close();

  abstract List<Raw> entries();

  /** Returns the values of a kind, without a partition's bookkeeping if it has sort keys. */
  final List<ByteBuffer> values(String kind, boolean sorted) {
    List<ByteBuffer> values = new ArrayList<>();
    for (Raw entry : entries()) {
      ByteBuffer partition = unescape(entry.key());
      partition.getLong();
      if (text(partition).equals(kind) && entry.key().hasRemaining() == sorted) {
        values.add(entry.value());
      }
    }
    return values;
  }

  /** Consumes the partition key of a joined key. */
  private static ByteBuffer unescape(ByteBuffer joined) {
    ByteBuffer partition = ByteBuffer.allocate(joined.remaining());
    for (byte next = joined.get(); next != 0 || joined.get() != 0; next = joined.get()) {
      partition.put(next);
    }
    return partition.flip();
  }

  /** Consumes a field that begins with its length. */
  static String text(ByteBuffer fields) {
    byte[] bytes = new byte[(int) fields.getLong()];
    fields.get(bytes);
    return new String(bytes, StandardCharsets.UTF_8);
  }
}
