package io.stillpoint.engine.admin;

import java.nio.file.Path;
import java.util.List;
import java.util.function.LongConsumer;
import java.util.function.Predicate;
import org.osgi.annotation.versioning.ProviderType;

/** Lists, exports and closes snapshots on this server (OPS-1). Implementations are thread-safe. */
@ProviderType
public interface Snapshots {
  /** Returns the open snapshots, oldest first. */
  List<SnapshotSummary> list();

  /** Returns the capacity of each instance that supports snapshots, ordered by instance name. */
  List<SnapshotCapacity> capacities();

  /**
   * Closes a snapshot, which cancels the operation that reads it.
   *
   * @throws AdminException if no open snapshot has this ID
   */
  void close(long id);

  /**
   * Writes a snapshot of a table to a file, one {@code {"Item":...}} line of canonical DynamoDB
   * JSON per item. Blocks until the file is complete and synced. A failed export leaves no file.
   * The snapshot has no age limit, so this is for an operator who insists on one.
   *
   * @param progress called about once a second; returns false to cancel the export
   * @throws AdminException if the export fails or is canceled
   */
  ExportSummary export(ExportRequest request, Predicate<ExportSummary> progress);

  /**
   * Writes a consistent copy of an instance's database to a file while the instance keeps serving
   * (LITE-5).
   *
   * @param file the absolute path of a new file in an existing directory on the server
   * @param progress called periodically with the number of bytes written
   * @return the size of the file in bytes
   * @throws AdminException if the copy fails or the backend does not support copies
   */
  long copy(String instance, Path file, LongConsumer progress);
}
