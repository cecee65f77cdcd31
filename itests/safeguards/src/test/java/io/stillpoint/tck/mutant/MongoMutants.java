package io.stillpoint.tck.mutant;

import java.util.List;
import java.util.stream.Stream;

/** Defects in the MongoDB backend's snapshots, transactions and error handling. */
final class MongoMutants {
  private static final String CONTRACT = "MongoContractTest$";
  private static final String PAUSED_OPEN =
      CONTRACT + "PausedOpens#staysConsistentWhenPausedAfterDefinition";
  private static final String ISOLATION = CONTRACT + "Isolation#isolatesItemsFromLaterWrites";
  private static final String COMMITS = "io.stillpoint.mongodb.CommitFaultsTest#";
  private static final String QUERIES = "io.stillpoint.mongodb.QueryTest#";
  private static final String SNAPSHOT_FAULTS = "io.stillpoint.mongodb.SnapshotFaultsTest#";
  private static final String SHARDED = "io.stillpoint.mongodb.ShardedTest#";
  private static final String SNAPSHOT = "snapshot/MongoSnapshot.java";
  private static final String SNAPSHOTS = "snapshot/MongoSnapshots.java";
  private static final String DATABASE = "database/Database.java";
  private static final String WRITE_SET = "storage/WriteSet.java";

  private MongoMutants() {}

  static List<Mutant> all() {
    return Stream.of(snapshots(), commits(), sharding()).flatMap(mutants -> mutants).toList();
  }

  private static Mutant mutant(String name, String target, String id) {
    return new Mutant(MutantModule.MONGODB, name, List.of(), target, id);
  }

  private static Stream<Mutant> snapshots() {
    return Stream.of(
        mutant("items read outside the snapshot", ISOLATION, "CONF-1/version")
            .edit(SNAPSHOT, "ReadView.at(database, time,", "ReadView.at(database, null,"),
        mutant(
                "index definitions read outside the snapshot",
                PAUSED_OPEN,
                "CONF-2/index-without-write")
            .edit(
                SNAPSHOTS,
                "new Definition(record,",
                "new Definition(database.read(true, Deadline.after(java.time.Duration.ofSeconds(9)), now -> Catalog.findByName(now, account, name).get()),")
            .edit(SNAPSHOT, "!Fence.holds(reader, record)", "false"),
        mutant("pause outside the read window", PAUSED_OPEN, "CONF-2/second-write")
            .edit(
                SNAPSHOTS,
                "Runnable releasePermit",
                "steps.afterDefinitionRead(); Runnable releasePermit"),
        mutant("page size ignored", ISOLATION, "CONF-1/paged")
            .edit(SNAPSHOT, "pageEntries, PAGE_BYTES", "9999, PAGE_BYTES"),
        mutant(
                "counter counts every find",
                CONTRACT + "Hooks#countsOnlySnapshotFetches",
                "MONGO-5/counter")
            .edit(
                "hooks/MongoHooks.java",
                "if (isSnapshotFetch(command))",
                "if (command.containsKey(\"find\"))"),
        mutant(
                "description loses a field",
                CONTRACT + "Descriptions#reportsDefinitionFromCatalog",
                "CONF-3/description")
            .edit(
                SNAPSHOT,
                "super(record.table(),",
                "super(record.table().altered(record.table().revision(), io.stillpoint.api.bytes.Bytes.utf8(record.table().document().utf8().replace(\"true\", \"false\")), record.table().spaces()),"),
        mutant(
                "missing collection taken for the end",
                SNAPSHOT_FAULTS + "distinguishesMissingCollectionFromEnd",
                "MONGO-3/error")
            .edit(SNAPSHOT, "!Fence.holds(reader, record)", "false"),
        mutant(
                "damaged document skipped",
                SNAPSHOT_FAULTS + "endsAtDamagedDocument",
                "MONGO-3/error")
            .edit(
                "entry/EntryScan.java",
                "Entry entry =",
                "if (!stored.isBinary(\"v\")) continue; Entry entry ="));
  }

