package io.stillpoint.backup;

import static java.util.Objects.requireNonNull;

import io.stillpoint.backup.BackupJob.Parameter;
import io.stillpoint.backup.continuous.ContinuousBackups;
import io.stillpoint.backup.files.BackupInfo;
import io.stillpoint.backup.files.BackupReader;
import io.stillpoint.backup.files.ImportReader;
import io.stillpoint.backup.files.ItemSource;
import io.stillpoint.backup.store.BackupException;
import io.stillpoint.backup.store.BackupStore;
import io.stillpoint.backup.store.DirectoryStore;
import io.stillpoint.protocol.model.ImportFormat;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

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
    if (job.get(Parameter.SOURCE) == null) {
      return openBackup(context.store(job), job.requireFolder());
    }
    return archives.open(job.require(Parameter.SOURCE));
  }

  ItemSource openBackup(BackupStore store, String folder) {
    BackupReader reader = BackupReader.of(store, folder);
    BackupInfo info = reader.manifest().info();
    return info.isSystem() ? archives.open(info.requireOrigin().marker()) : reader;
  }

  private ItemSource openImport(BackupJob job) {
    Path path = job.get(Parameter.PATH) == null ? null : Path.of(job.get(Parameter.PATH));
    BackupStore store =
        path == null ? context.store(job) : new DirectoryStore(requireNonNull(path.getParent()));
    boolean singleFile = path != null && !Files.isDirectory(path);
    String prefix =
        path == null
            ? job.parameters().getOrDefault(Parameter.PREFIX, "")
            : path.getFileName() + (singleFile ? "" : "/");
    List<BackupStore.StoredObject> objects =
        store.list(prefix).stream()
            .filter(object -> !singleFile || object.key().equals(prefix))
            .toList();
    if (objects.isEmpty()) {
      throw new BackupException(
          "There are no files to import under '" + (path == null ? prefix : path) + "'.");
    }
    // A prefix that reaches into an export's data folder selects only some of its files.
    boolean useManifests =
        !singleFile
            && objects.stream()
                .anyMatch(
                    object ->
                        prefix.isEmpty() || object.key().lastIndexOf('/') + 1 >= prefix.length());
    return new ImportReader(
        store,
        objects,
        useManifests,
        ImportFormat.decode(job.require(Parameter.FORMAT)),
        job.table(),
        path != null);
  }
}
