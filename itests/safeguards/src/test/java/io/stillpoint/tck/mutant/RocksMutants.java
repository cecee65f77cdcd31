package io.stillpoint.tck.mutant;

import io.stillpoint.tck.model.Shape;
import java.util.List;
import java.util.stream.Stream;

/** Typical defects of a vendor's backend on RocksDB. The TCK must find each without hooks. */
final class RocksMutants {
  private static final String STORAGE = "hooks/RocksStorage.java";
  private static final String EARLY_FENCE =
      "CommitOutcome early = call(deadline, () -> fence(latest, batch.tables())); return early != null ? early : locked(deadline, () -> apply(batch));";

  private static final String FIELD = "private volatile boolean stopped;";
  private static final String IN_SEGMENT = "range.segment().contains(key)";
  private static final String HASH =
      "Integer.toUnsignedLong(io.stillpoint.api.storage.EntryHeader.segmentHash(key.partition()))";
  private static final String PAGE =
      "return Page.of(scan(view, request.table().table(), request.space(), request.range(), request.maxEntries() + 1L), request);";

  /**
   * Holds in {@code scan} unless it fetches for a snapshot, whose defects other assertions find.
   */
  private static final String FOR_RANGE = "limit != 101";

  private RocksMutants() {}

  private static Mutant of(String name, String test, String id) {
    return new Mutant(MutantModule.ROCKSDB, name, List.of(), "RocksContractTest$" + test, id);
  }

  static List<Mutant> all() {
    return Stream.of(general(), narrow(), carriedState(), sizes(), boundaries())
        .flatMap(List::stream)
        .toList();
  }

  private static String model(Shape shape) {
    return "Models#behavesLikeReferenceModel#" + shape;
  }

  private static String atomicity(Shape shape) {
    return "Atomicity#readsBatchAtOneInstant#" + shape;
  }

  /** Defects in what one call leaves for the next. */
  private static List<Mutant> carriedState() {
    return List.of(
        keptView("state: the next page reuses the view of the previous page", Shape.SMALL, "true"),
        keptView(
            "state: only a backward page of an index reuses the view",
            Shape.SMALL,
            "request.range().backwards() && request.space() >= 16"),
        keptView(
            "state: only a page after one of over 1,000 entries reuses the view",
            Shape.MANY_ENTRIES,
            "page.entries().size() > 1000"),
        keptView(
            "state: the view is reused from the sixth page on", Shape.SMALL, "pagesInRow >= 5"),
        of(
                "state: a second snapshot shares the view of an open one",
                model(Shape.SMALL),
                "CONF-6/model-snapshot")
            .edit(
                STORAGE,
                "view.setSnapshot(instant);",
                "view.setSnapshot(readers.stream().map(open -> open.instant).findAny().orElse(instant));")
            .edit(STORAGE, "view.close(); db.releaseSnapshot(instant);", ""),
        of(
                "state: a load does not clear the cache of the last read",
                model(Shape.SMALL),
                "DDB-3/model-entries")
            .edit(
                STORAGE,
                FIELD,
                FIELD
                    + "private final java.util.Map<Object, Entry> cache = new ConcurrentHashMap<>();")
            .edit(
                STORAGE,
                "entries.add(lookUp(view, at.table(), at.space(), at.key()));",
                "Entry now = lookUp(view, at.table(), at.space(), at.key()); entries.add(keys.size() > 1 ? now : cache.computeIfAbsent(List.of(tables, at), absent -> now));")
            .edit(STORAGE, "List<Entry> current =", "cache.clear(); List<Entry> current ="),
        of(
                "state: a range that was empty stays so until a commit",
                model(Shape.SMALL),
                "DDB-3/model-entries")
            .edit(
                STORAGE,
                FIELD,
                FIELD + "private final Set<Object> empty = ConcurrentHashMap.newKeySet();")
            .edit(
                STORAGE,
                PAGE,
                PAGE.replace("return", "Page page =")
                    + "Object asked = List.of(request.table(), request.space(), request.range()); if (page.entries().isEmpty()) { empty.add(asked); } return empty.contains(asked) ? new Page(List.of(), false) : page;")
            .edit(STORAGE, "List<Entry> current =", "empty.clear(); List<Entry> current ="),
        of(
                "state: a deleted table leaves its partitions that start with ff",
                model(Shape.SMALL),
                "DDB-3/model-entries")
            .edit(
                STORAGE,
                "write.deleteRange(prefix(id).array(), prefix(id).prefixEnd().array());",
                "for (int space : existing(id).spaces()) { write.deleteRange(prefix(id, space).array(), prefix(id, space).concat(Bytes.wrap(new byte[] {-1})).array()); }"),
        of(
                "state: a snapshot's cursor resumes where an abandoned one stopped",
                model(Shape.MEDIUM),
                "CONF-6/model-snapshot")
            .edit(
                STORAGE,
                FIELD,
                FIELD
                    + "private final AtomicReference<EntryKey> position = new AtomicReference<>();")
            .edit(
                STORAGE,
                "from = new AtomicReference<>();",
                "from = readers.size() == 1 ? position : new AtomicReference<>();"));
  }

