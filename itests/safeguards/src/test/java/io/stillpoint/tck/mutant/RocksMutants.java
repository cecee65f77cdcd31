package io.stillpoint.tck.mutant;

import java.util.List;
import java.util.stream.Stream;

/** Typical defects of a vendor's backend on RocksDB. The TCK must find each without hooks. */
final class RocksMutants {
  private static final String STORAGE = "hooks/RocksStorage.java";
  private static final String EARLY_FENCE =
      "CommitOutcome early = call(deadline, () -> fence(latest, batch.tables())); return early != null ? early : locked(deadline, () -> apply(batch));";

  private RocksMutants() {}

  private static Mutant of(String name, String test, String id) {
    return new Mutant(MutantModule.ROCKSDB, name, List.of(), "RocksContractTest$" + test, id);
  }

  static List<Mutant> all() {
    return Stream.concat(general().stream(), narrow().stream()).toList();
  }

  /** Defects that affect only some calls of their kind. */
  private static List<Mutant> narrow() {
    String crashes = "Crashes#survivesCrashDuringAndAfterEveryCall";
    String readErrors = "DiskErrors#neverTakesFailedReadForAbsence";
    String pageError = "throw new InternalException(\"cannot read a page\", e);";
    String onlyDeletes =
        "batch.changes().stream().allMatch(each -> each.kind() == Change.Kind.DELETE)";
    return List.of(
        of("only a commit with a check is not synced", crashes, "DDB-12/power-loss")
            .edit(
                STORAGE,
                "write(synced, commit ->",
                "write(changes.stream().anyMatch(each -> each.kind() == Change.Kind.CHECK) ? new WriteOptions() : synced, commit ->"),
        of("only a large load of index entries skips the log", crashes, "DDB-12/power-loss")
            .edit(
                STORAGE,
                "write(synced, load ->",
                "write(space >= 16 && entries.size() > 100 ? new WriteOptions().setDisableWAL(true) : synced, load ->"),
        of(
                "only after a recovery is nothing synced",
                "Crashes#survivesSecondCrash",
                "DDB-12/power-loss")
            .edit(
                STORAGE,
                "db = RocksDB.open(options, folder.toString());",
                "db = RocksDB.open(options, folder.toString()); synced.setSync(ownership.size() == 0); ownership.write(ByteBuffer.allocate(1));")
            .edit(
                STORAGE,
                "db.close();",
                "db.close(); if (ownership.isOpen()) { ownership.truncate(0); }"),
        split(
            "only a batch of over 4 MB is split",
            crashes,
            "DDB-12/torn-by-crash",
            "batch.bytes() > 4 << 20"),
        split(
            "only a batch of over 2,000 entries is split",
            "Atomicity#readsLargeBatchAtOneInstant",
            "DDB-11/torn-read",
            "batch.changes().size() > 2000"),
        split(
            "only a batch of deletes is split",
            "Atomicity#readsPairAtOneInstant",
            "DDB-11/torn-read",
            onlyDeletes),
        split(
            "only an item and its index entry are split",
            crashes,
            "DDB-12/torn-by-crash",
            "batch.changes().size() == 2 && batch.changes().get(1).space() >= 16"),
        of(
                "only a page of an index is not of one instant",
                "Atomicity#readsPageAtOneInstant",
                "DDB-3/torn-page")
            .edit(
                STORAGE,
                "entries.add(entry(key, cursor.value()));",
                "Optional.ofNullable(lookUp(space >= 16 ? latest : view, table, space, key)).ifPresent(entries::add);"),
        of(
                "only a batch of deletes checks the revision before the lock",
                "Fences#appliesNoStaleWriteAfterAlter",
                "DDB-5/late-write")
            .edit(
                STORAGE,
                "stale = fence(latest, batch.tables());",
                "stale = " + onlyDeletes + " ? null : fence(latest, batch.tables());")
            .edit(STORAGE, "return locked(deadline, () -> apply(batch));", EARLY_FENCE),
        of(
                "only an alter that changes the spaces takes no lock",
                "Fences#appliesNoStaleCommitAfterIndexChange",
                "DDB-5/late-write")
            .edit(
                STORAGE,
                "return locked(deadline, () -> { StoredTable old",
                "Call<StoredTable> alter = (() -> { StoredTable old")
            .edit(
                STORAGE,
                "return altered; });",
                "return altered; }); return describe(table, deadline).filter(now -> !now.spaces().equals(spaces)).isPresent() ? call(deadline, alter) : locked(deadline, alter);"),
        of(
                "only a query checks the revision before its snapshot",
                "Fences#showsStaleReaderNothingNewer",
                "DDB-5/late-read")
            .edit(
                STORAGE,
                "() -> atOneInstant(deadline, view -> { requireCurrent(view, List.of(request.table()));",
                "() -> atOneInstant(call(deadline, () -> { requireCurrent(latest, List.of(request.table())); return deadline; }), view -> { if (request.range() instanceof KeyRange.OfSpace) { requireCurrent(view, List.of(request.table())); }"),
        of(
                "only an error on the first page ends a snapshot normally",
                readErrors,
                "RT-6/error-as-absence")
            .edit(
                STORAGE,
                pageError,
                "if (from.get() == null) { return new Page(new ArrayDeque<>(), true); }"
                    + pageError),
        of(
                "only an error after ten pages ends a snapshot normally",
                readErrors,
                "RT-6/error-as-absence")
            .edit(
                STORAGE,
                "private String endReason;",
                "private String endReason; private int pages;")
            .edit(STORAGE, "boolean last =", "pages++; boolean last =")
            .edit(
                STORAGE,
                pageError,
                "if (pages > 10) { return new Page(new ArrayDeque<>(), true); }" + pageError),
        of(
                "only the items in any order are read outside the snapshot",
                "Instants#isolatesEveryCursor",
                "CONF-6/complete")
            .edit(
                STORAGE,
                "return () -> fetch(space, from);",
                "if (anyOrder) { view.setSnapshot(null); } return () -> fetch(space, from);"),
        of(
                "only the change log is read outside the snapshot",
                "Instants#isolatesEveryCursor",
                "CONF-6/complete")
            .edit(
                STORAGE,
                "scan(view, table().id(),",
                "scan(space == 6 ? latest : view, table().id(),"));
  }

