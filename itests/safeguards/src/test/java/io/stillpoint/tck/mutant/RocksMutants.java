package io.stillpoint.tck.mutant;

import io.stillpoint.tck.model.Shape;
import java.util.List;
import java.util.stream.Stream;

/**
 * Typical defects of a vendor's backend, planted in a RocksDB store and in the adapter above it.
 * The TCK must find each without hooks.
 */
final class RocksMutants {
  static final String STORE = "hooks/RocksStore.java";
  static final String CALLS = "support/embedded/Calls.java";
  private static final String CATALOG = "support/embedded/Catalog.java";
  private static final String DROPS = "support/embedded/Drops.java";
  static final String ENTRIES = "support/embedded/Entries.java";
  private static final String FOLDER_LOCK = "support/embedded/FolderLock.java";
  static final String GUARD = "support/embedded/GuardedStore.java";
  private static final String SNAPSHOTS = "support/embedded/Snapshots.java";
  static final String SPACE = "support/embedded/Space.java";

  private static final String FIELD = "private final KeyLocks locks;";
  static final String LOCKS = "locks.holding(call, tables, keys,";
  private static final String GET = "fenced.space(at.table(), at.space()).get(view, at.key())";
  private static final String PAGE = "return page(call, view, space, request);";
  private static final String COMMIT =
      "write(call, writes(fenced, batch.writeId(), batch.changes()));";
  private static final String LOAD = "write(call, puts);";
  private static final String NAMED = "Table.named(view, account, name)";
  private static final String IN_SEGMENT = "segment.contains(entry.key())";
  private static final String HASH =
      "Integer.toUnsignedLong(EntryHeader.segmentHash(entry.key().partition()))";
  private static final String NO_SYNC = "new WriteOptions()";
  private static final String NO_LOG = "new WriteOptions().setDisableWAL(true)";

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
                SNAPSHOTS,
                "store.view()",
                "readers.stream().map(open -> open.view).findAny().orElseGet(store::view)")
            .edit(SNAPSHOTS, "view.close(); throw e;", "throw e;")
            .edit(SNAPSHOTS, "view.close();", ""),
        of(
                "state: a load does not clear the cache of the last read",
                model(Shape.SMALL),
                "DDB-3/model-entries")
            .edit(
                ENTRIES,
                FIELD,
                FIELD
                    + "private final Map<Object, Entry> cache = new java.util.concurrent.ConcurrentHashMap<>();")
            .edit(
                ENTRIES,
                GET,
                "keys.size() > 1 ? "
                    + GET
                    + " : cache.computeIfAbsent(List.of(tables, at), absent -> "
                    + GET
                    + ")")
            .edit(ENTRIES, "CommitOutcome outcome =", "cache.clear(); CommitOutcome outcome ="),
        of(
                "state: a range that was empty stays so until a commit",
                model(Shape.SMALL),
                "DDB-3/model-entries")
            .edit(
                ENTRIES,
                FIELD,
                FIELD
                    + "private final java.util.Set<Object> empty = java.util.concurrent.ConcurrentHashMap.newKeySet();")
            .edit(
                ENTRIES,
                PAGE,
                "Page page = page(call, view, space, request); Object asked = List.of(request.table(), request.space(), request.range()); if (page.entries().isEmpty()) { empty.add(asked); } return empty.contains(asked) ? new Page(List.of(), false) : page;")
            .edit(ENTRIES, "CommitOutcome outcome =", "empty.clear(); CommitOutcome outcome ="),
        of(
                "state: a deleted table leaves its partitions that start with ff",
                model(Shape.SMALL),
                "DDB-3/model-entries")
            .edit(
                CATALOG,
                "new Space(next++)",
                "new Space((Integer.toUnsignedLong(table.id().hashCode()) << 16) + number)")
            .edit(CATALOG, "drops.wake();", "drops.dropAll();")
            .edit(DROPS, "private void dropAll()", "synchronized void dropAll()")
            .edit(DROPS, "Layout.end(prefix)", "prefix.concat(Bytes.wrap(new byte[] {-1}))"),
        of(
                "state: a snapshot's cursor resumes where an abandoned one stopped",
                model(Shape.MEDIUM),
                "CONF-6/model-snapshot")
            .edit(
                SNAPSHOTS,
                "private final Permits permits;",
                "private final Permits permits; private final AtomicReference<EntryKey> position = new AtomicReference<>(EntryKey.LEAST);")
            .edit(
                SNAPSHOTS,
                "from = new AtomicReference",
                "from = readers.size() == 1 ? position : new AtomicReference")
            .edit(SNAPSHOTS, "if (page.more())", "from.set(EntryKey.LEAST); if (page.more())"));
  }

  /** Keeps the view of the last page if a condition holds, for the request that continues it. */
  private static Mutant keptView(String name, Shape shape, String condition) {
    return of(name, model(shape), "DDB-3/model-entries")
        .edit(
            ENTRIES,
            FIELD,
            FIELD + "private Object continuation; private View kept; private int pagesInRow;")
        .edit(
            ENTRIES,
            PAGE,
            """
            KeyRange range = request.range();
            boolean continues = List.of(request.table(), request.space(), range).equals(continuation);
            pagesInRow = continues ? pagesInRow + 1 : 1;
            Page page = page(call, continues && kept != null ? kept : view, space, request);
            continuation = null;
            if (page.more()) {
              EntryKey last = page.entries().get(page.entries().size() - 1).key();
              continuation = List.of(request.table(), request.space(), range instanceof KeyRange.OfPartition part
                  ? new KeyRange.OfPartition(part.partition(), part.backwards()
                      ? part.sorts().before(last.sort()) : part.sorts().after(last.sort()), part.backwards())
                  : new KeyRange.OfSpace(last.next(), range.segment()));
              kept = %s ? store.view() : null;
            }
            return page;
            """
                .formatted(condition));
  }

  /** Guarantees that hold only for ordinary sizes. */
  private static List<Mutant> sizes() {

    return List.of(
        of(
                "size: a snapshot reads a value of over 256 KB outside its view",
                model(Shape.LARGE_VALUES),
                "CONF-6/model-snapshot")
            .edit(
                STORE,
                "cursor.value()",
                "cursor.value().length > 1 << 18 ? java.util.Objects.requireNonNullElse(db.get(cursor.key()), cursor.value()) : cursor.value()"),
        of(
                "size: during a snapshot, a delete misses a key of over 3,000 bytes",
                model(Shape.LONG_KEYS),
                "DDB-3/model-entries")
            .edit(
                SNAPSHOTS, "private final Set<Reader> readers", "static final Set<Reader> readers")
            .edit(
                ENTRIES,
                "space.key(change.key())",
                "changes.size() == 1 && !Snapshots.readers.isEmpty() && space.key(change.key()).length() > 3000 ? space.key(change.key()).slice(0, 3000) : space.key(change.key())"),
        of(
                "size: a load of over 1 MB skips the fence",
                model(Shape.HUGE_VALUES),
                "DDB-5/model-stale")
            .edit(
                ENTRIES,
                "view -> space(view, table, number)",
                "view -> space(view, entries.get(0).value().length() < 1 << 20 ? table : Table.find(view, table.table()).map(now -> now.stored().at()).orElse(table), number)"),
        of(
                "size: a read takes a new view after 128 keys",
                atomicity(Shape.MEDIUM),
                "DDB-11/torn-read")
            .edit(
                ENTRIES,
                GET,
                "entries.size() < 128 ? "
                    + GET
                    + " : store.read(now -> "
                    + GET.replace("view", "now")
                    + ")"),
        of(
                "size: a batch of over 1 MB checks its expectations without the lock",
                "Atomicity#checksAndWritesInOneStep#HUGE_VALUES",
                "DDB-11/large-condition")
            .edit(
                ENTRIES,
                LOCKS,
                "locks.holding(call, tables, batch.bytes() > 1 << 20 ? List.of() : keys,"),
        of(
                "size: a batch of over 1,000 entries does not exclude an alter",
                "Atomicity#checksAndWritesInOneStep#MANY_ENTRIES",
                "DDB-5/late-write")
            .edit(
                ENTRIES,
                LOCKS,
                "locks.holding(call, keys.size() > 1000 ? List.of() : tables, keys,"),
        of(
                "size: a delete does not return an old entry of over 64 KB",
                model(Shape.LARGE_VALUES),
                "DDB-4/model")
            .edit(
                ENTRIES,
                "return blind ?",
                "Entry old = space.get(view, change.key()); return blind || old != null && change.kind() == Change.Kind.DELETE && change.expectation().equals(Expectation.any()) && old.value().length() > 65_536 ?"),
        of(
                "size: a batch of over 100 changes ignores its checks",
                model(Shape.MEDIUM),
                "DDB-4/model")
            .edit(
                ENTRIES,
                "if (outcome instanceof CommitOutcome.Applied)",
                "if (batch.changes().size() > 100 && outcome instanceof CommitOutcome.Mismatch mismatch && mismatch.failed().keySet().stream().allMatch(i -> batch.changes().get(i).kind() == Change.Kind.CHECK)) { outcome = CommitOutcome.Applied.WITHOUT_OLD; } if (outcome instanceof CommitOutcome.Applied)"),
        weakened(
            of(
                "size: a single put of over 1 MB is not synced",
                "Crashes#survivesCrashDuringAndAfterEveryCall",
                "DDB-12/power-loss"),
            COMMIT,
            "batch.changes().get(0).bytes() > 1 << 20",
            NO_SYNC));
  }

  /** Errors of one. */
  private static List<Mutant> boundaries() {
    String segments = "Ranges#putsKeyOnBoundaryInOneSegment";
    String id = "DDB-3/model-entries";
    return List.of(
        of("boundary: a key is in two of 1,000,000 segments", segments, id)
            .edit(
                ENTRIES,
                IN_SEGMENT,
                "("
                    + IN_SEGMENT
                    + " || segment.total() == 1_000_000 && segment.endHash() == "
                    + HASH
                    + ")"),
        of("boundary: the start of a segment is rounded down", segments, id)
            .edit(
                ENTRIES,
                IN_SEGMENT,
                "("
                    + IN_SEGMENT
                    + " || ((long) segment.number() << 32) / segment.total() == "
                    + HASH
                    + ")"),
        of("boundary: the greatest hash is in no segment", segments, id)
            .edit(ENTRIES, IN_SEGMENT, "(" + IN_SEGMENT + " && 0xFFFFFFFFL > " + HASH + ")"),
        of(
                "boundary: a page that reaches its byte limit exactly is the last",
                "Ranges#endsPageExactlyAtByteLimit",
                "DDB-3/model-more")
            .edit(
                "support/embedded/PageBuilder.java",
                "new Page(entries, more)",
                "new Page(entries, more && bytes != maxBytes)"),
        of(
                "boundary: a backward query starts at the sort key ff ff",
                "Ranges#honorsEveryPairOfBounds",
                id)
            .edit(
                SPACE,
                "key(end);",
                "range instanceof KeyRange.OfPartition part && part.backwards() && part.sorts().to() == null ? key(new EntryKey(part.partition(), Bytes.wrap(new byte[] {-1, -1, 0}))) : key(end);"),
        of(
                "boundary: a load loses its last chunk if that has exactly 256 entries",
                "Ranges#handlesCountsAroundChunkSizes",
                "DDB-3/model-entries")
            .edit(
                ENTRIES,
                LOAD,
                "write(call, puts.subList(0, (puts.size() - 1) / 256 * 256 + puts.size() % 256));"));
  }

  /** Defects that affect only some calls of their kind. */
  private static List<Mutant> narrow() {
    String crashes = "Crashes#survivesCrashDuringAndAfterEveryCall";
    String readErrors = "DiskErrors#neverTakesFailedReadForAbsence";

    String onlyDeletes =
        "batch.changes().stream().allMatch(each -> each.kind() == Change.Kind.DELETE)";
    return List.of(
        weakened(
            of("only a commit with a check is not synced", crashes, "DDB-12/power-loss"),
            COMMIT,
            "batch.changes().stream().anyMatch(each -> each.kind() == Change.Kind.CHECK)",
            NO_SYNC),
        weakened(
            of("only a large load of index entries skips the log", crashes, "DDB-12/power-loss"),
            LOAD,
            "number >= 16 && entries.size() > 100",
            NO_LOG),
        of(
                "only after a recovery is nothing synced",
                "Crashes#survivesSecondCrash",
                "DDB-12/power-loss")
            .edit(
                STORE,
                "private final RocksDB db;",
                "private final RocksDB db; private final java.io.File running;")
            .edit(
                STORE,
                "setSync(true);",
                "setSync(folder.resolve(\"running\").toFile().length() == 0); running = java.nio.file.Files.write(folder.resolve(\"running\"), new byte[1]).toFile();")
            .edit(STORE, "db.close();", "db.close(); running.delete();"),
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
        tornPage(
            of(
                "only a page of an index is not of one instant",
                "Atomicity#readsIndexPageAtOneInstant",
                "DDB-3/torn-page"),
            "request.space() >= 16"),
        earlyFence(
            of(
                "only a batch of deletes checks the revision before the lock",
                "Fences#appliesNoStaleWriteAfterAlter",
                "DDB-5/late-write"),
            onlyDeletes),
        of(
                "only an alter that changes the spaces takes no lock",
                "Fences#appliesNoStaleCommitAfterIndexChange",
                "DDB-5/late-write")
            .edit(
                CATALOG,
                "Set<Integer> spaces) { return changing(call, expected.table(),",
                "Set<Integer> spaces) { boolean same = store.read(now -> Table.existing(now, expected.table())).stored().spaces().equals(spaces); return changing(call, same ? expected.table() : TableId.random(),"),
        of(
                "only a query checks the revision before its snapshot",
                "Fences#showsStaleReaderNothingNewer",
                "DDB-5/late-read")
            .edit(
                ENTRIES,
                "try (View view = store.view()) { Space space = space(view, request.table(), request.space());",
                "Space early = store.read(now -> space(now, request.table(), request.space())); try (View view = store.view()) { Space space = request.range() instanceof KeyRange.OfSpace ? space(view, request.table(), request.space()) : early;"),
        quietEnd(
            of(
                "only an error on the first page ends a snapshot normally",
                readErrors,
                "RT-6/error-as-absence"),
            "from.get().equals(EntryKey.LEAST)"),
        quietEnd(
                of(
                    "only an error after ten pages ends a snapshot normally",
                    readErrors,
                    "RT-6/error-as-absence"),
                "pages > 10")
            .edit(
                SNAPSHOTS,
                "private final Table source;",
                "private final Table source; private int pages;")
            .edit(SNAPSHOTS, "var page =", "pages++; var page ="),
        of(
                "only the items in any order are read outside the snapshot",
                "Instants#isolatesEveryCursor",
                "CONF-6/complete")
            .edit(SNAPSHOTS, "private final View view;", "private View view;")
            .edit(
                SNAPSHOTS,
                "return () -> fetch(space, from);",
                "if (anyOrder) { view = store.view(); } return () -> fetch(space, from);"),
        of(
                "only the change log is read outside the snapshot",
                "Instants#isolatesEveryCursor",
                "CONF-6/complete")
            .edit(SNAPSHOTS, "scan(view,", "scan(space == 6 ? store.view() : view,"));
  }

  /** Writes the halves of a batch separately if a condition holds. */
  private static Mutant split(String name, String test, String id, String condition) {
    return of(name, test, id)
        .edit(
            ENTRIES,
            COMMIT,
            "int all = batch.changes().size(), first = "
                + condition
                + " ? all / 2 : 0; write(call, writes(fenced, batch.writeId(), batch.changes().subList(0, first))); write(call, writes(fenced, batch.writeId(), batch.changes().subList(first, all)));");
  }

  /** Gives one of the adapter's writes other options if a condition holds. */
  private static Mutant weakened(Mutant mutant, String write, String condition, String options) {
    return mutant
        .edit(
            "support/embedded/OrderedStore.java",
            "interface OrderedStore {",
            "interface OrderedStore { ThreadLocal<Boolean> WEAK = ThreadLocal.withInitial(() -> false);")
        .edit(
            ENTRIES,
            write,
            "OrderedStore.WEAK.set(" + condition + ");" + write + "OrderedStore.WEAK.remove();")
        .edit(STORE, "db.write(synced,", "db.write(WEAK.get() ? " + options + " : synced,");
  }

  /** Reads each entry of a page at an instant of its own if a condition holds. */
  private static Mutant tornPage(Mutant mutant, String condition) {
    return mutant.edit(
        ENTRIES,
        PAGE,
        """
        Page page = page(call, view, space, request);
        return !(%s) ? page : new Page(page.entries().stream()
            .map(old -> store.read(now -> space.get(now, old.key()))).filter(Objects::nonNull)
            .map(now -> new Entry(now.key(), now.writeId(), request.fetch().of(now.value()))).toList(), page.more());
        """
            .formatted(condition));
  }

  /** Checks the revisions of a batch before it takes its locks if a condition holds. */
  private static Mutant earlyFence(Mutant mutant, String condition) {
    return mutant
        .edit(
            ENTRIES,
            "return " + LOCKS,
            "Fenced early = store.read(now -> Fenced.in(now, batch.tables())); return " + LOCKS)
        .edit(ENTRIES, "apply(call, view, batch)", "apply(call, view, batch, early)")
        .edit(
            ENTRIES,
            "View view, Batch batch) { Fenced fenced =",
            "View view, Batch batch, Fenced early) { Fenced fenced = " + condition + " ? early :");
  }

  /** Takes a failed read for the end of a snapshot if a condition holds. */
  private static Mutant quietEnd(Mutant mutant, String condition) {
    return mutant.edit(
        SNAPSHOTS,
        "catch (TransientException e)",
        "catch (io.stillpoint.api.error.InternalException e) { if ("
            + condition
            + ") { return new Page(new ArrayDeque<>(), true); } throw e; } catch (TransientException e)");
  }

  private static List<Mutant> general() {
    return List.of(
        of(
                "the end of a backward range is inclusive",
                "Models#behavesLikeReferenceModel",
                "DDB-3/model-entries")
            .edit(SPACE, "key(end);", "range.backwards() ? key(end).next() : key(end);"),
        weakened(
            of(
                "a load skips the log",
                "Crashes#survivesCrashDuringAndAfterEveryCall",
                "DDB-12/power-loss"),
            LOAD,
            "true",
            NO_LOG),
        of("a table's deletion skips the log", "Durability#keepsCallWhenKilled", "DDB-12/kill")
            .edit(
                STORE,
                "db.write(synced,",
                "db.write(writes.get(0).value() == null && writes.get(0).key().at(0) == 't' ? "
                    + NO_LOG
                    + " : synced,"),
        weakened(
            of(
                "a commit skips the log",
                "Crashes#survivesCrashDuringAndAfterEveryCall",
                "DDB-12/power-loss"),
            COMMIT,
            "true",
            NO_LOG),
        weakened(
            of(
                "a commit is not synced",
                "Crashes#survivesCrashDuringAndAfterEveryCall",
                "DDB-12/power-loss"),
            COMMIT,
            "true",
            NO_SYNC),
        of(
                "an alter is lost by a clean restart",
                "Durability#keepsEveryCallAcrossRestart",
                "DDB-12/restart")
            .edit(
                GUARD,
                "private boolean closed;",
                "private boolean closed; volatile List<Write> undo = List.of();")
            .edit(GUARD, "store.close();", "store.write(undo); store.close();")
            .edit(
                CATALOG,
                "return save(call, view, old.stored()",
                "store.undo = List.of(new Write(Layout.table(expected.table()), old.encode())); return save(call, view, old.stored()"),
        weakened(
                of(
                    "a commit is synced after it returns",
                    "Crashes#syncsEachOfConcurrentCommits",
                    "DDB-12/power-loss"),
                COMMIT,
                "true",
                NO_SYNC)
            .edit(
                ENTRIES,
                "return outcome;",
                "java.util.concurrent.CompletableFuture.runAsync(() -> store.write(List.of(new Write(Bytes.utf8(\"x\"), null)))); return outcome;"),
        of(
                "a batch is written one table at a time",
                "Atomicity#readsBatchAcrossTablesAndSpacesAtOneInstant",
                "DDB-11/torn-read")
            .edit(
                ENTRIES,
                COMMIT,
                "batch.changes().stream().collect(java.util.stream.Collectors.groupingBy(Change::table)).values().forEach(part -> write(call, writes(fenced, batch.writeId(), part)));"),
        of(
                "a large batch is written in chunks",
                "Crashes#survivesCrashDuringAndAfterEveryCall",
                "DDB-12/torn-by-crash")
            .edit(
                ENTRIES,
                COMMIT,
                "for (int i = 0, n = batch.changes().size(); i < n; i += 1000) { write(call, writes(fenced, batch.writeId(), batch.changes().subList(i, Math.min(n, i + 1000)))); }"),
        tornPage(
            of("a page is not of one instant", atomicity(Shape.SMALL), "DDB-3/torn-page"), "true"),
        earlyFence(
            of(
                "a commit checks the revision before it takes the lock",
                "Fences#appliesNoStaleCommitAfterAlter",
                "DDB-5/late-write"),
            "true"),
        of(
                "a load checks the revision before it takes the lock",
                "Fences#appliesNoStaleWriteAfterAlter",
                "DDB-5/late-write")
            .edit(ENTRIES, "Space target = store.read(view -> space(view, table, number));", "")
            .edit(
                ENTRIES,
                "List<Bytes> loaded =",
                "Space target = store.read(view -> space(view, table, number)); List<Bytes> loaded ="),
        of(
                "a read checks the revision before its snapshot",
                "Fences#showsStaleReaderNothingNewer",
                "DDB-5/late-read")
            .edit(
                ENTRIES,
                "try (View view = store.view()) { Fenced fenced = Fenced.in(view, tables).requireCurrent();",
                "Fenced fenced = store.read(now -> Fenced.in(now, tables)).requireCurrent(); try (View view = store.view()) {"),
        of(
                "a commit checks its expectations without the lock",
                "Histories#producesLinearizableHistories",
                "DDB-11/linearizable")
            .edit(ENTRIES, LOCKS, "locks.holding(call, tables, List.of(),"),
        quietEnd(
            of(
                "an iterator's error ends a snapshot normally",
                "DiskErrors#neverTakesFailedReadForAbsence",
                "RT-6/error-as-absence"),
            "true"),
        of(
                "an iterator's error ends a range normally",
                "DiskErrors#neverTakesFailedReadForAbsence",
                "RT-6/error-as-absence")
            .edit(STORE, "cursor.status();", ""),
        of(
                "a failed write is reported as transient",
                "DiskErrors#reportsTrueOutcomeOfFailedWrite",
                "DDB-12/error-as-transient")
            .edit(GUARD, "new OutcomeUnknownException(", "new TransientException(")
            .edit(CALLS, "writing = true;", ""),
        of(
                "the definition is read outside the snapshot",
                "Instants#readsDefinitionAndEntriesAtOneInstant",
                "CONF-2/one-instant")
            .edit(SNAPSHOTS, NAMED, "early")
            .edit(
                SNAPSHOTS,
                "View view = store.view();",
                "var early = store.read(now -> Table.named(now, account, name)); View view = store.view();"),
        of(
                "the definition is read after the snapshot has begun",
                "Instants#readsDefinitionAndEntriesAtOneInstant",
                "CONF-2/one-instant")
            .edit(SNAPSHOTS, NAMED, "store.read(now -> Table.named(now, account, name))"),
        of(
                "an EXCLUSIVE database admits a second instance",
                "Exclusive#rejectsSecondClassLoader",
                "DDB-12/one-loader")
            .edit(
                FOLDER_LOCK,
                "System.getProperties().putIfAbsent(lock.property, \"owned\") != null",
                "false")
            .edit(FOLDER_LOCK, "lock.channel.tryLock() == null", "false"));
  }
}
