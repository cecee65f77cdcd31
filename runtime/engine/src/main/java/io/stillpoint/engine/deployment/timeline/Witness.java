package io.stillpoint.engine.deployment.timeline;

import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.engine.time.EngineClock;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * This server's own copy of the record that it last verified for an instance, kept in {@code
 * data/INSTANCE.timeline}. It reveals a rollback of the metadata store, and stands in for the store
 * during an outage.
 *
 * <p>The file is not synced: an older or missing one only lets a rollback go unnoticed. One thread
 * at a time may call {@link #set}; the other methods are thread-safe.
 */
public final class Witness {
  private static final Logger LOG = LoggerFactory.getLogger(Witness.class);

  private static final String SUFFIX = ".timeline";

  private final @Nullable Path file;
  private volatile @Nullable InstanceRecord record;
  private final EngineClock clock;

  /** When this server started, or last saw a new stamp. */
  private volatile long stampedNanos;

  private boolean failing;

  /**
   * Reads an instance's file, if there is one.
   *
   * @param dataFolder null to keep the record only in memory
   */
  public Witness(@Nullable Path dataFolder, String instance, EngineClock clock) {
    this.clock = clock;
    stampedNanos = clock.nanoTime();
    file = dataFolder == null ? null : dataFolder.resolve("data").resolve(instance + SUFFIX);
    try {
      record = file == null ? null : InstanceRecord.decode(Bytes.wrap(Files.readAllBytes(file)));
    } catch (NoSuchFileException e) {
      LOG.debug("This server has not verified the instance '{}' before", instance);
    } catch (IOException | IllegalArgumentException e) {
      LOG.info("Ignoring the unreadable file {}: {}", file, e.toString());
    }
  }

  /**
   * Deletes the files of all instances. Logs a failure, which can only cause a needless refusal.
   */
  public static void deleteAll(Path dataFolder) {
    try (DirectoryStream<Path> files =
        Files.newDirectoryStream(dataFolder.resolve("data"), "*" + SUFFIX)) {
      for (Path file : files) {
        Files.delete(file);
      }
    } catch (IOException e) {
      LOG.warn("Cannot delete the {} files in {}: {}", SUFFIX, dataFolder, e.toString());
    }
  }

  public Optional<InstanceRecord> get() {
    return Optional.ofNullable(record);
  }

  /** Returns whether this server has seen no new stamp for some time. */
  public boolean isUnchangedFor(Duration time) {
    return clock.nanoTime() - stampedNanos > time.toNanos();
  }

  /** Remembers a record that the metadata store has registered. Logs a failure to save it. */
  public void set(InstanceRecord registered) {
    if (get().filter(last -> last.history().equals(registered.history())).isEmpty()) {
      stampedNanos = clock.nanoTime();
    }
    record = registered;
    if (file == null) {
      return;
    }
    try {
      Path temporary = file.resolveSibling(file.getFileName() + ".new");
      Files.createDirectories(file.getParent());
      Files.write(temporary, registered.encode().array());
      Files.move(temporary, file, StandardCopyOption.ATOMIC_MOVE);
      failing = false;
    } catch (IOException e) {
      if (!failing) {
        LOG.warn("Cannot update {}; will retry: {}", file, e.toString());
      }
      failing = true;
    }
  }
}
