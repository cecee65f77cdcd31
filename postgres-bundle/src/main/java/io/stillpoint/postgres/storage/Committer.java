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
import io.stillpoint.postgres.catalog.Relation;
import io.stillpoint.postgres.catalog.StoredKey;
import io.stillpoint.postgres.database.Database;
import io.stillpoint.postgres.database.UndefinedRelationException;
import io.stillpoint.postgres.database.WriteOutcome;
import io.stillpoint.support.concurrent.RequestBatcher;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Commits batches asynchronously.
 *
 * <p>Concurrent unconditional puts to a table are grouped into one {@link PutStatement} and share
 * its commit. Every other batch runs on its own thread. The statement skips a put if its key is
 * locked or the table's revision has changed. A skipped put is committed individually, so one
 * locked key does not delay the group.
 */
final class Committer {
  /** Statements per table: one can execute while the other waits for its WAL flush. */
  static final int MAX_IN_FLIGHT = 2;

  private final Supplier<Database> database;
  private final Executor executor;
  private final RequestBatcher<Put> puts;

  /**
   * Creates a committer.
   *
   * @param database supplies the open database, or throws {@code TransientException}
   * @param executor runs each task without queuing it
   */
  Committer(Supplier<Database> database, Executor executor) {
    this.database = database;
    this.executor = executor;
    puts = new RequestBatcher<>(MAX_IN_FLIGHT, executor, this::write);
  }

  private record Put(
      Batch batch,
      RowStatements.Row row,
      Deadline deadline,
      CompletableFuture<CommitOutcome> outcome)
      implements RequestBatcher.Request {
    @Override
    public TableRevision groupKey() {
      return batch.tables().get(0);
    }

    /** Returns the key, because one statement cannot write the same row twice. */
    @Override
    public Object conflictKey() {
      return row.key();
    }

    @Override
    public long bytes() {
      return row.value().length();
    }

    @Override
    public void expire() {
      outcome.complete(new CommitOutcome.Transient("the deadline expired before the put started"));
    }

    @Override
    public void fail(Throwable cause) {
      outcome.completeExceptionally(cause);
    }
  }

  /** Implements {@link io.stillpoint.api.storage.StorageEngine#commit} without blocking. */
  CompletionStage<CommitOutcome> commit(Batch batch, Deadline deadline) {
    CompletableFuture<CommitOutcome> outcome = new CompletableFuture<>();
    if (isUnconditionalPut(batch)) {
      Change change = batch.changes().get(0);
      StoredKey key = Relation.of(change.table(), change.space()).key(change.key());
      RowStatements.Row row = new RowStatements.Row(key, batch.writeId(), change.value());
      puts.submit(new Put(batch, row, deadline, outcome));
    } else {
      completeAsync(outcome, writer -> writer.commit(batch, deadline));
    }
    return outcome;
  }

  private static boolean isUnconditionalPut(Batch batch) {
    if (batch.changes().size() != 1 || batch.tables().size() != 1) {
      return false;
    }
    Change change = batch.changes().get(0);
    return change.kind() == Change.Kind.PUT
        && change.space() == Spaces.ITEMS
        && change.expectation() == Expectation.any()
        && !change.wantOld();
  }

  /** Runs the work on the executor and completes the outcome with its result. */
  private void completeAsync(
      CompletableFuture<CommitOutcome> outcome, Function<BatchWriter, CommitOutcome> work) {
    executor.execute(
        () -> {
          try {
            outcome.complete(work.apply(new BatchWriter(database.get())));
          } catch (TransientException e) {
            outcome.complete(new CommitOutcome.Transient(e.getMessage()));
          } catch (StorageException e) {
            outcome.completeExceptionally(e);
          } catch (RuntimeException | Error e) {
            outcome.completeExceptionally(
                new InternalException("cannot commit the batch: " + e.getMessage(), e));
          }
        });
  }

  /**
   * Writes a group of puts to one table. If the earliest deadline cancels the statement, the other
   * puts are retried together, because individual retries would each need a connection. No new puts
   * join the group, so the number of retries is bounded by its size.
   */
  private void write(List<Put> group) {
    List<Put> remaining = group;
    while (!remaining.isEmpty()) {
      remaining = writeOnce(remaining);
    }
  }

  /**
   * Makes one attempt, limited by the earliest deadline in the group.
   *
   * @return the puts that were definitely not written and still have time
   */
  private List<Put> writeOnce(List<Put> group) {
    Deadline earliest = RequestBatcher.earliestDeadline(group);
    WriteOutcome<Set<WriteId>> written;
    try {
      PutStatement statement =
          new PutStatement(group.get(0).groupKey(), group.stream().map(Put::row).toList());
      written = database.get().submitOne(statement::run, earliest);
    } catch (StorageException | UndefinedRelationException e) {
      // Treat all puts as skipped, so that each gets its own error.
      written = new WriteOutcome.Completed<>(Set.of());
    }
    List<Put> toRetry = new ArrayList<>();
    for (Put put : group) {
      if (written instanceof WriteOutcome.Completed<Set<WriteId>> done
          && done.result().contains(put.batch.writeId())) {
        put.outcome.complete(CommitOutcome.Applied.WITHOUT_OLD);
      } else if (written instanceof WriteOutcome.Unknown<Set<WriteId>> unknown) {
        completeAsync(
            put.outcome,
            writer -> writer.resolve(put.batch, unknown, CommitOutcome.Applied.WITHOUT_OLD));
      } else if (written instanceof WriteOutcome.NotApplied<Set<WriteId>> notApplied) {
        if (earliest.hasPassed() && !put.deadline.hasPassed()) {
          toRetry.add(put);
        } else {
          put.outcome.complete(new CommitOutcome.Transient(notApplied.reason()));
        }
      } else {
        // The statement skipped this put.
        completeAsync(put.outcome, writer -> writer.commit(put.batch, put.deadline));
      }
    }
    return toRetry;
  }
}
