package io.stillpoint.api.coordination;

import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.api.storage.Deadline;
import java.util.List;
import java.util.Optional;
import org.osgi.annotation.versioning.ConsumerType;

/**
 * A key-value store with compare-and-set updates (COORD-1). Each call is one transaction. After an
 * {@code OutcomeUnknownException}, read the row to find out whether the change was applied.
 */
@ConsumerType
public interface VersionedKeyValueStore {
  /** Returns the row with the given key. */
  Optional<VersionedRow> get(String collection, String key, Deadline deadline);

  /**
   * Returns up to {@code limit} rows, ordered by the UTF-8 bytes of their keys.
   *
   * @param after the exclusive lower bound; an empty string starts at the beginning
   */
  List<VersionedRow> list(String collection, String after, int limit, Deadline deadline);

  /**
   * Inserts a row.
   *
   * @throws io.stillpoint.api.error.StaleRevisionException if the row exists
   */
  VersionedRow create(String collection, String key, Bytes value, Deadline deadline);

  /**
   * Replaces a row's value and returns the row with its new revision.
   *
   * @throws io.stillpoint.api.error.StaleRevisionException if the row is absent or has a different
   *     revision
   */
  VersionedRow update(
      String collection, String key, long expectedRevision, Bytes value, Deadline deadline);

  /**
   * Deletes a row.
   *
   * @throws io.stillpoint.api.error.StaleRevisionException as for {@link #update}
   */
  void delete(String collection, String key, long expectedRevision, Deadline deadline);
}
