package io.stillpoint.engine.catalog;

import io.stillpoint.api.coordination.CoordinationStore;
import io.stillpoint.api.coordination.VersionedRow;
import io.stillpoint.api.error.StaleRevisionException;
import io.stillpoint.api.storage.Deadline;
import io.stillpoint.engine.backend.Lease;
import io.stillpoint.engine.catalog.SwapRecord.State;
import io.stillpoint.engine.deployment.Metadata;
import io.stillpoint.engine.deployment.MetadataCollection;
import io.stillpoint.engine.deployment.Rows;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.BiFunction;

/**
 * Stores swap records in the metadata store. Methods block for up to five seconds and fail like
 * those of {@link Metadata}. Writes throw {@link StaleRevisionException} after a concurrent change.
 * Thread-safe.
 */
public final class SwapRecords {
  private static final MetadataCollection COLLECTION = MetadataCollection.SWAPS;
  private static final int PAGE_SIZE = 1000;
  private static final Duration TIMEOUT = Duration.ofSeconds(5);

  private final Metadata metadata;

  public SwapRecords(Metadata metadata) {
    this.metadata = metadata;
  }

  /** Returns the record with the given {@link SwapRecord#key}. */
  public Optional<SwapRecord> find(String key) {
    return call((rows, deadline) -> rows.get(COLLECTION, key, deadline)).map(SwapRecords::decode);
  }

  /**
   * Confirms that a record is still current, and so was current during the caller's other reads.
   *
   * @throws StaleRevisionException if the record has changed
   */
  public void requireUnchanged(SwapRecord record) {
    if (!find(record.key()).equals(Optional.of(record))) {
      throw new StaleRevisionException("The swap of " + record.key() + " changed concurrently", 0);
    }
  }

  /** Lists all records, including ended ones. */
  public List<SwapRecord> listAll() {
    List<SwapRecord> all = new ArrayList<>();
    while (true) {
      String after = all.isEmpty() ? "" : all.getLast().key();
      List<VersionedRow> page =
          call((rows, deadline) -> rows.list(COLLECTION, after, PAGE_SIZE, deadline));
      page.forEach(row -> all.add(decode(row)));
      if (page.size() < PAGE_SIZE) {
        return all;
      }
    }
  }

  /** Lists the swaps that have not ended. */
  public List<SwapRecord> listOpen() {
    return listAll().stream().filter(record -> record.state() != State.ENDED).toList();
  }

  /** Stores the record of a new swap, replacing an ended one with the same key. */
  public SwapRecord create(SwapRecord record) {
    find(record.key()).filter(old -> old.state() == State.ENDED).ifPresent(this::delete);
    return decode(
        call((rows, deadline) -> rows.create(COLLECTION, record.key(), record.encode(), deadline)));
  }

  /** Stores a modified record if its revision is still current, and returns the stored version. */
  public SwapRecord update(SwapRecord record) {
    return decode(
        call((rows, deadline) ->
            rows.update(COLLECTION, record.key(), record.revision(), record.encode(), deadline)));
  }

  public void delete(SwapRecord record) {
    try (Lease<CoordinationStore> lease = metadata.lease()) {
      Rows.of(lease.service())
          .delete(COLLECTION, record.key(), record.revision(), Deadline.after(TIMEOUT));
    }
  }

  private <T> T call(BiFunction<Rows, Deadline, T> call) {
    try (Lease<CoordinationStore> lease = metadata.lease()) {
      return call.apply(Rows.of(lease.service()), Deadline.after(TIMEOUT));
    }
  }

  private static SwapRecord decode(VersionedRow row) {
    return SwapRecord.decode(row.value(), row.revision());
  }
}
