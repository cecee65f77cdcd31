package io.stillpoint.tck.mutant;

import static io.stillpoint.tck.mutant.RocksMutants.CALLS;
import static io.stillpoint.tck.mutant.RocksMutants.ENTRIES;
import static io.stillpoint.tck.mutant.RocksMutants.GUARD;
import static io.stillpoint.tck.mutant.RocksMutants.LOCKS;
import static io.stillpoint.tck.mutant.RocksMutants.SPACE;
import static io.stillpoint.tck.mutant.RocksMutants.STORE;

import java.util.List;
import java.util.stream.Stream;

/**
 * Defects of the kinds that ordinary tests miss. {@link DetectionRateTest} requires the TCK to find
 * each in every run.
 */
final class ElusiveMutants {
  private static final String TABLE = "support/embedded/Table.java";

  private ElusiveMutants() {}

  static List<Mutant> all() {
    return Stream.of(extremes(), fastPaths(), upgrades(), twoInstances(), silentChecks())
        .flatMap(List::stream)
        .toList();
  }

  private static Mutant ofRocks(String name, String test, String id) {
    return new Mutant(MutantModule.ROCKSDB, name, List.of(), "RocksContractTest$" + test, id);
  }

  private static List<Mutant> extremes() {
    return List.of(
        ofRocks(
                "a segment's page gives up after examining 10,000 entries",
                "Extremes#readsAndRemovesLargeSpace",
                "DDB-3/model-entries")
            .edit(ENTRIES, "PageBuilder page =", "int[] examined = {0}; PageBuilder page =")
            .edit(
                ENTRIES,
                "return (segment != null",
                "if (segment != null && examined[0]++ >= 10_000) { return false; } return (segment != null"),
        ofRocks(
                "the greatest page size overflows",
                "Extremes#acceptsExtremePageLimits",
                "DDB-3/extreme-limits")
            .edit(
                ENTRIES,
                "PageBuilder page =",
                "if (request.maxEntries() + 1 < 0) { return new Page(List.of(), false); } PageBuilder page ="),
        ofRocks(
                "a deadline in 30 days overflows",
                "Extremes#acceptsDistantDeadlines",
                "DDB-12/distant-deadline")
            .edit(
                CALLS,
                "deadline.hasPassed()",
                "(int) (deadline.remainingNanos() / 1_000_000) <= 0"));
  }

  private static List<Mutant> fastPaths() {
    return List.of(
        ofRocks(
                "a read cache is filled just after the lock is released",
                "FastPaths#readsWriteThatOvertookEarlierRead",
                "DDB-11/stale-read")
            .edit(
                GUARD,
                "private boolean closed;",
                "private boolean closed; final java.util.Map<Object, List<io.stillpoint.api.storage.Entry>> cache = new ConcurrentHashMap<>();")
            .edit(GUARD, "store.write(writes);", "store.write(writes); cache.clear();")
            .edit(
                ENTRIES,
                "List<ReadKey> keys) {",
                """
                List<ReadKey> keys) {
                  if (keys.size() > 1) {
                    return uncached(tables, keys);
                  }
                  store.read(now -> Fenced.in(now, tables)).requireCurrent();
                  List<Entry> entry = store.cache.get(keys);
                  if (entry == null) {
                    entry = uncached(tables, keys);
                    store.cache.put(keys, entry);
                  }
                  return entry;
                }
                private List<Entry> uncached(List<TableRevision> tables, List<ReadKey> keys) {
                """),
        ofRocks(
                "a single unconditional put takes no lock",
                "FastPaths#keepsWriteThatOvertookConditionalWrite",
                "DDB-11/lost-write")
            .edit(
                ENTRIES,
                LOCKS,
                "locks.holding(call, tables, keys.size() == 1 && batch.changes().get(0).kind() == Change.Kind.PUT && batch.changes().get(0).expectation().equals(Expectation.any()) ? List.of() : keys,"),
        ofRocks(
                "a cache of catalog records is filled without the lock",
                "FastPaths#describesAlterThatOvertookEarlierCall",
                "DDB-5/stale-record")
            .edit(
                GUARD,
                "private boolean closed;",
                "private boolean closed; final java.util.Map<Object, Optional<Table>> cache = new ConcurrentHashMap<>();")
            .edit(GUARD, "store.write(writes);", "store.write(writes); cache.clear();")
            .edit(
                "support/embedded/EmbeddedStorage.java",
                "store.read(view -> Table.find(view, table)).map(Table::stored)",
                "{ Optional<Table> found = store.cache.get(table); if (found == null) { found = store.read(view -> Table.find(view, table)); store.cache.put(table, found); } return found.map(Table::stored); }"));
  }

