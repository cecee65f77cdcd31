package io.stillpoint.engine.catalog;

import static java.util.Objects.requireNonNull;

import io.stillpoint.api.error.StaleRevisionException;
import io.stillpoint.api.error.TableInUseException;
import io.stillpoint.api.error.TableNotFoundException;
import io.stillpoint.api.error.TransientException;
import io.stillpoint.api.storage.Deadline;
import io.stillpoint.api.storage.StorageEngine;
import io.stillpoint.api.storage.TableId;
import io.stillpoint.engine.backend.BackendDirectory;
import io.stillpoint.engine.backend.Lease;
import io.stillpoint.format.table.TableDefinition;
import io.stillpoint.format.table.TableDocument;
import io.stillpoint.format.table.TableSwap;
import io.stillpoint.protocol.error.ClientMessages;
import io.stillpoint.support.concurrent.Wait;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * Blocks writers during a swap's write pause.
 *
 * <p>One writer per table polls for the end of the pause, and the others wait for its result. If
 * the pause exceeds its budget, because the server running the swap crashed or is slow, the polling
 * writer ends it. That advances the table's revision, so the pending cutover can no longer commit.
 * Thread-safe.
 */
final class WriteBarrier {

  /** Interval between checks of the cached handle. Every few checks also query the instance. */
  private static final Duration POLL_INTERVAL = Duration.ofMillis(2);

  private static final int POLLS_PER_DESCRIBE = 5;

  private final BackendDirectory backends;
  private final TableDirectory tables;
  private final Map<Pause, CompletableFuture<TableHandle>> waiting = new ConcurrentHashMap<>();

  private record Pause(TableId table, String instance, long revision) {}

  WriteBarrier(BackendDirectory backends, TableDirectory tables) {
    this.backends = backends;
    this.tables = tables;
  }

  /** Implements {@link TableDirectory#awaitWritable}. */
  TableHandle await(TableHandle paused, Deadline deadline) {
    Pause pause = new Pause(paused.id(), paused.instance(), paused.revision());
    CompletableFuture<TableHandle> result = new CompletableFuture<>();
    CompletableFuture<TableHandle> leader = waiting.putIfAbsent(pause, result);
    if (leader != null) {
      return awaitLeader(leader, paused, deadline);
    }
    try {
      TableHandle writable = poll(paused, deadline);
      result.complete(writable);
      return writable;
    } catch (RuntimeException e) {
      result.completeExceptionally(e);
      throw e;
    } finally {
      waiting.remove(pause, result);
    }
  }

  private static TableHandle awaitLeader(
      CompletableFuture<TableHandle> leader, TableHandle paused, Deadline deadline) {
    try {
      return leader.get(Math.max(0, deadline.remainingNanos()), TimeUnit.NANOSECONDS);
    } catch (TimeoutException e) {
      throw timedOut(paused);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new TransientException("The server is stopping. Nothing was written.", e);
    } catch (ExecutionException e) {
      if (e.getCause() instanceof RuntimeException cause) {
        throw cause;
      }
      throw new IllegalStateException(e.getCause());
    }
  }

  private TableHandle poll(TableHandle paused, Deadline deadline) {
    TableDefinition definition = paused.definition();
    Deadline limit =
        Deadline.after(backends.pauseBudget(paused.instance(), requireNonNull(definition.swap())));
    for (int polls = 1; ; polls++) {
      TableHandle current = tables.cached(definition.account(), definition.name());
      if (current == null || current.equals(paused)) {
        current = polls % POLLS_PER_DESCRIBE == 0 ? tables.reopen(paused, deadline) : paused;
      }
      if (!current.equals(paused)) {
        return current;
      }
      if (deadline.hasPassed()) {
        throw timedOut(paused);
      }
      if (limit.hasPassed()) {
        resumeWrites(paused, deadline);
        return tables.reopen(paused, deadline);
      }
      Wait.pause(POLL_INTERVAL);
    }
  }

  private void resumeWrites(TableHandle paused, Deadline deadline) {
    TableDefinition definition =
        paused
            .definition()
            .withSwap(requireNonNull(paused.definition().swap()).with(TableSwap.Role.SERVES));
    try (Lease<StorageEngine> lease = backends.lease(paused.instance(), deadline)) {
      tables.update(
          lease
              .service()
              .alter(
                  paused.id(),
                  paused.revision(),
                  TableDocument.encode(definition),
                  definition.spaces(),
                  deadline),
          paused.instance());
    } catch (StaleRevisionException | TableNotFoundException | TableInUseException e) {
      // The pause has already ended.
    }
  }

  private static TransientException timedOut(TableHandle paused) {
    return ClientMessages.retryable(
        "Table '"
            + paused.definition().name()
            + "' is paused for a swap and the request timed out. The request was not applied;"
            + " retry it.");
  }
}