  /** Keeps the view of the last page if a condition holds, for the request that continues it. */
  private static Mutant keptView(String name, Shape shape, String condition) {
    return of(name, model(shape), "DDB-3/model-entries")
        .edit(
            STORAGE,
            FIELD,
            FIELD
                + "private Object continuation; private ReadOptions kept; private int pagesInRow;")
        .edit(
            STORAGE,
            PAGE,
            """
            KeyRange range = request.range();
            boolean continues = List.of(request.table(), request.space(), range).equals(continuation);
            pagesInRow = continues ? pagesInRow + 1 : 1;
            Page page = Page.of(scan(continues && kept != null ? kept : view,
                request.table().table(), request.space(), range, request.maxEntries() + 1L), request);
            continuation = null;
            if (page.more()) {
              EntryKey last = page.entries().get(page.entries().size() - 1).key();
              continuation = List.of(request.table(), request.space(), range instanceof KeyRange.OfPartition part
                  ? new KeyRange.OfPartition(part.partition(), part.backwards()
                      ? part.sorts().before(last.sort()) : part.sorts().after(last.sort()), part.backwards())
                  : new KeyRange.OfSpace(last.next(), range.segment()));
              kept = %s ? new ReadOptions().setSnapshot(db.getSnapshot()) : null;
            }
            return page;
            """
                .formatted(condition));
  }

  /** Guarantees that hold only for ordinary sizes. */
  private static List<Mutant> sizes() {
    String commit = "return locked(deadline, () -> apply(batch));";
    return List.of(
        of(
                "size: a snapshot reads a value of over 256 KB outside its view",
                model(Shape.LARGE_VALUES),
                "CONF-6/model-snapshot")
            .edit(
                STORAGE,
                "entries.add(entry(key, cursor.value()));",
                "byte[] value = cursor.value(); entries.add(entry(key, value.length > 1 << 18 ? java.util.Objects.requireNonNullElse(db.get(cursor.key()), value) : value));"),
        of(
                "size: during a snapshot, a delete misses a key of over 3,000 bytes",
                model(Shape.LONG_KEYS),
                "DDB-3/model-entries")
            .edit(
                STORAGE,
                "commit.delete(key);",
                "commit.delete(changes.size() == 1 && !readers.isEmpty() ? Arrays.copyOf(key, Math.min(key.length, 3000)) : key);"),
        of(
                "size: a load of over 1 MB skips the fence",
                model(Shape.HUGE_VALUES),
                "DDB-5/model-stale")
            .edit(
                STORAGE,
                "requireCurrent(latest, List.of(table));",
                "if (entries.get(0).value().length() < 1 << 20) { requireCurrent(latest, List.of(table)); }"),
        of(
                "size: a read takes a new view after 128 keys",
                atomicity(Shape.MEDIUM),
                "DDB-11/torn-read")
            .edit(
                STORAGE,
                "entries.add(lookUp(view,",
                "entries.add(lookUp(entries.size() >= 128 ? latest : view,"),
        of(
                "size: a batch of over 1 MB checks its expectations without the lock",
                "Atomicity#checksAndWritesInOneStep#HUGE_VALUES",
                "DDB-11/large-condition")
            .edit(
                STORAGE,
                commit,
                "return batch.bytes() > 1 << 20 ? call(deadline, () -> apply(batch)) : locked(deadline, () -> apply(batch));")
            .edit(
                STORAGE,
                "store(batch.writeId(), batch.changes());",
                "synchronized (writer) { stale = fence(latest, batch.tables()); if (stale != null) { return stale; } store(batch.writeId(), batch.changes()); }"),
        of(
                "size: a batch of over 1,000 entries does not exclude an alter",
                "Atomicity#checksAndWritesInOneStep#MANY_ENTRIES",
                "DDB-5/late-write")
            .edit(
                STORAGE,
                commit,
                "synchronized (options) { return batch.changes().size() > 1000 ? call(deadline, () -> apply(batch)) : locked(deadline, () -> apply(batch)); }"),
        of(
                "size: a delete does not return an old entry of over 64 KB",
                model(Shape.LARGE_VALUES),
                "DDB-4/model")
            .edit(
                STORAGE,
                "batch.evaluate(change -> inOrder.next());",
                "batch.evaluate(change -> { Entry old = inOrder.next(); return old != null && change.kind() == Change.Kind.DELETE && change.expectation().equals(io.stillpoint.api.storage.Expectation.any()) && old.value().length() > 65_536 ? null : old; });"),
        of(
                "size: a batch of over 100 changes ignores its checks",
                model(Shape.MEDIUM),
                "DDB-4/model")
            .edit(
                STORAGE,
                "if (outcome instanceof CommitOutcome.Applied)",
                "if (batch.changes().size() > 100 && outcome instanceof CommitOutcome.Mismatch mismatch && mismatch.failed().keySet().stream().allMatch(i -> batch.changes().get(i).kind() == Change.Kind.CHECK)) { outcome = CommitOutcome.Applied.WITHOUT_OLD; } if (outcome instanceof CommitOutcome.Applied)"),
        of(
                "size: a single put of over 1 MB is not synced",
                "Crashes#survivesCrashDuringAndAfterEveryCall",
                "DDB-12/power-loss")
            .edit(
                STORAGE,
                "write(synced, commit ->",
                "write(changes.get(0).bytes() > 1 << 20 ? new WriteOptions() : synced, commit ->"));
  }

