package io.stillpoint.engine.table;

import io.stillpoint.api.error.StaleRevisionException;
import io.stillpoint.api.error.TableInUseException;
import io.stillpoint.api.error.TableNotFoundException;
import io.stillpoint.api.error.TransientException;
import io.stillpoint.api.storage.Deadline;
import io.stillpoint.api.storage.StorageEngine;
import io.stillpoint.api.storage.TableId;
import io.stillpoint.engine.directory.BackendDirectory;
import io.stillpoint.engine.directory.Lease;
import io.stillpoint.format.table.TableDefinition;
import io.stillpoint.format.table.TableDocument;
import io.stillpoint.format.table.TableSwap;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.locks.LockSupport;

/**
 * Where writes wait while their table changes sides. One of a table's writers looks for the end of
 * the pause, the others wait for that one. A pause that lasts too long, because the server that
 * made it died or is slow, is ended by whoever waits: the definition changes back, and with its
 * revision the switch that was to follow can no longer happen. Thread safe.
 */
final class Pauses {
  /** A pause of more than this is ended (RT-5). */
  static final Duration LIMIT = Duration.ofMillis(250);

  /** Between two looks at what this server knows, and at the instance. */
  private static final Duration LOOK = Duration.ofMillis(2);

  private static final int LOOKS_PER_DESCRIBE = 5;

  private final BackendDirectory backends;
  private final TableDirectory tables;
  private final Map<Pause, CompletableFuture<OpenTable>> waiting = new ConcurrentHashMap<>();

  private record Pause(TableId table, String instance, long revision) {}

  Pauses(BackendDirectory backends, TableDirectory tables) {
    this.backends = backends;
    this.tables = tables;
  }

  /** As {@link TableDirectory#awaitWritable}. */
  OpenTable await(OpenTable paused, Deadline deadline) {
    Pause pause = new Pause(paused.id(), paused.instance(), paused.revision());
    CompletableFuture<OpenTable> mine = new CompletableFuture<>();
    CompletableFuture<OpenTable> others = waiting.putIfAbsent(pause, mine);
    if (others != null) {
      return follow(others, paused, deadline);
    }
    try {
      OpenTable writable = look(paused, deadline);
      mine.complete(writable);
      return writable;
    } catch (RuntimeException e) {
      mine.completeExceptionally(e);
      throw e;
    } finally {
      waiting.remove(pause, mine);
    }
  }

  private static OpenTable follow(
      CompletableFuture<OpenTable> other, OpenTable paused, Deadline deadline) {
    try {
      return other.get(Math.max(0, deadline.remainingNanos()), TimeUnit.NANOSECONDS);
    } catch (TimeoutException e) {
      throw tooLong(paused);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new TransientException("The server is stopping. Nothing was written.", e);
    } catch (ExecutionException e) {
      if (e.getCause() instanceof RuntimeException known) {
        throw known;
      }
      throw new IllegalStateException(e.getCause());
    }
  }

  private OpenTable look(OpenTable paused, Deadline deadline) {
    TableDefinition definition = paused.definition();
    Deadline limit = Deadline.after(LIMIT);
    for (int looks = 1; ; looks++) {
      OpenTable known = tables.cached(definition.account(), definition.name());
      if (known == null || known.equals(paused)) {
        known = looks % LOOKS_PER_DESCRIBE == 0 ? tables.reopen(paused, deadline) : paused;
      }
      if (!known.equals(paused)) {
        return known;
      }
      if (deadline.hasPassed()) {
        throw tooLong(paused);
      }
      if (limit.hasPassed()) {
        lift(paused, deadline);
        return tables.reopen(paused, deadline);
      }
      LockSupport.parkNanos(LOOK.toNanos());
    }
  }

  private void lift(OpenTable paused, Deadline deadline) {
    TableDefinition definition =
        paused.definition().withSwap(paused.definition().swap().with(TableSwap.Role.SERVES));
    try (Lease<StorageEngine> lease = backends.lease(paused.instance(), deadline)) {
      tables.changed(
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
      // It has ended by itself.
    }
  }

  private static TransientException tooLong(OpenTable paused) {
    return new TransientException(
        "Table '"
            + paused.definition().name()
            + "' was changing sides for too long. The request was not applied; send it again.");
  }
}
