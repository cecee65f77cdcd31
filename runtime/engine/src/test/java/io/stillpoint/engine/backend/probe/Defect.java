package io.stillpoint.engine.backend.probe;

import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.api.error.InternalException;
import io.stillpoint.api.storage.Batch;
import io.stillpoint.api.storage.Change;
import io.stillpoint.api.storage.CommitOutcome;
import io.stillpoint.api.storage.Entry;
import io.stillpoint.api.storage.EntryKey;
import io.stillpoint.api.storage.Expectation;
import io.stillpoint.api.storage.KeyRange;
import io.stillpoint.api.storage.Page;
import io.stillpoint.api.storage.RangeRequest;
import io.stillpoint.api.storage.ReadKey;
import io.stillpoint.api.storage.SortRange;
import io.stillpoint.api.storage.Spaces;
import io.stillpoint.engine.testing.TestBackend;
import io.stillpoint.support.concurrent.Stages;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;

/** Makes a good backend into a version with one defect. */
public enum Defect {
  RECODES_SORT_KEYS(backend ->
      argument(
          changes(backend, Defect::recoded),
          "read",
          1,
          (List<ReadKey> keys) ->
              keys.stream()
                  .map(key -> new ReadKey(key.table(), key.space(), recoded(key.key())))
                  .toList())),
  DAMAGES_LARGE_VALUES(
      backend -> changes(backend, change -> damagedIf(change.bytes() > 100_000, change))),
  DAMAGES_THE_LARGEST_VALUES(
      backend -> changes(backend, change -> damagedIf(change.bytes() > 2_400_000, change))),
  DAMAGES_THE_LONGEST_KEYS(backend ->
      changes(backend, change -> damagedIf(change.key().joined().length() > 6_000, change))),
  TRUNCATES_LARGE_BATCHES(backend ->
      argument(
          backend,
          "commit",
          0,
          (Batch batch) ->
              new Batch(
                  batch.writeId(),
                  batch.tables(),
                  batch.changes().stream().limit(1_000).toList()))),
  TRUNCATES_LARGE_LOADS(backend ->
      argument(backend, "loadItems", 1, (List<?> items) -> items.stream().limit(1_000).toList())),
  FAILS_RANGES(backend -> failing(backend, "range")),
  FAILS_COMMITS(backend -> failing(backend, "commit")),
  FAILS_MEASURING(backend -> failing(backend, "measure")),
  ORDERS_SIGNED_BYTES(backend ->
      pages(
          backend,
          page ->
              new Page(
                  page.entries().stream()
                      .sorted(
                          Comparator.comparing(
                              entry -> entry.key().joined().array(), Arrays::compare))
                      .toList(),
                  page.more()))),
  ENDS_AFTER_ONE_PAGE(backend -> pages(backend, page -> new Page(page.entries(), false))),
  NEVER_ENDS(backend -> pages(backend, page -> new Page(page.entries(), true))),
  IGNORES_DIRECTION(backend ->
      queries(backend, query -> new KeyRange.OfPartition(query.partition(), query.sorts(), false))),
  EXCLUDES_LOWER_BOUND(backend ->
      bounds(backend, sorts -> sorts.from().isEmpty() ? sorts : sorts.after(sorts.from()))),
  INCLUDES_UPPER_BOUND(backend ->
      bounds(
          backend,
          sorts -> sorts.to() == null ? sorts : new SortRange(sorts.from(), sorts.to().next()))),
  IGNORES_SEGMENTS(backend ->
      ranges(
          backend,
          range ->
              range instanceof KeyRange.OfSpace scan
                  ? new KeyRange.OfSpace(scan.from(), null)
                  : range)),
  RESTARTS_SCANS(backend ->
      ranges(
          backend,
          range ->
              range instanceof KeyRange.OfSpace
                  ? new KeyRange.OfSpace(null, range.segment())
                  : range)),
  IGNORES_ABSENCE(backend ->
      ignoringConditions(backend, change -> change.expectation() instanceof Expectation.Absent)),
  IGNORES_WRITE_IDS(backend ->
      ignoringConditions(backend, change -> change.expectation() instanceof Expectation.WrittenBy)),
  IGNORES_CHECKS(
      backend -> ignoringConditions(backend, change -> change.kind() == Change.Kind.CHECK)),
  DELETES_UNCONDITIONALLY(
      backend -> ignoringConditions(backend, change -> change.kind() == Change.Kind.DELETE)),
  APPLIES_PART_OF_REFUSED_BATCH(Defect::notAtomic),
  IGNORES_DELETES(backend ->
      skipping(
          backend,
          change -> change.kind() == Change.Kind.DELETE && change.space() == Spaces.ITEMS)),
  KEEPS_INDEX_ENTRIES(backend ->
      skipping(
          backend,
          change -> change.kind() == Change.Kind.DELETE && Spaces.isIndex(change.space()))),
  LOSES_CHANGE_RECORDS(backend -> skipping(backend, change -> change.space() == Spaces.PENDING)),
  LOSES_LARGE_VALUES(backend -> skipping(backend, change -> change.bytes() > 65_535)),
  RECODES_LOADS(backend ->
      argument(
          backend,
          "load",
          2,
          (List<Entry> entries) ->
              entries.stream()
                  .map(entry -> new Entry(recoded(entry.key()), entry.writeId(), entry.value()))
                  .toList())),
  IGNORES_NEW_DEFINITIONS(backend -> argument(backend, "alter", 2, document -> ProbeTables.DRAFT)),
  KEEPS_DELETED_TABLES(backend -> backend.around("delete", (arguments, real) -> Optional.empty())),
  LISTS_NO_TABLES(backend -> backend.around("tables", (arguments, real) -> List.of()));

