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
import io.stillpoint.support.concurrent.Failures;
import io.stillpoint.support.concurrent.RequestBatcher;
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
    batcher =
        new RequestBatcher<>(GroupedRequest.GROUPS_IN_FLIGHT, database.calls(), this::execute);
  }

  /** Starts a commit. Does not block. */
  CompletionStage<CommitOutcome> submit(Batch batch, Deadline deadline) {
    Call<CommitOutcome> call = database.calls().register(deadline);
    long bytes = batch.bytes() + batch.changes().size() * CHANGE_OVERHEAD_BYTES;
    String shard = tables.commonShard(batch);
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
    List<Change> changes = changes(group);
    ContendedEntries.Claim claim = contended.claimFor(group.get(0).batch().tables(), changes);
    try {
      Map<Call<CommitOutcome>, CommitOutcome> outcomes =
          keyQueues.runInOrder(
              changes,
              deadline,
              () ->
                  database.transact(
                      deadline, transaction -> apply(transaction, group, claim, deadline)));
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
      Transaction transaction,
      List<Commit> group,
      ContendedEntries.Claim claim,
      Deadline deadline) {
    List<Commit> live = group.stream().filter(commit -> transaction.enlist(commit.call())).toList();
    if (live.isEmpty()) {
      return Map.of();
    }
    claim.make(transaction, deadline);
    WriteSets writeSets =
        new WriteSets(transaction, tables, live.get(0).batch().tables(), changes(live), deadline);
    Map<Call<CommitOutcome>, CommitOutcome> outcomes = new LinkedHashMap<>();
    for (Commit commit : live) {
      try {
        outcomes.put(commit.call(), writeSets.evaluate(commit.batch()));
      } catch (InternalException e) {
        // The transaction restarts without this batch.
        commit.fail(e);
      }
    }
    writeSets.write();
    return outcomes;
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
