package io.stillpoint.tck.mutant;

import java.util.List;
import java.util.stream.Stream;

/**
 * Defects of the kinds that ordinary tests miss. {@link DetectionRateTest} requires the TCK to find
 * each in every run.
 */
final class ElusiveMutants {
  private static final String STORAGE = "hooks/RocksStorage.java";
  private static final String FIELD = "private volatile boolean stopped;";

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
            .edit(
                STORAGE,
                "for (; cursor.isValid() && entries.size() < limit; step.run()) {",
                "for (int examined = 0; cursor.isValid() && entries.size() < limit"
                    + " && (range.segment() == null || examined++ < 10_000); step.run()) {"),
        ofRocks(
                "the greatest page size overflows",
                "Extremes#acceptsExtremePageLimits",
                "DDB-3/extreme-limits")
            .edit(STORAGE, "request.maxEntries() + 1L", "request.maxEntries() + 1"),
        ofRocks(
                "a deadline in 30 days overflows",
                "Extremes#acceptsDistantDeadlines",
                "DDB-12/distant-deadline")
            .edit(
                STORAGE,
                "stopped || deadline.hasPassed()",
                "stopped || (int) (deadline.remainingNanos() / 1_000_000) <= 0"));
  }

  private static List<Mutant> fastPaths() {
    String forgetAll = "db.write(how, write); records.clear();";
    return List.of(
        ofRocks(
                "a read cache is filled just after the lock is released",
                "FastPaths#readsWriteThatOvertookEarlierRead",
                "DDB-11/stale-read")
            .edit(
                STORAGE,
                FIELD,
                FIELD
                    + """
                    private final java.util.Map<ReadKey, List<Entry>> cache = new ConcurrentHashMap<>();
                    private List<Entry> cached(List<TableRevision> tables, ReadKey at, Deadline deadline) {
                      call(deadline, () -> { requireCurrent(latest, tables); return null; });
                      List<Entry> entry = cache.get(at);
                      if (entry == null) {
                        entry = locked(deadline, () -> Arrays.asList(lookUp(latest, at.table(), at.space(), at.key())));
                        cache.put(at, entry);
                      }
                      return entry;
                    }
                    """)
            .edit(STORAGE, "db.write(how, write);", "db.write(how, write); cache.clear();")
            .edit(
                STORAGE,
                "List<ReadKey> keys, boolean consistent, Deadline deadline) {",
                "List<ReadKey> keys, boolean consistent, Deadline deadline) { if (keys.size() == 1)"
                    + " { return calls.submit(deadline, () -> cached(tables, keys.get(0), deadline)); }"),
        ofRocks(
                "a single unconditional put takes no lock",
                "FastPaths#keepsWriteThatOvertookConditionalWrite",
                "DDB-11/lost-write")
            .edit(
                STORAGE,
                "return locked(deadline, () -> apply(batch));",
                "Change first = batch.changes().get(0); return batch.changes().size() == 1"
                    + " && first.kind() == Change.Kind.PUT"
                    + " && first.expectation().equals(io.stillpoint.api.storage.Expectation.any())"
                    + " ? call(deadline, () -> apply(batch)) : locked(deadline, () -> apply(batch));"),
        ofRocks(
                "a cache of catalog records is filled without the lock",
                "FastPaths#describesAlterThatOvertookEarlierCall",
                "DDB-5/stale-record")
            .edit(
                STORAGE,
                FIELD,
                FIELD
                    + "private final java.util.Map<TableId, Optional<StoredTable>> records"
                    + " = new ConcurrentHashMap<>();")
            .edit(STORAGE, "db.write(how, write);", forgetAll)
            .edit(
                STORAGE,
                "return call(deadline, () -> find(latest, table));",
                "Optional<StoredTable> found = records.get(table); if (found == null) {"
                    + " found = call(deadline, () -> find(latest, table)); records.put(table, found); }"
                    + " return found;"));
  }

  /** Each of these versions agrees with itself. */
  private static List<Mutant> upgrades() {
    String upgrade = "Upgrades#readsAndChangesDataOfPreviousVersion";
    return List.of(
        ofRocks("a new version encodes sort keys differently", upgrade, "VEND-2/upgrade")
            .edit(
                STORAGE,
                "key.joined()",
                "new EntryKey(key.partition(), Bytes.utf8(\"s\").concat(key.sort())).joined()")
            .edit(
                STORAGE,
                "if (range.segment() == null ||",
                "key = new EntryKey(key.partition(), key.sort().slice(1, key.sort().length())); if (range.segment() == null ||"),
        ofRocks("a new version stores only the change log elsewhere", upgrade, "VEND-2/upgrade")
            .edit(STORAGE, "putInt(space)", "putInt(space == 6 ? 7 : space)"),
        ofRocks(
                "a new version reads both formats of a definition, but writes the new one",
                "Upgrades#leavesDataThatPreviousVersionReads",
                "VEND-2/rollback")
            .edit(STORAGE, "Collectors.joining(\",\")", "Collectors.joining(\";\")")
            .edit(STORAGE, "parts[4].split(\",\")", "parts[4].split(\"[,;]\")"));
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
            .edit(STORAGE, "setSync(true)", "setSync(!Boolean.getBoolean(\"mutant.noSync\"))"));
  }
}
