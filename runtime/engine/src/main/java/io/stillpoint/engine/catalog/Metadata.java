package io.stillpoint.engine.catalog;

import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.api.coordination.CoordinationStore;
import io.stillpoint.api.coordination.VersionedRow;
import io.stillpoint.api.error.StaleRevisionException;
import io.stillpoint.api.storage.Deadline;
import io.stillpoint.engine.backend.Lease;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.function.Function;

/** Calls the metadata store with a lease and a deadline. */
public record Metadata(NameRegistry registry) {
  private static final Duration TIMEOUT = Duration.ofSeconds(5);
  private static final int PAGE_SIZE = 200;

  public <T> T call(BiFunction<CoordinationStore, Deadline, T> call) {
    try (Lease<CoordinationStore> lease = registry.lease()) {
      return lease.call(store -> call.apply(store, Deadline.after(TIMEOUT)));
    }
  }

  public Optional<VersionedRow> get(String collection, String key) {
    return call((store, deadline) -> store.keyValues().get(collection, key, deadline));
  }

  /** Inserts a row unless it exists. */
  public void add(String collection, String key, Bytes value) {
    try {
      call((store, deadline) -> store.keyValues().create(collection, key, value, deadline));
    } catch (StaleRevisionException e) {
      // Another thread or server has added the same row.
    }
  }

  /** Inserts or replaces a row, unless it has the value already. Fails if it changes meanwhile. */
  public void put(String collection, String key, Bytes value) {
    Optional<VersionedRow> row = get(collection, key);
    if (row.isEmpty() || !row.get().value().equals(value)) {
      replace(collection, key, row, value);
    }
  }

  /**
   * Writes a row if it is still as it was read.
   *
   * @param read empty if the row was absent
   * @throws StaleRevisionException if it has changed
   */
  public void replace(String collection, String key, Optional<VersionedRow> read, Bytes value) {
    call(
        (store, deadline) ->
            read.isEmpty()
                ? store.keyValues().create(collection, key, value, deadline)
                : store
                    .keyValues()
                    .update(collection, key, read.get().revision(), value, deadline));
  }

  public void delete(String collection, String key) {
    try (Lease<CoordinationStore> lease = registry.lease()) {
      get(collection, key)
          .ifPresent(
              row ->
                  lease
                      .service()
                      .keyValues()
                      .delete(collection, key, row.revision(), Deadline.after(TIMEOUT)));
    }
  }

  /** Decodes the rows whose keys extend a prefix, in key order. */
  public <T> List<T> list(String collection, String prefix, Function<VersionedRow, T> decoder) {
    List<T> values = new ArrayList<>();
    String last = prefix;
    while (true) {
      String after = last;
      List<VersionedRow> page =
          call((store, deadline) -> store.keyValues().list(collection, after, PAGE_SIZE, deadline))
              .stream()
              .filter(row -> row.key().startsWith(prefix))
              .toList();
      page.forEach(row -> values.add(decoder.apply(row)));
      if (page.size() < PAGE_SIZE) {
        return values;
      }
      last = page.get(page.size() - 1).key();
    }
  }
}