  /** Each of these versions agrees with itself. */
  private static List<Mutant> upgrades() {
    String upgrade = "Upgrades#readsAndChangesDataOfPreviousVersion";
    return List.of(
        ofRocks("a new version encodes sort keys differently", upgrade, "VEND-2/upgrade")
            .edit(
                SPACE,
                "key.joined()",
                "new EntryKey(key.partition(), Bytes.utf8(\"s\").concat(key.sort())).joined()")
            .edit(
                SPACE,
                "return visitor.test",
                "key = new EntryKey(key.partition(), key.sort().slice(1, key.sort().length())); return visitor.test"),
        ofRocks("a new version stores only the change log elsewhere", upgrade, "VEND-2/upgrade")
            .edit(
                TABLE,
                "return space;",
                "return number == 6 ? new Space(space.id() + (1L << 40)) : space;"),
        ofRocks(
                "a new version reads both formats of a definition, but writes the new one",
                "Upgrades#leavesDataThatPreviousVersionReads",
                "VEND-2/rollback")
            .edit(TABLE, "stored.id().toString()", "\";\" + stored.id()")
            .edit(
                TABLE,
                "TableId.of(in.readUTF())",
                "TableId.of(in.readUTF().replace(\";\", \"\"))"));
  }

  private static List<Mutant> twoInstances() {
    String shared = "PostgresContractTest$SharedStores#";
    return List.of(
        Mutant.ofPostgres(
                "hasOtherServers keeps its default",
                shared + "knowsOfOtherInstanceAndSharesItsEpoch",
                "COORD-7/other-servers")
            .edit(
                "coordination/PostgresCoordination.java",
                "catalog.read(catalog.membership()::hasOtherServers, deadline)",
                "CoordinationStore.super.hasOtherServers(deadline)"),
        Mutant.ofPostgres(
                "a second instance raises the epoch",
                shared + "knowsOfOtherInstanceAndSharesItsEpoch",
                "COORD-7/shared-epoch")
            .edit("database/MembershipLock.java", "boolean alone =", "boolean alone = true |"));
  }

  private static List<Mutant> silentChecks() {
    return List.of(
        Mutant.of(
                "a store without Ownership accepts tokens of an earlier epoch",
                "SqliteFileContractTest$Recoveries#raisesEpochAndFencesTokensOnReopen",
                "COORD-7/owner-fenced")
            .edit(
                "coordination/SqliteCoordination.java",
                "return ownership;",
                "return CoordinationStore.super.ownership();")
            .edit(
                "coordination/FencingTokens.java",
                "token.epoch() == EpochSql.current(connection).number()",
                "true"),
        // Surefire passes -D options to its JVM in the same way: not on the command line.
        ofRocks(
                "a system property of the test JVM turns syncing off",
                "Crashes#survivesSecondCrash",
                "DDB-12/power-loss")
            .edit(
                "hooks/RocksContractTest.java",
                "backend() throws IOException {",
                "backend() throws IOException { System.setProperty(\"mutant.noSync\", \"true\");")
            .edit(STORE, "setSync(true)", "setSync(!Boolean.getBoolean(\"mutant.noSync\"))"));
  }
}
