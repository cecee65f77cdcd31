package io.stillpoint.postgres.catalog;

import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.api.storage.Deadline;
import io.stillpoint.api.storage.NewTable;
import io.stillpoint.api.storage.StoredTable;
import io.stillpoint.api.storage.TableId;
import io.stillpoint.api.storage.TableRevision;
import io.stillpoint.support.drop.DropQueue;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Creates, alters and deletes tables, with the catalog either in the data database ({@link
 * SharedLayout}) or in its own ({@link SeparateLayout}). Results and exceptions are those of the
 * corresponding {@link io.stillpoint.api.storage.StorageEngine} methods. Thread-safe.
 */
public interface Layout extends DropQueue {
  String join(String deployment, Deadline deadline);

  StoredTable create(NewTable table, Deadline deadline);

  Optional<StoredTable> describe(TableId table, Deadline deadline);

  List<StoredTable> tables(Deadline deadline);

  StoredTable alter(
      TableId table, long expectedRevision, Bytes document, Set<Integer> spaces, Deadline deadline);

  /**
   * Deletes a table if it is still at the given revision.
   *
   * @param delayMillis the minimum time in state DELETING; 0 allows an immediate drop
   * @return the DELETING table, or empty if the deletion is complete
   */
  Optional<StoredTable> delete(TableRevision table, long delayMillis, Deadline deadline);
}
