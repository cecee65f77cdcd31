package io.stillpoint.engine.rollouts;

import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.engine.admin.AdminException;
import io.stillpoint.engine.codec.RecordCodec;
import io.stillpoint.engine.codec.UnreadableRecordException;
import io.stillpoint.support.config.DurableFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A record in the server's data folder, which is also kept in memory. Thread-safe. */
final class LocalFile<T> {
  private static final Logger LOG = LoggerFactory.getLogger(LocalFile.class);

  private final Path file;
  private final RecordCodec<T> codec;
  private volatile T value;
  private boolean saved = true;

  LocalFile(Path file, RecordCodec<T> codec, T initial) {
    this.file = file;
    this.codec = codec;
    value = initial;
    try {
      if (Files.exists(file)) {
        value = codec.decode(Bytes.wrap(Files.readAllBytes(file)));
      }
    } catch (IOException | UnreadableRecordException e) {
      LOG.warn(
          "{} is unreadable, so this server catches up like a new one: {}", file, e.getMessage());
    }
  }

  T get() {
    return value;
  }

  /**
   * Replaces the record durably.
   *
   * @throws AdminException if the file cannot be written. The value holds until the server stops,
   *     so that a full disk cannot delay a revocation
   */
  synchronized void set(T next) {
    saved &= next.equals(value);
    value = next;
    flush();
  }

  /** Repeats a write that has failed. */
  synchronized void flush() {
    if (saved) {
      return;
    }
    try {
      DurableFiles.replace(file, codec.encode(value).array());
      saved = true;
    } catch (IOException e) {
      throw new AdminException("Cannot write " + file + ": " + e.getMessage());
    }
  }
}
