package io.stillpoint.engine.job.transfer;

import io.stillpoint.api.storage.Deadline;
import io.stillpoint.api.storage.StorageEngine;
import io.stillpoint.engine.backend.BackendDirectory;
import io.stillpoint.engine.backend.Lease;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The result of {@link StorageEngine#flush}, which every bulk load calls before it is reported
 * complete.
 *
 * @param unconfirmed whether the instance claims to be durable, but its backend cannot confirm that
 *     the loaded data is
 */
public record Flush(String instance, boolean unconfirmed) {
  private static final Logger LOG = LoggerFactory.getLogger(Flush.class);

  /**
   * Has an instance force its loads to stable storage, and logs the {@link #note}. A volatile
   * instance is not asked. Blocks, and fails like any other call of the backend.
   */
  public static Flush run(BackendDirectory backends, String instance, Deadline deadline) {
    try (Lease<StorageEngine> lease = backends.lease(instance, deadline)) {
      boolean unconfirmed = lease.properties().durable() && !lease.service().flush(deadline);
      Flush result = new Flush(instance, unconfirmed);
      result.note().ifPresent(LOG::warn);
      return result;
    }
  }

  /** Returns what the operator must know if the flush is unconfirmed. */
  public Optional<String> note() {
    return unconfirmed
        ? Optional.of(
            "The backend of '%s' does not implement flush, so it cannot confirm that the loaded data is durable. Keep the source until you have a new backup."
                .formatted(instance))
        : Optional.empty();
  }
}
