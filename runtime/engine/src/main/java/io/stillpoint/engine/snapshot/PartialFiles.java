package io.stillpoint.engine.snapshot;

import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.backup.store.BackupException;
import io.stillpoint.backup.store.DirectoryStore;
import io.stillpoint.support.lifecycle.TemporaryFiles;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.UUID;
import java.util.function.Consumer;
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

  private final @Nullable DirectoryStore journal;

  /** Creates a journal in a folder. With a null folder, nothing is recorded. */
  public PartialFiles(@Nullable Path folder) {
    journal = folder == null ? null : new DirectoryStore(folder);
  }

  /**
   * Runs a task that writes {@code TARGET.UUID.part}. The target is null if the task writes no
   * file.
   */
  public <T> T whileWriting(Path target, Supplier<T> task) {
    if (target == null || target.getParent() == null) {
      return task.get();
    }
    String key = UUID.randomUUID().toString();
    attempt(journal -> journal.put(key, Bytes.utf8(target.toString())));
    try {
      return task.get();
    } finally {
      attempt(journal -> journal.delete(key));
    }
  }

  /** Deletes the partial files of all recorded tasks. Call it before any task starts. */
  public void cleanUp() {
    attempt(
        journal ->
            journal
                .list("")
                .forEach(
                    entry -> {
                      journal
                          .get(entry.key())
                          .ifPresent(target -> deleteParts(Path.of(target.utf8())));
                      journal.delete(entry.key());
                    }));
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

  /** A full data disk must not prevent an export to another disk. */
  private void attempt(Consumer<DirectoryStore> action) {
    try {
      if (journal != null) {
        action.accept(journal);
      }
    } catch (BackupException e) {
      LOG.warn("Cannot track partial files: {}", e.getMessage());
    }
  }
}
