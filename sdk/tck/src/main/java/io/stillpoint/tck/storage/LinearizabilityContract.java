package io.stillpoint.tck.storage;

import static io.stillpoint.tck.harness.ContractAssertions.require;

import io.stillpoint.api.error.TransientException;
import io.stillpoint.api.storage.Batch;
import io.stillpoint.api.storage.Change;
import io.stillpoint.api.storage.CommitOutcome;
import io.stillpoint.api.storage.Entry;
import io.stillpoint.api.storage.EntryKey;
import io.stillpoint.api.storage.Expectation;
import io.stillpoint.api.storage.ReadKey;
import io.stillpoint.api.storage.Spaces;
import io.stillpoint.api.storage.TableId;
import io.stillpoint.api.storage.TableRevision;
import io.stillpoint.api.storage.WriteId;
import io.stillpoint.support.concurrent.Failures;
import io.stillpoint.support.concurrent.Stages;
import io.stillpoint.tck.harness.Commits;
import io.stillpoint.tck.harness.ContractTest;
import io.stillpoint.tck.harness.Contracts;
import io.stillpoint.tck.harness.Model;
import io.stillpoint.tck.history.Condition;
import io.stillpoint.tck.history.History;
import io.stillpoint.tck.history.Image;
import io.stillpoint.tck.history.Key;
import io.stillpoint.tck.history.Mutation;
import io.stillpoint.tck.history.Operation;
import io.stillpoint.tck.history.Outcome;
import io.stillpoint.tck.history.Values;
import io.stillpoint.tck.history.check.Finding;
import io.stillpoint.tck.history.check.HistoryChecker;
import io.stillpoint.tck.history.check.Report;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Passes histories of concurrent batches and reads to the {@link HistoryChecker}. An entry's write
 * ID stands for the item, and a batch for a transaction.
 */
@Tag("DDB-11")
@Tag(Contracts.FULL)
public abstract class LinearizabilityContract extends ContractTest {
  private static final int CLIENTS = 5;
  private static final int CALLS = 25;

  /** Three of five changes are puts. */
  private static final List<Change.Kind> WEIGHTED_KINDS =
      List.of(
          Change.Kind.PUT, Change.Kind.PUT, Change.Kind.PUT, Change.Kind.DELETE, Change.Kind.CHECK);

  private List<TableRevision> tables = List.of();
  private volatile boolean anyApplied;

  @Test
  void producesLinearizableHistories() throws Exception {
    long seed = seed();
    tables = List.of(createTable("One").at(), createTable("Two").at());
    repeat(
        60,
        round -> {
          History history = new History("tck");
          race(
              "clients",
              CLIENTS,
              client ->
                  () -> runClient(history, round, new Random(Objects.hash(seed, round, client))));
          Report report = new HistoryChecker().check(history.entries());
          require(
              "DDB-11/linearizable",
              "one order of the calls, consistent with real time, explains every answer",
              report.findings().stream()
                  .allMatch(finding -> finding.kind() == Finding.Kind.UNDECIDED),
              () -> report + " (seed " + seed + ")");
          work()
              .count(
                  "histories that the checker could decide",
                  report.accepted() && report.weaklyChecked().isEmpty());
        });
    // A history in which every call was turned away is linearizable too.
    require("DDB-4/applied", "some write of a race is applied", anyApplied, () -> "none");
  }

  private Void runClient(History history, int round, Random random) {
    List<ReadKey> all = new ArrayList<>(keysOfRound(round));
    Map<ReadKey, Entry> seen = new HashMap<>();
    for (int call = 0; call < CALLS; call++) {
      Collections.shuffle(all, random);
      if (random.nextBoolean()) {
        read(history, List.copyOf(all.subList(0, 1 + random.nextInt(4))), seen);
      } else {
        commit(
            history,
            all.subList(0, 1 + random.nextInt(3)).stream()
                .map(at -> change(at, seen.get(at), random))
                .toList());
      }
    }
    return null;
  }

