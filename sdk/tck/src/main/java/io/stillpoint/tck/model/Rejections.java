package io.stillpoint.tck.model;

import static io.stillpoint.tck.harness.ContractAssertions.requireThrows;

import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.api.error.StaleRevisionException;
import io.stillpoint.api.storage.Batch;
import io.stillpoint.api.storage.Change;
import io.stillpoint.api.storage.CommitOutcome;
import io.stillpoint.api.storage.Entry;
import io.stillpoint.api.storage.EntryKey;
import io.stillpoint.api.storage.Expectation;
import io.stillpoint.api.storage.LoadedItem;
import io.stillpoint.api.storage.RangeRequest;
import io.stillpoint.api.storage.ReadKey;
import io.stillpoint.api.storage.Spaces;
import io.stillpoint.api.storage.StorageEngine;
import io.stillpoint.api.storage.TableRevision;
import io.stillpoint.api.storage.WriteId;
import io.stillpoint.support.concurrent.Stages;
import io.stillpoint.tck.harness.Commits;
import io.stillpoint.tck.harness.Model;
import io.stillpoint.tck.model.Scenario.Write;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import java.util.stream.IntStream;

/**
 * Makes calls that the backend must reject, for a wrong revision or a failed expectation. Later
 * reads show if one of these calls has an effect.
 */
final class Rejections {
  private final Model model;
  private final Supplier<StorageEngine> storage;
  private final Choices choices;
  private final Trail trail;

  Rejections(Model model, Supplier<StorageEngine> storage, Choices choices, Trail trail) {
    this.model = model;
    this.storage = storage;
    this.choices = choices;
    this.trail = trail;
  }

  /** Commits the changes with a wrong expectation on the last that may have one. */
  void mismatchAtEnd(List<Change> changes) {
    mismatch(changes, List.of(Collections.max(conditionalPositions(changes))));
  }

  /**
   * Commits the changes with a wrong expectation on all, on the first, or on a check among them.
   */
  void mismatchAnywhere(List<Change> changes) {
    List<Integer> all = conditionalPositions(changes);
    switch (choices.below(4)) {
      case 0 -> mismatch(changes, all);
      case 1 -> mismatch(changes, all.subList(0, 1));
      default -> {
        int position = choices.pick(all);
        Change replaced = changes.get(position);
        List<Change> withCheck = new ArrayList<>(changes);
        withCheck.set(
            position,
            Change.check(replaced.table(), replaced.space(), replaced.key(), Expectation.absent()));
        mismatch(withCheck, List.of(position));
      }
    }
  }

  private static List<Integer> conditionalPositions(List<Change> changes) {
    return IntStream.range(0, changes.size())
        .filter(i -> !Spaces.isDerived(changes.get(i).space()))
        .boxed()
        .toList();
  }

  private void mismatch(List<Change> changes, List<Integer> positions) {
    List<Change> failing = new ArrayList<>(changes);
    positions.forEach(i -> failing.set(i, withWrongExpectation(changes.get(i))));
    Change first = failing.get(positions.get(0));
    trail.add(
        () -> positions.size() + " of " + changes.size() + " changes must fail, from " + first);
    model.commit(failing);
  }

  private Change withWrongExpectation(Change change) {
    Entry entry = model.entry(Writes.address(change));
    Expectation wrong = Expectation.writtenBy(WriteId.fresh());
    if (entry != null) {
      WriteId id = entry.writeId();
      wrong =
          choices.pick(
              List.of(
                  Expectation.absent(),
                  Expectation.writtenBy(new WriteId(id.high() ^ 1, id.low())),
                  Expectation.writtenBy(new WriteId(id.high(), id.low() ^ 1))));
    }
    return new Change(
        change.table(),
        change.space(),
        change.key(),
        wrong,
        change.kind(),
        change.value(),
        change.wantOld());
  }

  /** Writes, checks and reads the entries, with a wrong revision for one of their tables. */
  void staleWrite(Write write, List<Change> changes) {
    List<TableRevision> planned = new ArrayList<>(model.batch(changes).tables());
    int position = choices.below(planned.size());
    TableRevision current = planned.get(position);
    TableRevision wrong =
        new TableRevision(current.table(), current.revision() + choices.pick(List.of(-1, -1, 1)));
    planned.set(position, wrong);
    if (write == Write.LOAD) {
      List<Entry> items = Writes.items(changes);
      List<LoadedItem> loaded = items.stream().map(item -> new LoadedItem(item, Map.of())).toList();
      requireStale(
          "load", wrong, () -> storage.get().load(wrong, Spaces.ITEMS, items, Model.deadline()));
      requireStale(
          "loadItems", wrong, () -> storage.get().loadItems(wrong, loaded, Model.deadline()));
    } else {
      requireStale("commit", wrong, () -> commit(planned, changes));
    }
    List<ReadKey> keys = changes.stream().map(Writes::address).toList();
    List<Change> checks =
        keys.stream()
            .filter(at -> !Spaces.isDerived(at.space()))
            .map(at ->
                Change.check(
                    at.table(), at.space(), at.key(), Expectation.unchanged(model.entry(at))))
            .toList();
    requireStale("a commit of checks", wrong, () -> commit(planned, checks));
    requireStale(
        "read",
        wrong,
        () -> Stages.await(storage.get().read(planned, keys, true, Model.deadline())));
    requireStale(
        "readEach",
        wrong,
        () -> Stages.await(storage.get().readEach(planned, keys, true, Model.deadline())));
  }

  /**
   * Asks the instance that served a page for the next, at a revision that has since been raised.
   */
  void stalePage(StorageEngine reader, RangeRequest request) {
    TableRevision old = request.table();
    requireStale("range", old, () -> Stages.await(reader.range(request, Model.deadline())));
  }

  /** Makes the other calls with a revision that was valid until a moment ago. */
  void formerRevision(TableRevision old, EntryKey key) {
    List<ReadKey> keys = List.of(new ReadKey(old.table(), Spaces.ITEMS, key));
    Change put =
        Change.put(
            old.table(), Spaces.ITEMS, key, Expectation.any(), Model.value(key, Bytes.EMPTY));
    requireStale("commit", old, () -> commit(List.of(old), List.of(put)));
    requireStale(
        "read",
        old,
        () -> Stages.await(storage.get().read(List.of(old), keys, true, Model.deadline())));
    requireStale(
        "load",
        old,
        () -> storage.get().load(old, Spaces.ITEMS, Writes.items(List.of(put)), Model.deadline()));
    requireStale("measure", old, () -> storage.get().measure(old, Spaces.ITEMS, Model.deadline()));
    requireStale(
        "alter",
        old,
        () ->
            storage
                .get()
                .alter(
                    old.table(),
                    old.revision(),
                    Bytes.utf8("late"),
                    Spaces.FIXED,
                    Model.deadline()));
    requireStale(
        "delete", old, () -> storage.get().delete(old, Model.deadline()).ifPresent(deleting -> {}));
  }

  private void commit(List<TableRevision> planned, List<Change> changes) {
    CommitOutcome outcome =
        Commits.commit(
            storage.get(), new Batch(WriteId.fresh(), planned, changes), Model.deadline());
    if (outcome instanceof CommitOutcome.Stale stale) {
      throw stale.exception();
    }
    trail.add(() -> "the outcome was " + outcome.getClass().getSimpleName());
  }

  private void requireStale(String name, TableRevision wrong, Runnable call) {
    trail.add(() -> name + " at the wrong " + wrong);
    requireThrows(
        "DDB-5/model-stale",
        name + " rejects any other than the current revision",
        StaleRevisionException.class,
        call);
  }
}