  /** Writes the halves of a batch separately if a condition holds. */
  private static Mutant split(String name, String test, String id, String condition) {
    return of(name, test, id)
        .edit(
            STORAGE,
            "store(batch.writeId(), batch.changes());",
            "int all = batch.changes().size(), first = "
                + condition
                + " ? all / 2 : 0; if (first > 0) { store(batch.writeId(), batch.changes().subList(0, first)); } store(batch.writeId(), batch.changes().subList(first, all));");
  }

  private static List<Mutant> general() {
    return List.of(
        of(
                "the end of a backward range is inclusive",
                "Models#behavesLikeReferenceModel",
                "DDB-3/model-range")
            .edit(
                STORAGE,
                "else if (!stored.equals(end))",
                "else if (range.backwards() || !stored.equals(end))"),
        of(
                "a load skips the log",
                "Crashes#survivesCrashDuringAndAfterEveryCall",
                "DDB-12/power-loss")
            .edit(
                STORAGE,
                "write(synced, load ->",
                "write(new WriteOptions().setDisableWAL(true), load ->"),
        of("a table's deletion skips the log", "Durability#keepsCallWhenKilled", "DDB-12/kill")
            .edit(
                STORAGE,
                "write(synced, write -> { write.delete(",
                "write(new WriteOptions().setDisableWAL(true), write -> { write.delete("),
        of(
                "a commit skips the log",
                "Crashes#survivesCrashDuringAndAfterEveryCall",
                "DDB-12/power-loss")
            .edit(
                STORAGE,
                "write(synced, commit ->",
                "write(new WriteOptions().setDisableWAL(true), commit ->"),
        of(
                "a commit is not synced",
                "Crashes#survivesCrashDuringAndAfterEveryCall",
                "DDB-12/power-loss")
            .edit(STORAGE, "write(synced, commit ->", "write(new WriteOptions(), commit ->"),
        of(
                "an alter is lost by a clean restart",
                "Durability#keepsEveryCallAcrossRestart",
                "DDB-12/restart")
            .edit(
                STORAGE,
                "write.put(key(table), encode(altered));",
                "write.put(key(table), encode(altered)); onClose = () -> write(synced, undo -> undo.put(key(table), encode(old)));")
            .edit(
                STORAGE,
                "private volatile boolean stopped;",
                "private volatile boolean stopped; private Runnable onClose = () -> {};")
            .edit(STORAGE, "db.close();", "onClose.run(); onClose = () -> {}; db.close();"),
        of(
                "a commit is synced after it returns",
                "Crashes#syncsEachOfConcurrentCommits",
                "DDB-12/power-loss")
            .edit(STORAGE, "write(synced, commit ->", "write(new WriteOptions(), commit ->")
            .edit(
                STORAGE,
                "store(batch.writeId(), batch.changes());",
                "store(batch.writeId(), batch.changes()); calls.submit(Model.deadline(), () -> call(Model.deadline(), () -> { db.syncWal(); return null; }));"),
        of(
                "a batch is written one table at a time",
                "Atomicity#readsBatchAcrossTablesAndSpacesAtOneInstant",
                "DDB-11/torn-read")
            .edit(
                STORAGE,
                "store(batch.writeId(), batch.changes());",
                "batch.changes().stream().collect(Collectors.groupingBy(Change::table)).values().forEach(part -> store(batch.writeId(), part));"),
        of(
                "a large batch is written in chunks",
                "Crashes#survivesCrashDuringAndAfterEveryCall",
                "DDB-12/torn-by-crash")
            .edit(
                STORAGE,
                "store(batch.writeId(), batch.changes());",
                "for (int i = 0, n = batch.changes().size(); i < n; i += 1000) { store(batch.writeId(), batch.changes().subList(i, Math.min(n, i + 1000))); }"),
        of("a page is not of one instant", "Atomicity#readsPageAtOneInstant", "DDB-3/torn-page")
            .edit(
                STORAGE,
                "entries.add(entry(key, cursor.value()));",
                "Optional.ofNullable(lookUp(latest, table, space, key)).ifPresent(entries::add);"),
        of(
                "a commit checks the revision before it takes the lock",
                "Fences#appliesNoStaleCommitAfterAlter",
                "DDB-5/late-write")
            .edit(
                STORAGE,
                "CommitOutcome.Stale stale = fence(latest, batch.tables());",
                "CommitOutcome.Stale stale = null;")
            .edit(STORAGE, "return locked(deadline, () -> apply(batch));", EARLY_FENCE),
        of(
                "a load checks the revision before it takes the lock",
                "Fences#appliesNoStaleWriteAfterAlter",
                "DDB-5/late-write")
            .edit(
                STORAGE,
                "locked(deadline, () -> { requireCurrent(latest, List.of(table));",
                "call(deadline, () -> { requireCurrent(latest, List.of(table)); return null; }); locked(deadline, () -> {"),
        of(
                "a read checks the revision before its snapshot",
                "Fences#showsStaleReaderNothingNewer",
                "DDB-5/late-read")
            .edit(
                STORAGE,
                "() -> atOneInstant(deadline, view -> { requireCurrent(view, tables);",
                "() -> atOneInstant(call(deadline, () -> { requireCurrent(latest, tables); return deadline; }), view -> {"),
        of(
                "a commit checks its expectations without the lock",
                "Histories#producesLinearizableHistories",
                "DDB-11/linearizable")
            .edit(
                STORAGE,
                "return locked(deadline, () -> apply(batch));",
                "return call(deadline, () -> apply(batch));"),
        of(
                "an iterator's error ends a snapshot normally",
                "DiskErrors#neverTakesFailedReadForAbsence",
                "RT-6/error-as-absence")
            .edit(
                STORAGE,
                "throw new InternalException(\"cannot read a page\", e);",
                "return new Page(new ArrayDeque<>(), true);"),
        of(
                "an iterator's error ends a range normally",
                "DiskErrors#neverTakesFailedReadForAbsence",
                "RT-6/error-as-absence")
            .edit(STORAGE, "cursor.status();", ""),
        of(
                "a failed write is reported as transient",
                "DiskErrors#reportsTrueOutcomeOfFailedWrite",
                "DDB-12/error-as-transient")
            .edit(STORAGE, "new OutcomeUnknownException(", "new TransientException("),
        of(
                "the definition is read outside the snapshot",
                "Instants#readsDefinitionAndEntriesAtOneInstant",
                "CONF-2/one-instant")
            .edit(STORAGE, "Optional<StoredTable> table = named(view, account, name);", "")
            .edit(STORAGE, "RocksDBException | RuntimeException e", "RuntimeException e")
            .edit(
                STORAGE,
                "ReadOptions view = new ReadOptions(); Snapshot",
                "Optional<StoredTable> table = named(latest, account, name); ReadOptions view = new ReadOptions(); Snapshot"),
        of(
                "the definition is read after the snapshot has begun",
                "Instants#readsDefinitionAndEntriesAtOneInstant",
                "CONF-2/one-instant")
            .edit(STORAGE, "named(view, account, name);", "named(latest, account, name);"),
        of(
                "an EXCLUSIVE database admits a second instance",
                "Exclusive#rejectsSecondClassLoader",
                "DDB-12/one-loader")
            .edit(STORAGE, "ownership.tryLock() == null", "false"));
  }
}
