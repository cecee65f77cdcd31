package io.stillpoint.mongodb.storage;

import io.stillpoint.api.error.InternalException;
import io.stillpoint.api.error.OutcomeUnknownException;
import io.stillpoint.api.error.TransientException;
import io.stillpoint.api.storage.Batch;
import io.stillpoint.api.storage.Change;
import io.stillpoint.api.storage.CommitOutcome;
import io.stillpoint.api.storage.Deadline;
import io.stillpoint.api.storage.Gauge;
import io.stillpoint.api.storage.ReadKey;
import io.stillpoint.api.storage.TableId;
import io.stillpoint.api.storage.TableRevision;
import io.stillpoint.mongodb.catalog.FencedTables;
import io.stillpoint.mongodb.catalog.StaleTableException;
import io.stillpoint.mongodb.database.Call;
import io.stillpoint.mongodb.database.Database;
import io.stillpoint.mongodb.database.Transaction;
import io.stillpoint.support.concurrent.Failures;
import io.stillpoint.support.concurrent.Lookups;
import io.stillpoint.support.concurrent.RequestBatcher;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.LongAdder;
import java.util.stream.Stream;

/**
 * Commits concurrent batches for the same tables in one transaction, so that they share its round
 * trips and its journal sync. A batch that stays on one shard joins only others of that shard,
 * which avoids a two-phase commit. Batches are evaluated in arrival order. No outcome is reported
 * before the transaction is durable. Thread-safe.
 */
final class GroupCommitter {
  /** A batch of this size fills a group alone, so MongoDB cannot reject others along with it. */
  private static final long LARGE_BATCH_BYTES = 1 << 20;

  /** The cost of a change apart from its key and value, which limits the changes in a group. */
  private static final long CHANGE_OVERHEAD_BYTES = 256;

  private record Scope(Set<TableRevision> tables, boolean large, String shard) {}

  private record Commit(Scope groupKey, Batch batch, long bytes, Call<CommitOutcome> call)
      implements GroupedRequest {}

  private final Database database;
  private final FencedTables tables;
  private final RequestBatcher<Commit> batcher;
  private final KeyQueues keyQueues = new KeyQueues();
  private final LongAdder transactions = new LongAdder();
  private final LongAdder batches = new LongAdder();
  private final LongAdder singleShardBatches = new LongAdder();

  GroupCommitter(Database database, FencedTables tables) {
    this.database = database;
    this.tables = tables;
    batcher =
        new RequestBatcher<>(GroupedRequest.GROUPS_IN_FLIGHT, database.calls(), this::execute);
  }

  /** Starts a commit. Does not block. */
  CompletionStage<CommitOutcome> submit(Batch batch, Deadline deadline) {
    Call<CommitOutcome> call = database.calls().register(deadline);
    long bytes = batch.bytes() + batch.changes().size() * CHANGE_OVERHEAD_BYTES;
    String shard =
        tables.commonShard(
            batch.changes().stream()
                .map(change -> new ReadKey(change.table(), change.space(), change.key())));
    Scope scope = new Scope(Set.copyOf(batch.tables()), bytes >= LARGE_BATCH_BYTES, shard);
    batcher.submit(new Commit(scope, batch, bytes, call));
    return call.stage().exceptionally(GroupCommitter::toOutcome);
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

  private void execute(List<Commit> group) {
    Deadline deadline = GroupedRequest.latestDeadline(group);
    try {
      Map<Call<CommitOutcome>, CommitOutcome> outcomes =
          keyQueues.runInOrder(
              changes(group).toList(),
              deadline,
              () ->
                  database.transact(deadline, transaction -> apply(transaction, group, deadline)));
      if (!outcomes.isEmpty()) {
        transactions.increment();
        batches.add(outcomes.size());
        singleShardBatches.add(group.get(0).groupKey().shard().isEmpty() ? 0 : outcomes.size());
      }
      outcomes.forEach(Call::complete);
    } catch (StaleTableException e) {
      group.forEach(commit -> commit.call().complete(e.outcome()));
    }
  }

  private Map<Call<CommitOutcome>, CommitOutcome> apply(
      Transaction transaction, List<Commit> group, Deadline deadline) {
    List<Commit> live = group.stream().filter(commit -> transaction.enlist(commit.call())).toList();
    if (live.isEmpty()) {
      return Map.of();
    }
    Map<TableId, WriteSet> writeSets = read(transaction, live, deadline);
    Map<Call<CommitOutcome>, CommitOutcome> outcomes = new LinkedHashMap<>();
    for (Commit commit : live) {
      try {
        outcomes.put(commit.call(), evaluate(commit.batch(), writeSets));
      } catch (InternalException e) {
        // The transaction restarts without this batch.
        commit.fail(e);
      }
    }
    writeSets.values().forEach(writeSet -> writeSet.write(transaction, tables));
    return outcomes;
  }

  private Map<TableId, WriteSet> read(
      Transaction transaction, List<Commit> group, Deadline deadline) {
    Map<TableId, WriteSet> writeSets = new HashMap<>();
    for (TableRevision table : group.get(0).batch().tables()) {
      List<Change> changes =
          changes(group).filter(change -> change.table().equals(table.table())).toList();
      writeSets.put(
          table.table(), new WriteSet(transaction, tables.resolve(table, deadline), changes));
    }
    return writeSets;
  }

  private static Stream<Change> changes(List<Commit> group) {
    return group.stream().flatMap(commit -> commit.batch().changes().stream());
  }

  private static CommitOutcome evaluate(Batch batch, Map<TableId, WriteSet> writeSets) {
    CommitOutcome outcome =
        batch.evaluate(change -> Lookups.require(writeSets, change.table()).current(change));
    if (outcome instanceof CommitOutcome.Applied) {
      batch
          .changes()
          .forEach(
              change -> Lookups.require(writeSets, change.table()).apply(change, batch.writeId()));
    }
    return outcome;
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
