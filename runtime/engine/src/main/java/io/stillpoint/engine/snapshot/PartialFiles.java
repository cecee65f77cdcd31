package io.stillpoint.engine.snapshot;

import io.stillpoint.support.lifecycle.TemporaryFiles;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.UUID;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Records the files that exports and database copies are writing, so that the next start can delete
 * their {@code .part} files or folders after a crash. Best effort. Thread-safe.
 */
public final class PartialFiles {
  private static final Logger LOG = LoggerFactory.getLogger(PartialFiles.class);

  /** Holds one file for each running task, with the path of its target. */
  private final @Nullable Path journal;

  /** Creates a journal in a folder. With a null folder, nothing is recorded. */
  public PartialFiles(@Nullable Path folder) {
    journal = folder;
  }

  /**
   * Runs a task that writes {@code TARGET.UUID.part}. The target is null if the task writes no
   * file.
   */
  public <T> T whileWriting(@Nullable Path target, Supplier<T> task) {
    if (journal == null || target == null || target.getParent() == null) {
      return task.get();
    }
    Path entry = journal.resolve(UUID.randomUUID().toString());
    try {
      Files.createDirectories(journal);
      Files.writeString(
          entry, target.toString(), StandardOpenOption.CREATE_NEW, StandardOpenOption.SYNC);
    } catch (IOException e) {
      // A full data disk must not prevent an export to another disk.
      warn(e);
    }
    try {
      return task.get();
    } finally {
      try {
        Files.deleteIfExists(entry);
      } catch (IOException e) {
        warn(e);
      }
    }
  }

  /** Deletes the partial files of all recorded tasks. Call it before any task starts. */
  public void cleanUp() {
    if (journal == null || !Files.isDirectory(journal)) {
      return;
    }
    try (Stream<Path> entries = Files.list(journal)) {
      for (Path entry : entries.toList()) {
        // A crash or a full disk can leave an entry empty.
        Path target = Path.of(new String(Files.readAllBytes(entry), StandardCharsets.UTF_8));
        if (target.getParent() != null) {
          deleteParts(target);
        }
        Files.delete(entry);
      }
    } catch (IOException | UncheckedIOException | InvalidPathException e) {
      warn(e);
    }
  }

  private static void deleteParts(Path target) {
    String part = Pattern.quote(target.toString()) + "\\.[0-9a-f-]{36}\\.part(-journal)?";
    try (Stream<Path> siblings = Files.list(target.getParent())) {
      for (Path file : siblings.filter(sibling -> sibling.toString().matches(part)).toList()) {
        TemporaryFiles.deleteAll(file);
        LOG.info("Deleted {}, which an interrupted command left behind", file);
      }
    } catch (IOException | UncheckedIOException e) {
      LOG.warn("Cannot delete the partial files of {}: {}", target, e.toString());
    }
  }

  private static void warn(Exception failure) {
    LOG.warn("Cannot track partial files: {}", failure.toString());
  }
}
