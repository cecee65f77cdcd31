package io.stillpoint.engine.backend;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import io.stillpoint.api.storage.TableId;
import io.stillpoint.support.concurrent.BatchSizer;
import java.time.Duration;

/**
 * Keeps the batch sizes that this server has learned, so that they outlive one attempt of a job.
 * Thread-safe.
 */
public final class BatchSizers {
  private static final Duration RETENTION = Duration.ofHours(1);

  private record Key(String instance, TableId table, String work) {}

  private final Cache<Key, BatchSizer> sizers =
      Caffeine.newBuilder().expireAfterAccess(RETENTION).executor(Runnable::run).build();

  /**
   * Returns the sizer for one kind of work on one copy of a table. Call this for each batch,
   * because a sizer that nobody asks for is forgotten after an hour.
   *
   * @param work names batches whose entries cost about the same
   * @param max the most entries in a batch; the same for each call with this name
   */
  public BatchSizer get(String instance, TableId table, String work, int max) {
    return sizers.get(new Key(instance, table, work), key -> new BatchSizer(max));
  }
}
