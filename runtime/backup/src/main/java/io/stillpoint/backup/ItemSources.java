package io.stillpoint.backup;

import io.stillpoint.api.storage.TableId;
import io.stillpoint.backup.BackupJob.Parameter;
import io.stillpoint.backup.continuous.ContinuousBackups;
import io.stillpoint.backup.continuous.RecoveryWindow;
import io.stillpoint.backup.continuous.TableArchives;
import io.stillpoint.backup.files.BackupInfo;
import io.stillpoint.backup.files.BackupReader;
import io.stillpoint.backup.files.ImportReader;
import io.stillpoint.backup.files.ItemSource;
import io.stillpoint.backup.files.LocalFiles;
import io.stillpoint.backup.store.BackupException;
import io.stillpoint.backup.store.ReadableStore;
import io.stillpoint.backup.store.ReadableStore.StoredObject;
import io.stillpoint.format.table.ChangeLogSettings;
import io.stillpoint.format.table.TableStatus;
import io.stillpoint.protocol.model.ImportFormat;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/** Opens the item source that a job's parameters describe. Thread-safe. */
final class ItemSources {
  private final BackupContext context;
  private final ContinuousBackups archives;

  ItemSources(BackupContext context, ContinuousBackups archives) {
    this.archives = archives;
    this.context = context;
  }

  ItemSource open(BackupJob job) {
    if (job.kind() == BackupJob.Kind.IMPORT) {
      return openImport(job);
    }
    if (job.sourceStore() != null) {
      ReadableStore store = context.open(job.sourceStore());
      String archive = job.get(Parameter.ARCHIVE);
      return archive == null
          ? openBackup(store, job.requireFolder())
          : archives.open(store, archive);
    }
    if (job.get(Parameter.SOURCE) == null) {
      return openBackup(context.owner().readable(context.settings(job)), job.requireFolder());
    }
    ReadableStore store = context.owner().readable(context.stores().settings());
    return archives.open(store, job.require(Parameter.SOURCE));
  }

  /**
   * Opens the archive for an export of an earlier time. Returns empty while it has not reached that
   * time.
   */
  Optional<ItemSource> openForExport(BackupJob job) {
    if (job.get(Parameter.SOURCE) != null) {
      return Optional.of(open(job));
    }
    Instant time = Instant.parse(job.require(Parameter.TIME));
    TableId id = job.table().id();
    // Read first: a table's archive is complete before the table is gone.
    boolean growing =
        context
            .locateUnlessDropped(job.table())
            .filter(table -> ChangeLogSettings.of(table.definition()).hasRecovery())
            .isPresent();
    ReadableStore store = context.owner().readable(context.stores().settings());
    TableArchives known = archives.archives(job.table());
    Optional<RecoveryWindow> last = known.ofTable(id, null);
    boolean passed = last.filter(window -> window.earliest().isAfter(time)).isPresent();
    // A table that was deleted before the time has had no later writes.
    Optional<RecoveryWindow> window =
        known
            .ofTable(id, time)
            .or(() ->
                last.filter(found -> !passed && found.table().status() == TableStatus.DELETING));
    if (window.isEmpty() && (passed || !growing)) {
      throw new BackupException(
          "The archive of table '" + job.table().name() + "' has ended before " + time + ".");
    }
    return window.map(found -> archives.open(store, found.source(time)));
  }

  /** Opens a backup. A system backup has no data files: its marker names a time in an archive. */
  ItemSource openBackup(ReadableStore store, String folder) {
    BackupReader reader = BackupReader.of(store, folder);
    BackupInfo info = reader.manifest().info();
    return info.isSystem() ? archives.open(store, info.requireOrigin().marker()) : reader;
  }

  private ItemSource openImport(BackupJob job) {
    String path = job.get(Parameter.PATH);
    return path == null
        ? openBucketImport(job)
        : LocalFiles.open(LocalFiles.decode(path), formatOf(job), job.table());
  }

  /** Opens the objects under a key prefix. The reader skips invalid items. */
  private ItemSource openBucketImport(BackupJob job) {
    ReadableStore bucket = context.store(job);
    String prefix = job.parameters().getOrDefault(Parameter.PREFIX, "");
    List<StoredObject> objects = bucket.list(prefix);
    requireFiles(objects, prefix);
    // A prefix that ends within file names selects only those files. An export's manifests would
    // add all its other files.
    boolean useManifests = objects.stream().anyMatch(object -> selectsFolderOf(object, prefix));
    return new ImportReader(
        bucket, objects, useManifests, formatOf(job), job.table(), /* local= */ false);
  }

  /** Returns whether a prefix of an object's key ends before the file name begins. */
  private static boolean selectsFolderOf(StoredObject object, String prefix) {
    int fileNameStart = object.key().lastIndexOf('/') + 1;
    return prefix.length() <= fileNameStart;
  }

  private static void requireFiles(List<StoredObject> objects, String location) {
    if (objects.isEmpty()) {
      throw new BackupException("There are no files to import under '" + location + "'.");
    }
  }

  private static ImportFormat formatOf(BackupJob job) {
    return ImportFormat.decode(job.require(Parameter.FORMAT));
  }
}