  private final UnaryOperator<TestBackend> planter;

  Defect(UnaryOperator<TestBackend> planter) {
    this.planter = planter;
  }

  public TestBackend plantIn(TestBackend backend) {
    return planter.apply(backend);
  }

  private static EntryKey recoded(EntryKey key) {
    return new EntryKey(key.partition(), Bytes.utf8(key.sort().hex()));
  }

  private static Change recoded(Change change) {
    return copy(change, recoded(change.key()), change.expectation());
  }

  private static Change copy(Change change, EntryKey key, Expectation expectation) {
    return new Change(
        change.table(),
        change.space(),
        key,
        expectation,
        change.kind(),
        change.value(),
        change.wantOld());
  }

  private static TestBackend failing(TestBackend backend, String method) {
    return backend.before(
        method,
        deadline -> {
          throw new InternalException("planted defect");
        });
  }

  private static TestBackend notAtomic(TestBackend backend) {
    return backend.around(
        "commit",
        (arguments, real) -> {
          Object outcome = Stages.await((CompletionStage<?>) real.get());
          if (outcome instanceof CommitOutcome.Mismatch) {
            Batch batch = (Batch) arguments[0];
            arguments[0] =
                new Batch(batch.writeId(), batch.tables(), batch.changes().subList(0, 1));
            Stages.await((CompletionStage<?>) real.get());
          }
          return Stages.completed(outcome);
        });
  }

  private static TestBackend ignoringConditions(TestBackend backend, Predicate<Change> which) {
    return changes(
        backend,
        change -> which.test(change) ? copy(change, change.key(), Expectation.any()) : change);
  }

  private static TestBackend skipping(TestBackend backend, Predicate<Change> which) {
    return changes(
        backend,
        change ->
            which.test(change)
                ? new Change(
                    change.table(),
                    change.space(),
                    change.key(),
                    change.expectation(),
                    Change.Kind.CHECK,
                    null,
                    change.wantOld())
                : change);
  }

  private static Change damagedIf(boolean damaged, Change change) {
    if (!damaged || change.value() == null) {
      return change;
    }
    byte[] value = change.value().array().clone();
    value[value.length - 1] ^= 1;
    return new Change(
        change.table(),
        change.space(),
        change.key(),
        change.expectation(),
        change.kind(),
        Bytes.wrap(value),
        change.wantOld(),
        change.owner());
  }

  private static TestBackend changes(TestBackend backend, UnaryOperator<Change> edit) {
    return argument(
        backend,
        "commit",
        0,
        (Batch batch) ->
            new Batch(
                batch.writeId(), batch.tables(), batch.changes().stream().map(edit).toList()));
  }

  private static TestBackend bounds(TestBackend backend, UnaryOperator<SortRange> edit) {
    return queries(
        backend,
        query ->
            new KeyRange.OfPartition(
                query.partition(), edit.apply(query.sorts()), query.backwards()));
  }

  private static TestBackend queries(
      TestBackend backend, UnaryOperator<KeyRange.OfPartition> edit) {
    return ranges(
        backend, range -> range instanceof KeyRange.OfPartition query ? edit.apply(query) : range);
  }

  private static TestBackend ranges(TestBackend backend, UnaryOperator<KeyRange> edit) {
    return argument(
        backend,
        "range",
        0,
        (RangeRequest old) ->
            new RangeRequest(
                old.table(),
                old.space(),
                edit.apply(old.range()),
                old.maxEntries(),
                old.maxBytes(),
                old.fetch(),
                old.consistent()));
  }

  private static TestBackend pages(TestBackend backend, UnaryOperator<Page> edit) {
    return backend.around(
        "range",
        (arguments, real) ->
            ((CompletionStage<?>) real.get()).thenApply(page -> edit.apply((Page) page)));
  }

  @SuppressWarnings("unchecked")
  private static <T> TestBackend argument(
      TestBackend backend, String method, int index, UnaryOperator<T> edit) {
    return backend.around(
        method,
        (arguments, real) -> {
          arguments[index] = edit.apply((T) arguments[index]);
          return real.get();
        });
  }
}
