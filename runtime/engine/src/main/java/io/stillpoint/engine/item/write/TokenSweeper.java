package io.stillpoint.engine.item.write;

import io.stillpoint.api.error.StorageException;
import io.stillpoint.api.storage.Change;
import io.stillpoint.api.storage.Deadline;
import io.stillpoint.api.storage.Entry;
import io.stillpoint.api.storage.EntryKey;
import io.stillpoint.api.storage.Expectation;
import io.stillpoint.api.storage.Fetch;
import io.stillpoint.api.storage.KeyRange;
import io.stillpoint.api.storage.Page;
import io.stillpoint.api.storage.RangeRequest;
import io.stillpoint.api.storage.Spaces;
import io.stillpoint.api.storage.StorageEngine;
import io.stillpoint.engine.backend.JobBudget;
import io.stillpoint.engine.catalog.CallContext;
import io.stillpoint.engine.catalog.TableAccess;
import io.stillpoint.engine.catalog.TableHandle;
import io.stillpoint.protocol.error.ServiceException;
import io.stillpoint.protocol.model.TableRef;
import io.stillpoint.support.concurrent.BatchSizer;
import io.stillpoint.support.concurrent.Stages;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Deletes expired idempotency tokens from the tables it tracks. A missed token only wastes space,
 * because every reader checks the expiry time. Thread-safe.
 */
public final class TokenSweeper {
  private static final Logger LOG = LoggerFactory.getLogger(TokenSweeper.class);
  private static final Duration PAGE_TIMEOUT = Duration.ofSeconds(5);
  private static final int PAGE_ENTRIES = 1_000;

  /** A much larger commit would lock the whole table on PostgreSQL. */
  private static final int DELETES_PER_COMMIT = 200;

  private static final long PAGE_BYTES = 1 << 18;

  private record Table(String account, String name) {}

  private final TableAccess access;
  private final JobBudget budget;
  private final InstantSource clock;
  private final Set<Table> tables = ConcurrentHashMap.newKeySet();

  /** When the last finished sweep began. */
  private volatile Instant sweptUntil;

  public TokenSweeper(TableAccess access, JobBudget budget, InstantSource clock) {
    this.budget = budget;
    this.access = access;
    this.clock = clock;
    sweptUntil = clock.instant();
  }

  /** Returns whether a stored token has expired by the system clock. */
  public static boolean isExpired(Entry token) {
    return TokenEntry.decode(token).isExpired(Instant.now());
  }

  /** Tracks a table until a sweep finds no tokens left in it. */
  public void track(String account, String name) {
    tables.add(new Table(account, name));
  }

  /** Returns the time since the last finished sweep began, which grows if sweeps cannot keep up. */
  public Duration lag() {
    return Duration.between(sweptUntil, clock.instant());
  }

  /** Sweeps each tracked table once, blocking on backends. */
  public void sweep() {
    Instant start = clock.instant();
    for (Table table : List.copyOf(tables)) {
      if (Thread.currentThread().isInterrupted()) {
        return;
      }

      try {
        // Untrack first, so that a concurrent transaction's call to track() is not lost.
        tables.remove(table);
        sweep(table);
      } catch (ServiceException e) {
        switch (e.type()) {
          case RESOURCE_NOT_FOUND ->
              LOG.debug("Skipped the token sweep of deleted table {}", table);
          default -> tables.add(table);
        }
      } catch (StorageException e) {
        LOG.debug("Postponed the token sweep of {}", table, e);
        tables.add(table);
      }
    }
    sweptUntil = start;
  }

  /**
   * Visits all tokens however long that takes, because a fixed time would not keep up with writers.
   */
  private void sweep(Table table) {
    Optional<EntryKey> next = Optional.of(EntryKey.LEAST);
    while (next.isPresent() && !Thread.currentThread().isInterrupted()) {
      EntryKey from = next.get();
      Deadline deadline = Deadline.after(PAGE_TIMEOUT);
      next =
          access.withTableBlocking(
              TableRef.of(table.name()),
              CallContext.forBackground(table.account(), deadline),
              (handle, storage) -> {
                BatchSizer pages =
                    budget.batchSizer(handle.instance(), handle.id(), "sweep tokens", PAGE_ENTRIES);
                int size = pages.size();
                return pages.call(
                    size, () -> sweepPage(table, handle, storage, from, size, deadline));
              });
    }
  }

  /**
   * Deletes the expired tokens of one page, tracks the table if any remain, and returns where to
   * resume.
   */
  private Optional<EntryKey> sweepPage(
      Table tracked,
      TableHandle table,
      StorageEngine storage,
      EntryKey from,
      int size,
      Deadline deadline) {
    if (table.definition().isPaused()) {
      tables.add(tracked);
      return Optional.empty();
    }
    Instant now = Instant.ofEpochMilli(clock.millis());
    Page page =
        Stages.await(
            storage.range(
                new RangeRequest(
                    table.at(),
                    Spaces.TOKENS,
                    new KeyRange.OfSpace(from, null),
                    size,
                    PAGE_BYTES,
                    Fetch.VALUES,
                    false),
                deadline));
    List<Entry> entries = page.entries();
    List<Change> deletes =
        entries.stream()
            .filter(entry -> TokenEntry.decode(entry).isExpired(now))
            .map(entry ->
                Change.delete(table.id(), Spaces.TOKENS, entry.key(), Expectation.unchanged(entry)))
            .toList();
    boolean applied = commit(storage, table, deletes, deadline);
    if (!applied || deletes.size() < entries.size()) {
      tables.add(tracked);
    }
    return page.more() ? Optional.of(entries.getLast().key().next()) : Optional.empty();
  }

  /** Returns whether all deletes were applied. */
  private static boolean commit(
      StorageEngine storage, TableHandle table, List<Change> deletes, Deadline deadline) {
    // During a swap, each delete also writes a dirty key.
    int size = Math.max(1, Math.min(DELETES_PER_COMMIT, storage.limits().maxBatchEntries() / 2));
    boolean applied = true;
    for (int from = 0; from < deletes.size(); from += size) {
      List<Change> part = deletes.subList(from, Math.min(deletes.size(), from + size));
      applied &= MaintenanceWrites.commit(storage, table, part, deadline).isEmpty();
    }
    return applied;
  }
}
