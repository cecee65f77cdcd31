package io.stillpoint.postgres.storage;

import io.stillpoint.api.error.InternalException;
import io.stillpoint.api.error.StorageException;
import io.stillpoint.api.error.TransientException;
import io.stillpoint.api.storage.Batch;
import io.stillpoint.api.storage.Change;
import io.stillpoint.api.storage.CommitOutcome;
import io.stillpoint.api.storage.Deadline;
import io.stillpoint.api.storage.Expectation;
import io.stillpoint.api.storage.Spaces;
import io.stillpoint.api.storage.TableRevision;
import io.stillpoint.api.storage.WriteId;
import io.stillpoint.postgres.database.Database;
import io.stillpoint.postgres.database.UndefinedRelationException;
import io.stillpoint.postgres.database.Written;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Commits batches for callers that do not wait. Puts that look at nothing and come at the same time
 * to one table are one statement, and so one commit; every other batch has a thread. What such a
 * statement leaves out, because somebody judges its key just then or the table has changed, is
 * committed by itself, which waits or says why not: nobody waits for another's key, but all for a
 * large batch, which has every key.
 */
final class Committer {
  /** While one statement is synced, the next is made. */
  static final int PLACES = 2;

  private final Supplier<Database> database;
  private final Executor threads;
  private final Groups<Put> puts;

  /**
   * @param database the open one; throws TransientException while there is none
   * @param threads as {@link Groups} wants them
   */
  Committer(Supplier<Database> database, Executor threads) {
    this.database = database;
    this.threads = threads;
    puts = new Groups<>(PLACES, threads, this::write);
  }

  private record Put(
      Batch batch, Rows.Row row, Deadline deadline, CompletableFuture<CommitOutcome> outcome)
      implements Groups.Call {
    @Override
    public TableRevision lane() {
      return batch.tables().get(0);
    }

    /** A statement cannot write a row twice. */
    @Override
    public Object part() {
      return row.key();
    }

    @Override
    public long bytes() {
      return row.value().length();
    }

    @Override
    public void expire() {
      outcome.complete(new CommitOutcome.Transient("a put's deadline passed before it began"));
    }

    @Override
    public void fail(Throwable cause) {
      outcome.completeExceptionally(cause);
    }
  }

  /** Commits a batch, as {@link io.stillpoint.api.storage.StorageEngine#commit}. Never blocks. */
  CompletionStage<CommitOutcome> commit(Batch batch, Deadline deadline) {
    CompletableFuture<CommitOutcome> outcome = new CompletableFuture<>();
    if (looksAtNothing(batch)) {
      Change change = batch.changes().get(0);
      StoredKey key = Relation.of(change.table(), change.space()).key(change.key());
      Rows.Row row = new Rows.Row(key, batch.writeId(), change.value());
      puts.submit(new Put(batch, row, deadline, outcome));
    } else {
      later(outcome, commits -> commits.commit(batch, deadline));
    }
    return outcome;
  }

  private static boolean looksAtNothing(Batch batch) {
    if (batch.changes().size() != 1 || batch.tables().size() != 1) {
      return false;
    }
    Change change = batch.changes().get(0);
    return change.kind() == Change.Kind.PUT
        && change.space() == Spaces.ITEMS
        && change.expectation() == Expectation.any()
        && !change.wantOld();
  }

  /** Finds an outcome on a thread of its own. */
  private void later(
      CompletableFuture<CommitOutcome> outcome, Function<Commits, CommitOutcome> work) {
    threads.execute(
        () -> {
          try {
            outcome.complete(work.apply(new Commits(database.get())));
          } catch (TransientException e) {
            outcome.complete(new CommitOutcome.Transient(e.getMessage()));
          } catch (StorageException e) {
            outcome.completeExceptionally(e);
          } catch (RuntimeException | Error e) {
            outcome.completeExceptionally(
                new InternalException("a batch failed: " + e.getMessage(), e));
          }
        });
  }

  /**
   * Writes several puts to one table at once. Those that were cancelled for the sake of one that
   * had less time go again, together: each by itself would take a connection. Nobody new joins
   * them, so a put is cut short by those alone that it began with, once by each at most.
   */
  private void write(List<Put> group) {
    List<Put> left = group;
    while (!left.isEmpty()) {
      left = writeOnce(left);
    }
  }

  /**
   * Writes them until the first has no more time.
   *
   * @return those that have, and were surely not written
   */
  private List<Put> writeOnce(List<Put> group) {
    Deadline earliest = Groups.earliest(group);
    Written<Set<WriteId>> written;
    try {
      PutStatement statement =
          new PutStatement(group.get(0).lane(), group.stream().map(Put::row).toList());
      written = database.get().submitOne(statement::run, earliest);
    } catch (StorageException | UndefinedRelationException e) {
      // Which put it is about, each finds out.
      written = new Written.Done<>(Set.of());
    }
    List<Put> cut = new ArrayList<>();
    for (Put put : group) {
      if (written instanceof Written.Done<Set<WriteId>> done
          && done.result().contains(put.batch.writeId())) {
        put.outcome.complete(CommitOutcome.Applied.WITHOUT_OLD);
      } else if (written instanceof Written.Unknown<Set<WriteId>> unknown) {
        later(
            put.outcome,
            commits -> commits.settled(put.batch, unknown, CommitOutcome.Applied.WITHOUT_OLD));
      } else if (written instanceof Written.NotApplied<Set<WriteId>> not) {
        if (earliest.hasPassed() && !put.deadline.hasPassed()) {
          cut.add(put);
        } else {
          put.outcome.complete(new CommitOutcome.Transient(not.reason()));
        }
      } else {
        // Left out.
        later(put.outcome, commits -> commits.commit(put.batch, put.deadline));
      }
    }
    return cut;
  }
}