  private static Stream<Mutant> sharding() {
    String barriers = SHARDED + "needsConfirmationFromEachShardThatConsistentReadUses";
    return Stream.of(
        mutant("snapshot asks only the catalog's shard", barriers, "MONGO-7/shard-barrier")
            .edit(SNAPSHOTS, "askAllShards(reader, accountId, tableName, deadline)", "{}"),
        mutant(
                "commit without recovery token",
                SHARDED + "learnsOutcomeOfCommitFromOtherRouter",
                "MONGO-7/other-router")
            .edit("database/Transaction.java", "recoveryToken != null", "false"),
        mutant(
                "outbox read from one shard",
                SHARDED + "readsAndDeletesOutboxOnAllShards",
                "MONGO-7/whole-outbox")
            .edit("database/ShardKey.java", "&& !isPlacedWithOwner(collection, id)", ""),
        mutant(
                "guarded entry taken for absent",
                SHARDED + "detectsEntryThatItsOwnerGuards",
                "MONGO-7/guarded-check")
            .edit(
                WRITE_SET,
                "findByIds(record.collection(), guarded)",
                "findByIds(\"none\", guarded)"),
        mutant("abort after commit", SHARDED + "neverAbortsAfterSendingCommit", "MONGO-7/no-abort")
            .edit("database/Transaction.java", "commitAttempts == 0", "true"),
        mutant(
                "creator ignores its lost reservation",
                SHARDED + "dropsCollectionOfAbandonedCreationAndRejectsItsCreator",
                "MONGO-7/slow-creator")
            .edit("catalog/Catalog.java", "ShardKey.isUsedBy(record.collection())", "false"));
  }

  private static Stream<Mutant> commits() {
    return Stream.of(
        mutant("no journal", COMMITS + "commitsWithJournaledMajority", "MONGO-4/write-concern")
            .edit(DATABASE, "\"j\", true", "\"j\", false"),
        mutant(
                "write concern error ignored",
                COMMITS + "reportsUnconfirmedCommitAsUnknown",
                "DDB-12/unconfirmed")
            .edit(DATABASE, "reply.containsKey(\"writeConcernError\")", "false"),
        mutant(
                "unconfirmed transaction repeated",
                COMMITS + "confirmsCommitWithoutRepeatingItsChanges",
                "DDB-12/applied-once")
            .edit(
                "database/Transaction.java", "return e instanceof", "return true || e instanceof"),
        mutant(
                "failed call still commits",
                COMMITS + "neverAppliesCallThatFailedBeforeCommit",
                "DDB-12/transient-is-final")
            .edit("database/Call.java", "committing = !failed", "committing = true"),
        mutant(
                "fence only read",
                COMMITS + "rejectsWriterThatStartedBeforeAlter",
                "DDB-5/paused-writer")
            .edit("catalog/Fence.java", "\"writes\", 1L", "\"revision\", 0L"),
        mutant(
                "checked absent key not written",
                COMMITS + "detectsInsertOfCheckedKey",
                "DDB-11/checked-key")
            .edit(WRITE_SET, "addPlaceholder(updates, id);", ""),
        mutant(
                "absent index entry deleted without a conflict",
                COMMITS + "deletesIndexEntryThatWasInsertedMeanwhile",
                "DDB-11/deleted-key")
            .edit(WRITE_SET, "!presumed.isEmpty()", "false"),
        mutant(
                "checked present key not written",
                COMMITS + "detectsDeleteOfCheckedKey",
                "DDB-11/checked-key")
            .edit(WRITE_SET, "updates.add(touch(id), id, Bytes.EMPTY);", ""),
        mutant(
                "lock returns an entry that is not durable",
                COMMITS + "locksOnlyEntriesThatMajorityHas",
                "DDB-12/lock-durable")
            .edit("storage/KeyLocker.java", "awaitDurable(entries);", ""),
        mutant(
                "grouped query ignores the fence",
                QUERIES + "rejectsQueryAtOldRevision",
                "DDB-5/grouped-query")
            .edit("storage/QueryReader.java", "tables.check(documents.get(fence), record);", ""),
        mutant(
                "long query continues at a later instant",
                QUERIES + "continuesLongPageAtSameInstant",
                "DDB-11/resumed-query")
            .edit("storage/QueryReader.java", "database, reply.time(),", "database, null,"),
        mutant(
                "batch ignores its group's changes",
                COMMITS + "groupsQueuedBatchesAndIsolatesTheirFailures",
                "DDB-11/within-group")
            .edit(WRITE_SET, "if (changed.containsKey(id)) { return changed.get(id); }", ""),
        mutant(
                "no read barrier",
                COMMITS + "needsMajorityForWritesAndConsistentReads",
                "DDB-12/read-barrier")
            .edit(DATABASE, "consistent && canFailOver()", "false"));
  }
}
