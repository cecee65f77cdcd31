package io.stillpoint.mongodb.storage;

import io.stillpoint.api.error.InternalException;
import io.stillpoint.api.error.OutcomeUnknownException;
import io.stillpoint.api.error.TransientException;
import io.stillpoint.api.storage.Batch;
import io.stillpoint.api.storage.Change;
import io.stillpoint.api.storage.CommitOutcome;
import io.stillpoint.api.storage.Deadline;
import io.stillpoint.api.storage.Gauge;
import io.stillpoint.api.storage.TableRevision;
import io.stillpoint.mongodb.catalog.FencedTables;
import io.stillpoint.mongodb.catalog.StaleTableException;
import io.stillpoint.mongodb.database.Call;
import io.stillpoint.mongodb.database.Database;
import io.stillpoint.mongodb.database.Transaction;
import io.stillpoint.mongodb.entry.EntryDocuments;
import io.stillpoint.support.concurrent.Failures;
import io.stillpoint.support.concurrent.LargeReads;
import io.stillpoint.support.concurrent.LargeReads.TurnNeededException;
import io.stillpoint.support.concurrent.RequestBatcher;
import io.stillpoint.support.concurrent.Wait;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.LongAdder;

/**
 * Commits concurrent batches for the same tables in one transaction, so that they share its round
 * trips and its journal sync. A batch that stays on one shard joins only others of that shard,
 * which avoids a two-phase commit. Batches are evaluated in arrival order. No outcome is reported
 * before the transaction is durable. A batch whose outcome proves to include {@linkplain LargeReads
 * large values} is left out, and commits alone afterward. Thread-safe.
 */
final class GroupCommitter {
  /** A batch of this size fills a group alone, so MongoDB cannot reject others along with it. */
  private static final long LARGE_BATCH_BYTES = 1 << 20;

  /** The cost of a change apart from its key and value, which limits the changes in a group. */
  private static final long CHANGE_OVERHEAD_BYTES = 256;

  /** One for each round trip of a transaction, so that a group can start on every trip. */
  private static final int TRANSACTIONS_IN_FLIGHT = 4;

  /** A two-phase commit costs each shard as much as dozens of writes, so its groups are larger. */
  private static final RequestBatcher.Policy CROSS_SHARD_POLICY =
      new RequestBatcher.Policy(512, 256, Duration.ofSeconds(1));

  /** After a smaller cross-shard group, too few writers are active to be worth waiting for. */
  private static final int BUSY_GROUP_SIZE = 8;

  private static final long MAX_FILL_NANOS = Duration.ofMillis(200).toNanos();

  private record Scope(Set<TableRevision> tables, boolean large, String shard) {}

  private record Commit(Scope groupKey, Batch batch, long bytes, Call<CommitOutcome> call)
      implements GroupedRequest {}

  private final Database database;
  private final FencedTables tables;
  private final RequestBatcher<Commit> batcher;
  private final RequestBatcher<Commit> crossShardBatcher;
  private final KeyQueues keyQueues;
  private final ContendedEntries contended;
  private final LongAdder transactions = new LongAdder();
  private final LongAdder batches = new LongAdder();
  private final LongAdder singleShardBatches = new LongAdder();

  GroupCommitter(
      Database database, FencedTables tables, KeyQueues keyQueues, ContendedEntries contended) {
    this.database = database;
    this.tables = tables;
    this.keyQueues = keyQueues;
    this.contended = contended;
    batcher = new RequestBatcher<>(TRANSACTIONS_IN_FLIGHT, database.calls(), this::execute);
    crossShardBatcher =
        new RequestBatcher<>(
            GroupedRequest.GROUPS_IN_FLIGHT,
            CROSS_SHARD_POLICY,
            database.calls(),
            this::executeAndLetNextGroupFill);
  }

  /** Starts a commit. Does not block. */
  CompletionStage<CommitOutcome> submit(Batch batch, Deadline deadline) {
    Call<CommitOutcome> call = database.calls().register(deadline);
    long bytes = batch.bytes() + batch.changes().size() * CHANGE_OVERHEAD_BYTES;
    String shard = tables.commonShard(batch);
    Scope scope = new Scope(Set.copyOf(batch.tables()), bytes >= LARGE_BATCH_BYTES, shard);
    (spansShards(scope) ? crossShardBatcher : batcher)
        .submit(new Commit(scope, batch, bytes, call));
    return call.stage().exceptionally(GroupCommitter::toOutcome);
  }

  private boolean spansShards(Scope scope) {
    return database.shards() > 1 && scope.shard().isEmpty();
  }

  private static CommitOutcome toOutcome(Throwable failure) {
    if (failure instanceof TransientException) {
      return new CommitOutcome.Transient(Failures.message(failure));
    }
    if (failure instanceof OutcomeUnknownException) {
      return new CommitOutcome.Unknown(Failures.message(failure));
    }
    throw new CompletionException(failure);
  }