  /** Errors of one. */
  private static List<Mutant> boundaries() {
    String segments = "Ranges#putsKeyOnBoundaryInOneSegment";
    String id = "DDB-3/model-entries";
    return List.of(
        of("boundary: a key is in two of 1,000,000 segments", segments, id)
            .edit(
                STORAGE,
                IN_SEGMENT,
                IN_SEGMENT
                    + " || range.segment().total() == 1_000_000 && range.segment().endHash() == "
                    + HASH),
        of("boundary: the start of a segment is rounded down", segments, id)
            .edit(
                STORAGE,
                IN_SEGMENT,
                IN_SEGMENT
                    + " || ((long) range.segment().number() << 32) / range.segment().total() == "
                    + HASH),
        of("boundary: the greatest hash is in no segment", segments, id)
            .edit(STORAGE, IN_SEGMENT, IN_SEGMENT + " && 0xFFFFFFFFL > " + HASH),
        of(
                "boundary: a page that reaches its byte limit exactly is the last",
                "Ranges#endsPageExactlyAtByteLimit",
                "DDB-3/model-more")
            .edit(
                STORAGE,
                PAGE,
                PAGE.replace("return", "Page page =")
                    + "return new Page(page.entries(), page.more() && io.stillpoint.tck.model.CheckedReads.bytes(page.entries(), request.fetch()) != request.maxBytes());"),
        of(
                "boundary: a backward query starts at the sort key ff ff",
                "Ranges#honorsEveryPairOfBounds",
                id)
            .edit(
                STORAGE,
                "cursor.seekForPrev(end.array());",
                "cursor.seekForPrev(((KeyRange.OfPartition) range).sorts().to() != null ? end.array() : key(table, space, new EntryKey(range.first().partition(), Bytes.wrap(new byte[] {-1, -1}))));"),
        of(
                "boundary: a load loses its last chunk if that has exactly 256 entries",
                "Ranges#handlesCountsAroundChunkSizes",
                "DDB-3/model-entries")
            .edit(
                STORAGE,
                "for (Entry entry : entries)",
                "for (Entry entry : entries.subList(0, (entries.size() - 1) / 256 * 256 + entries.size() % 256))"));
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
            atomicity(Shape.MANY_ENTRIES),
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
                "Atomicity#readsIndexPageAtOneInstant",
                "DDB-3/torn-page")
            .edit(
                STORAGE,
                "entries.add(entry(key, cursor.value()));",
                "Optional.ofNullable(lookUp(space >= 16 && "
                    + FOR_RANGE
                    + " ? latest : view, table, space, key)).ifPresent(entries::add);"),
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
                "DDB-3/model-entries")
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
        of("a page is not of one instant", atomicity(Shape.SMALL), "DDB-3/torn-page")
            .edit(
                STORAGE,
                "entries.add(entry(key, cursor.value()));",
                "Optional.ofNullable(lookUp("
                    + FOR_RANGE
                    + " ? latest : view, table, space, key)).ifPresent(entries::add);"),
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
