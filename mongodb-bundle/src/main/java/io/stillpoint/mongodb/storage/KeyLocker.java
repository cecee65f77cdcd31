package io.stillpoint.mongodb.storage;

import io.stillpoint.api.backend.Limits;
import io.stillpoint.api.error.TransientException;
import io.stillpoint.api.storage.Batch;
import io.stillpoint.api.storage.Change;
import io.stillpoint.api.storage.CommitOutcome;
import io.stillpoint.api.storage.Deadline;
import io.stillpoint.api.storage.Entry;
import io.stillpoint.api.storage.Expectation;
import io.stillpoint.api.storage.KeyLock;
import io.stillpoint.api.storage.ReadKey;
import io.stillpoint.api.storage.TableRevision;
import io.stillpoint.mongodb.catalog.FencedTables;
import io.stillpoint.mongodb.catalog.StaleTableException;
import io.stillpoint.mongodb.database.Call;
import io.stillpoint.mongodb.database.Database;
import io.stillpoint.mongodb.database.Transaction;
import io.stillpoint.mongodb.entry.EntryDocuments;
import io.stillpoint.support.concurrent.Stages;
import io.stillpoint.support.concurrent.Wait;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/**
 * Locks keys by writing them in a transaction, which stays open for the holder's batch. Other
 * writers of those keys restart until it ends. If MongoDB ends it early, the batch commits like any
 * other, guarded by its expectations. Thread-safe.
 */
final class KeyLocker {
  /** The extra time for confirming a commit that was sent before the lock expired. */
  private static final Duration CONFIRMATION_TIME = Duration.ofSeconds(2);

  private static final Duration DURABILITY_POLL = Duration.ofMillis(2);

  private final Database database;
  private final FencedTables tables;
  private final KeyQueues keyQueues;
  private final ContendedEntries contended;
  private final PointReader points;

  KeyLocker(
      Database database,
      FencedTables tables,
      KeyQueues keyQueues,
      ContendedEntries contended,
      PointReader points) {
    this.database = database;
    this.tables = tables;
    this.keyQueues = keyQueues;
    this.contended = contended;
    this.points = points;
  }

  /** Blocks until the keys are locked. */
  KeyLock lock(List<TableRevision> revisions, List<ReadKey> keys, Limits limits, Deadline expiry) {
    Lock lock = new Lock(List.copyOf(revisions), List.copyOf(keys), limits, expiry);
    lock.acquire();
    return lock;
  }

  /** One worker runs the whole transaction, because a thread is pinned to its router. */
  private final class Lock implements KeyLock {
    private final List<TableRevision> revisions;
    private final List<ReadKey> keys;
    private final List<Change> checks;
    private final Limits limits;
    private final Deadline expiry;
    private final ContendedEntries.Tracker tracker;

    /** Completes with the entries once they are locked. */
    private final Call<List<@Nullable Entry>> grant;

    /** The holder's batch. It fails when the lock ends without one. */
    private final CompletableFuture<Batch> submitted = new CompletableFuture<>();

    private final Call<CommitOutcome> outcome;

    /** Used only by the worker. */
    private boolean granted;

    Lock(List<TableRevision> revisions, List<ReadKey> keys, Limits limits, Deadline expiry) {
      this.revisions = revisions;
      this.keys = keys;
      this.limits = limits;
      this.expiry = expiry;
      checks =
          keys.stream()
              .map(key -> Change.check(key.table(), key.space(), key.key(), Expectation.any()))
              .map(Change::wantingOld)
              .toList();
      tracker = contended.track(revisions, checks);
      grant = database.calls().register(expiry);
      outcome =
          database.calls().register(new Deadline(expiry.nanoTime() + CONFIRMATION_TIME.toNanos()));
    }

    void acquire() {
      grant.onFailure(outcome::fail);
      outcome.onFailure(grant::fail);
      outcome.onFailure(submitted::completeExceptionally);
      database.calls().start(outcome, call -> run());
      grant.await();
    }

    private CommitOutcome run() {
      try {
        return keyQueues.runInOrder(
            checks, expiry, () -> database.transact(outcome, this::attempt));
      } catch (StaleTableException e) {
        grant.fail(e.outcome().exception());
        return e.outcome();
      }
    }

    private CommitOutcome attempt(Transaction transaction) {
      tracker.writeContended(transaction, expiry);
      if (!granted) {
        WriteSets locked =
            new WriteSets(transaction, tables, revisions, checks, EntryDocuments.ANY_SIZE, expiry);
        List<@Nullable Entry> entries = checks.stream().map(locked::current).toList();
        locked.write();
        awaitDurable(entries);
        granted = true;
        grant.complete(entries);
      }
      Batch batch = awaitBatch();
      WriteSets writeSets =
          new WriteSets(
              transaction,
              tables,
              batch.tables(),
              batch.changes(),
              EntryDocuments.ANY_SIZE,
              expiry);
      CommitOutcome result = writeSets.evaluate(batch);
      writeSets.write();
      if (expiry.hasPassed()) {
        throw expired();
      }
      return result;
    }

    /**
     * Until it commits, a transaction may have read from a deposed primary, or writes that a
     * failover will undo. The holder may act on the entries without a commit, so a consistent read
     * must confirm them.
     */
    private void awaitDurable(List<@Nullable Entry> entries) {
      if (!Wait.until(
          expiry,
          DURABILITY_POLL,
          () -> entries.equals(points.submit(revisions, keys, true, expiry).await()))) {
        throw expired();
      }
    }

    private Batch awaitBatch() {
      try {
        return submitted.get(expiry.remainingNanos(), TimeUnit.NANOSECONDS);
      } catch (ExecutionException | TimeoutException e) {
        throw expired();
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
        throw expired();
      }
    }

    private TransientException expired() {
      return new TransientException("The lock on the keys has expired.");
    }

    @Override
    public List<@Nullable Entry> entries() {
      return grant.await();
    }

    @Override
    public CommitOutcome commit(Batch batch) {
      try {
        batch.requireWithin(limits.maxBatchEntries(), limits.maxBatchBytes());
        submitted.complete(batch);
        return Stages.await(CommitOutcome.of(outcome::await));
      } finally {
        close();
      }
    }

    @Override
    public void close() {
      outcome.fail(new TransientException("The lock on the keys was released."));
    }
  }
}
