package io.stillpoint.engine.catalog;

import static java.util.Objects.requireNonNull;

import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.api.coordination.CoordinationStore;
import io.stillpoint.api.coordination.Intents;
import io.stillpoint.api.storage.Deadline;
import io.stillpoint.api.storage.TableId;
import io.stillpoint.engine.backend.Lease;
import io.stillpoint.engine.deployment.Metadata;
import java.util.List;
import java.util.Objects;
import java.util.Optional;

/**
 * Stores table intents in the metadata store. At most one intent per table name is active. Methods
 * block and fail like those of {@link Metadata}. Thread-safe.
 */
public final class TableIntents {
  private final Metadata metadata;

  public TableIntents(Metadata metadata) {
    this.metadata = metadata;
  }

  /**
   * Tries to activate an intent.
   *
   * @return empty on success, otherwise the intent that holds the table name
   */
  public Optional<TableIntent> begin(TableIntent intent, Deadline deadline) {
    try (Lease<CoordinationStore> lease = metadata.lease()) {
      Intents.BeginResult result =
          lease.call(store ->
              store
                  .intents()
                  .begin(
                      intent.key(),
                      intent.scope(),
                      intent.kind().operation(),
                      intent.payload(),
                      deadline));
      // Only table intents use this scope, so the holder always decodes.
      return result instanceof Intents.BeginResult.Busy busy
          ? Optional.of(requireNonNull(TableIntent.of(busy.holder())))
          : Optional.empty();
    }
  }

  /** Completes a finished or abandoned intent, which frees the table name for the next one. */
  public void complete(TableIntent intent, String result, Deadline deadline) {
    try (Lease<CoordinationStore> lease = metadata.lease()) {
      lease.service().intents().complete(intent.key(), Bytes.utf8(result), deadline);
    }
  }

  /** Returns the active intents of all servers, oldest first. */
  public List<TableIntent> active(Deadline deadline) {
    try (Lease<CoordinationStore> lease = metadata.lease()) {
      return lease.call(store -> store.intents().active(deadline)).stream()
          .map(TableIntent::of)
          .filter(Objects::nonNull)
          .toList();
    }
  }

  /** Returns whether an intent is unfinished, without the cost of decoding all that are. */
  public boolean isActive(TableIntent intent, Deadline deadline) {
    try (Lease<CoordinationStore> lease = metadata.lease()) {
      return lease.call(store -> store.intents().active(deadline)).stream()
          .anyMatch(other -> other.key().equals(intent.key()));
    }
  }

  /** Returns whether a table has an unfinished creation, update or deletion. */
  public boolean isActive(TableId table, Deadline deadline) {
    return active(deadline).stream().anyMatch(intent -> intent.table().equals(table));
  }
}