  /**
   * Executes a group, and then holds its place briefly. The clients that it has answered can thus
   * join the next group, instead of alternating with those that were already waiting.
   */
  private void executeAndLetNextGroupFill(List<Commit> group) {
    long start = System.nanoTime();
    execute(group);
    if (group.size() >= BUSY_GROUP_SIZE) {
      Wait.pause(Duration.ofNanos(Math.min(MAX_FILL_NANOS, (System.nanoTime() - start) / 2)));
    }
  }

  private void execute(List<Commit> group) {
    int changes = group.stream().mapToInt(commit -> commit.batch().changes().size()).sum();
    execute(group, LargeReads.valueLimit((long) group.size() * LargeReads.BYTES_PER_CALL, changes));
  }

  private void executeLarge(Commit commit) {
    try (LargeReads.Turn turn = database.largeReads().newTurn(commit.deadline())) {
      turn.take();
      execute(List.of(commit), EntryDocuments.ANY_SIZE);
    } catch (RuntimeException | Error e) {
      commit.fail(e);
    }
  }

  private void execute(List<Commit> group, int maxValueBytes) {
    Deadline deadline = RequestBatcher.latestDeadline(group);
    List<Change> changes = changes(group);
    ContendedEntries.Tracker tracker = contended.track(group.get(0).batch().tables(), changes);
    try {
      Map<Call<CommitOutcome>, CommitOutcome> outcomes =
          keyQueues.runInOrder(
              changes,
              deadline,
              () ->
                  database.transact(
                      deadline,
                      transaction -> apply(transaction, group, tracker, maxValueBytes, deadline)));
      if (!outcomes.isEmpty()) {
        transactions.increment();
        batches.add(outcomes.size());
        singleShardBatches.add(group.get(0).groupKey().shard().isEmpty() ? 0 : outcomes.size());
      }
      outcomes.forEach(Call::complete);
      for (Commit commit : group) {
        if (!outcomes.containsKey(commit.call()) && !commit.call().hasFailed()) {
          database.calls().execute(() -> executeLarge(commit));
        }
      }
    } catch (StaleTableException e) {
      group.forEach(commit -> commit.call().complete(e.outcome()));
    }
  }

  private Map<Call<CommitOutcome>, CommitOutcome> apply(
      Transaction transaction,
      List<Commit> group,
      ContendedEntries.Tracker tracker,
      int maxValueBytes,
      Deadline deadline) {
    List<Commit> live = group.stream().filter(commit -> transaction.enlist(commit.call())).toList();
    if (live.isEmpty()) {
      return Map.of();
    }
    tracker.writeContended(transaction, deadline);
    if (spansShards(live.get(0).groupKey()) && live.size() >= BUSY_GROUP_SIZE) {
      chooseCoordinator(transaction, live.get(0).batch(), deadline);
    }
    WriteSets writeSets =
        new WriteSets(
            transaction,
            tables,
            live.get(0).batch().tables(),
            changes(live),
            maxValueBytes,
            deadline);
    Map<Call<CommitOutcome>, CommitOutcome> outcomes = new LinkedHashMap<>();
    for (Commit commit : live) {
      try {
        outcomes.put(commit.call(), writeSets.evaluate(commit.batch()));
      } catch (TurnNeededException e) {
        transaction.delist(commit.call());
      } catch (InternalException e) {
        // The transaction restarts without this batch.
        commit.fail(e);
      }
    }
    writeSets.write();
    return outcomes;
  }

  /**
   * Begins a transaction with the fence on the shard of an arbitrary entry. The first shard to take
   * part coordinates the commit, and after a command to all shards that is always the same one.
   */
  private void chooseCoordinator(Transaction transaction, Batch batch, Deadline deadline) {
    Change first = batch.changes().get(0);
    tables.update(
        transaction,
        tables.resolve(batch.tables().get(0), deadline),
        EntryDocuments.id(first.space(), first.key()),
        List.of());
  }

  private static List<Change> changes(List<Commit> group) {
    return group.stream().flatMap(commit -> commit.batch().changes().stream()).toList();
  }

  List<Gauge> gauges() {
    List<Gauge> gauges = new ArrayList<>();
    gauges.add(new Gauge("write_transactions", transactions.sum(), "Write transactions"));
    gauges.add(new Gauge("write_batches", batches.sum(), "Batches in write transactions"));
    if (database.isSharded()) {
      gauges.add(
          new Gauge("single_shard_batches", singleShardBatches.sum(), "Batches for one shard"));
      gauges.add(new Gauge("shards", database.shards(), "Shards"));
    }
    return gauges;
  }
}
