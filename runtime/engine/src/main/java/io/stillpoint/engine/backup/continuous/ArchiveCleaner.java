package io.stillpoint.engine.backup.continuous;

import io.stillpoint.engine.backup.store.BackupException;
import io.stillpoint.engine.backup.store.BackupStore;
import java.time.Instant;
import java.util.List;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Deletes the files that no recovery period needs any more, including those of deleted tables. */
final class ArchiveCleaner {
  private static final Logger LOG = LoggerFactory.getLogger(ArchiveCleaner.class);

  private ArchiveCleaner() {}

  /**
   * Cleans every archive in a store.
   *
   * @param active the folders of archives that still grow, however far they trail
   */
  static void clean(BackupStore store, Set<String> active, Instant now) {
    List<String> folders =
        store.folders(Archive.ROOT).stream()
            .flatMap(account -> store.folders(account).stream())
            .flatMap(table -> store.folders(table).stream())
            .toList();
    for (String folder : folders) {
      try {
        Archive.load(store, folder)
            .ifPresent(
                archive ->
                    clean(store, archive, archive.isExpired(now) && !active.contains(folder)));
      } catch (BackupException e) {
        LOG.warn("Cannot delete the expired files of {}: {}", folder, e.getMessage());
      }
    }
  }

  private static void clean(BackupStore store, Archive archive, boolean expired) {
    String oldest = archive.folder() + archive.cycles().get(0).started();
    store.folders(archive.folder()).stream()
        .filter(cycle -> expired || cycle.compareTo(oldest) < 0)
        .forEach(cycle -> delete(store, cycle));
    if (expired) {
      // The manifest goes last, so that the next run finishes an interrupted deletion.
      delete(store, archive.folder());
    }
  }

  static void delete(BackupStore store, String folder) {
    store.list(folder).forEach(object -> store.delete(object.key()));
    store.deletePartial(folder);
  }
}
