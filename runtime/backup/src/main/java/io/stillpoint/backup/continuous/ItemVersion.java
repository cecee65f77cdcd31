package io.stillpoint.backup.continuous;

import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.api.storage.Entry;
import io.stillpoint.engine.changelog.LogRecord;
import io.stillpoint.format.entry.ChangeRecord;
import io.stillpoint.format.entry.ItemEntry;
import io.stillpoint.format.key.KeyCodec;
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
import java.util.zip.GZIPInputStream;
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

  /** Decodes a file whose checksum has been verified. */
  static List<ItemVersion> decompress(Bytes file, int count) {
    List<ItemVersion> versions = new ArrayList<>();
    try (DataInputStream in =
        new DataInputStream(
            new BufferedInputStream(
                new GZIPInputStream(new ByteArrayInputStream(file.array()), BUFFER_BYTES),
                BUFFER_BYTES))) {
      while (versions.size() < count) {
        versions.add(
            new ItemVersion(
                in.readLong(),
                Bytes.wrap(in.readNBytes(DIGEST_LENGTH)),
                Bytes.wrap(in.readNBytes(in.readInt())),
                Bytes.wrap(in.readNBytes(in.readInt()))));
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return versions;
  }
}