  /**
   * Returns the keys that all clients share: two in one partition, one in another and one in the
   * second table. Each round has new keys, because the checker assumes that they start absent.
   */
  private List<ReadKey> keysOfRound(int round) {
    TableId first = tables.get(0).table();
    TableId second = tables.get(1).table();
    return List.of(
        new ReadKey(first, Spaces.ITEMS, key(round + "-0", "0")),
        new ReadKey(first, Spaces.ITEMS, key(round + "-0", "1")),
        new ReadKey(first, Spaces.ITEMS, key(round + "-1", "2")),
        new ReadKey(second, Spaces.ITEMS, key(round + "-1", "3")));
  }

  private void read(History history, List<ReadKey> keys, Map<ReadKey, Entry> seen) {
    History.Call call =
        history.invoke(
            Operation.Read.snapshot(keys.stream().map(at -> name(at.table(), at.key())).toList()));
    try {
      List<Entry> entries = Stages.await(storage().read(tables, keys, true, Model.deadline()));
      call.complete(new Outcome.Ok(entries.stream().map(LinearizabilityContract::image).toList()));
      IntStream.range(0, keys.size()).forEach(i -> seen.put(keys.get(i), entries.get(i)));
    } catch (TransientException e) {
      call.complete(new Outcome.NotApplied(Failures.message(e)));
    }
  }

  /** Returns a random change, which may expect the entry that this client last read. */
  private static Change change(ReadKey at, @Nullable Entry seen, Random random) {
    Change.Kind kind = WEIGHTED_KINDS.get(random.nextInt(WEIGHTED_KINDS.size()));
    Expectation expectation =
        kind == Change.Kind.CHECK || random.nextBoolean()
            ? Expectation.unchanged(seen)
            : Expectation.any();
    return new Change(
        at.table(),
        at.space(),
        at.key(),
        expectation,
        kind,
        kind == Change.Kind.PUT ? text("x") : null,
        /* wantOld= */ kind != Change.Kind.CHECK);
  }

  private void commit(History history, List<Change> changes) {
    Batch batch = new Batch(WriteId.fresh(), tables, changes);
    List<Operation.Write> writes =
        changes.stream().map(change -> write(change, batch.writeId())).toList();
    // In a history, only a single write can return the old item; a transaction returns nothing.
    boolean single = changes.size() == 1 && changes.get(0).wantOld();
    History.Call call =
        history.invoke(
            single
                ? writes.get(0).returning(Operation.Returns.ALL_OLD)
                : new Operation.Transaction(writes));
    CommitOutcome outcome = Commits.commit(storage(), batch, Model.deadline());
    if (outcome instanceof CommitOutcome.Applied applied) {
      anyApplied = true;
      call.complete(single ? Outcome.ok(image(applied.old().get(0))) : Outcome.DONE);
    } else if (outcome instanceof CommitOutcome.Mismatch mismatch) {
      call.complete(
          new Outcome.ConditionFailed(
              IntStream.range(0, changes.size())
                  .mapToObj(mismatch.failed()::get)
                  .map(failed ->
                      new Outcome.Part(
                          failed != null, failed == null ? null : image(failed.entry())))
                  .toList()));
    } else {
      call.complete(
          outcome instanceof CommitOutcome.Unknown
              ? new Outcome.Unknown("" + outcome)
              : new Outcome.NotApplied("" + outcome));
    }
  }

  private static Operation.Write write(Change change, WriteId id) {
    Mutation mutation =
        switch (change.kind()) {
          case PUT -> new Mutation.Put(image(id));
          case DELETE -> new Mutation.Delete();
          case CHECK -> new Mutation.Check();
        };
    Condition condition =
        change.expectation().equals(Expectation.any()) ? Condition.ALWAYS : Condition.ABSENT;
    if (change.expectation() instanceof Expectation.WrittenBy written) {
      condition = Condition.equal("v", Values.s(version(written.writeId())));
    }
    return new Operation.Write(
        name(change.table(), change.key()), mutation, condition, Operation.Returns.NONE);
  }

  private static Key name(TableId table, EntryKey key) {
    return new Key(table.toString().substring(0, 8), key.partition().utf8(), key.sort().utf8());
  }

  private static Image image(@Nullable Entry entry) {
    return entry == null ? Image.ABSENT : image(entry.writeId());
  }

  private static Image image(WriteId id) {
    return Image.v(version(id));
  }

  private static String version(WriteId id) {
    return Long.toHexString(id.low());
  }
}
