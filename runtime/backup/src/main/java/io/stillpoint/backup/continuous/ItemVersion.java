package io.stillpoint.backup.continuous;

import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.api.storage.Entry;
import io.stillpoint.backup.files.FileInput;
import io.stillpoint.backup.store.BackupException;
import io.stillpoint.backup.store.HeapLimit;
import io.stillpoint.engine.changelog.LogRecord;
import io.stillpoint.format.entry.ChangeRecord;
import io.stillpoint.format.entry.ItemEntry;
import io.stillpoint.format.key.KeyCodec;
import io.stillpoint.protocol.error.Throwables;
import io.stillpoint.protocol.model.ImportFormat;
import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.zip.GZIPOutputStream;

/**
 * The state of one item from a given time on.
 *
 * @param time in epoch microseconds, or 0 in a base copy
 * @param digest {@link KeyCodec#digest} of the item's key
 * @param json the item in canonical JSON, or empty if it was deleted
 * @param deletedKey the key attributes of a deleted item in canonical JSON; otherwise empty
 */
record ItemVersion(long time, Bytes digest, Bytes json, Bytes deletedKey) {
  /** A file ends with the page that reaches this uncompressed size. */
  static final int FILE_BYTES = 2 << 20;

  static final int DIGEST_LENGTH = 16;
  private static final int BUFFER_BYTES = 64 << 10;

  /** Fits any item of 400 KB. */
  private static final int MAX_JSON_BYTES = 4 << 20;

  /** The heap that a version takes besides its content. */
  private static final int OBJECT_BYTES = 150;

  /** Returns the version of an item in a base copy. */
  static ItemVersion of(Entry item) {
    return new ItemVersion(
        0, KeyCodec.digest(item.key()), ItemEntry.jsonBytes(item.value()), Bytes.EMPTY);
  }

  /** Returns the version that a change has made. */
  static ItemVersion of(LogRecord record) {
    ChangeRecord change = record.change();
    return new ItemVersion(
        record.time(),
        change.digest(),
        change.newImage(),
        change.isRemoval() ? change.keys() : Bytes.EMPTY);
  }

  /** Returns whether a file with some versions takes more. */
  static boolean hasRoom(List<ItemVersion> file) {
    return file.stream().mapToLong(ItemVersion::length).sum() < FILE_BYTES;
  }

  /** Returns the uncompressed length in bytes. */
  int length() {
    return Long.BYTES + DIGEST_LENGTH + 2 * Integer.BYTES + json.length() + deletedKey.length();
  }

  static Bytes compress(List<ItemVersion> versions) {
    ByteArrayOutputStream file = new ByteArrayOutputStream();
    try (DataOutputStream out =
        new DataOutputStream(
            new BufferedOutputStream(new GZIPOutputStream(file, BUFFER_BYTES), BUFFER_BYTES))) {
      for (ItemVersion version : versions) {
        out.writeLong(version.time());
        out.write(version.digest().array());
        out.writeInt(version.json().length());
        out.write(version.json().array());
        out.writeInt(version.deletedKey().length());
        out.write(version.deletedKey().array());
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return Bytes.wrap(file.toByteArray());
  }

  /**
   * Decodes a file. Its checksum proves nothing about its sizes, because anyone can compute one.
   *
   * @throws BackupException if it is malformed or too large
   */
  static List<ItemVersion> decompress(String key, Bytes file, int count) {
    List<ItemVersion> versions = new ArrayList<>();
    HeapLimit limit = HeapLimit.forContent(key);
    try (DataInputStream in =
        new DataInputStream(
            new BufferedInputStream(
                new FileInput(
                    key, new ByteArrayInputStream(file.array()), ImportFormat.Compression.GZIP),
                BUFFER_BYTES))) {
      while (versions.size() < count) {
        ItemVersion version =
            new ItemVersion(
                in.readLong(),
                Bytes.wrap(in.readNBytes(DIGEST_LENGTH)),
                readJson(in),
                readJson(in));
        limit.charge(OBJECT_BYTES + version.length());
        versions.add(version);
      }
    } catch (IOException e) {
      throw new BackupException(
          "The file " + key + " is damaged: " + Throwables.message(e) + ".", e);
    }
    return versions;
  }

  private static Bytes readJson(DataInputStream in) throws IOException {
    int length = in.readInt();
    if (length < 0 || length > MAX_JSON_BYTES) {
      throw new IOException("an item is too long");
    }
    return Bytes.wrap(in.readNBytes(length));
  }
}
