package io.stillpoint.backup.mutant;

import io.stillpoint.tck.mutant.Mutant;
import java.util.List;

/**
 * Mutants that lose or repeat changes in archives, or in the streams of deleted and restored
 * tables.
 */
final class ArchiveMutants {
  private static final String ARCHIVE = "io.stillpoint.backup.continuous.ArchiverTest#";

  private static final String IDLE = "io.stillpoint.backup.IdleTableTest#";

  private static final String CUT = "io.stillpoint.backup.continuous.CutTest#";
  private static final String ONE_CUT = "io.stillpoint.backup.OneCutTest#";

  private ArchiveMutants() {}

  static List<Mutant> all() {
    return List.of(
        Mutant.ofEngine(
                "cuts by the times of the logs",
                CUT + "keepsBatchThatOneLogHasAfterTheTime",
                "BKP-15/whole")
            .edit("backup/continuous/RecoveryWindow.java", "stable(cut.horizon())", "null"),
        Mutant.ofEngine(
                "keeps a batch that an archive lacks",
                CUT + "endsBeforeBatchThatAnArchiveLacks",
                "BKP-15/whole")
            .edit("backup/continuous/CutCheck.java", "state.time() >= judgedFrom", "false"),
        Mutant.ofEngine(
                "keeps an item without its earlier deletion",
                CUT + "keepsNoItemWhoseEarlierDeletionIsLeftOut",
                "BKP-15/whole")
            .edit("backup/continuous/CutCheck.java", "keptLate.getOrDefault(item, cut)", "cut"),
        Mutant.ofEngine(
                "lets a lagging archive cost the others their data",
                ONE_CUT + "asksBeforeLaggingArchiveCostsOtherTablesTheirData",
                "BKP-15/lag")
            .edit("backup/recovery/RecoveryCut.java", "losesMuch(cut, member))", "false)"),
        Mutant.ofEngine(
                "names a batch's tables before the upgrade is finalized",
                ONE_CUT + "callsTheCutApproximateBeforeTheUpgradeIsFinalized",
                "BKP-15/approximate")
            .edit(
                "item/write/ChangeRecordContributor.java",
                "DataFormat.BATCH_TABLES",
                "DataFormat.ORIGINAL"),
        Mutant.ofEngine(
                "overlooks the write notices of other servers",
                IDLE + "archivesWriteOfServerThatDiesAfterItsCommit",
                "OPS-18/restored")
            .edit(
                "catalog/NoticeBoard.java",
                "open.addAll(listed.open());",
                "if (entry.key().equals(ownKey)) { open.addAll(listed.open()); }"),
        Mutant.ofEngine(
                "overlooks the closed notices of other servers",
                IDLE + "runsEachTaskOnceForServerThatDiesAfterClosingItsNotice",
                "OPS-18/restored")
            .edit("catalog/NoticeBoard.java", "closures.addAll(listed.closed());", ""),
        Mutant.ofEngine(
                "commits a pass before its files are stored",
                ARCHIVE + "failsPassWhoseFirstFileWasNotStored",
                "NET-2/stored")
            .edit("backup/continuous/ArchivePass.java", "uploads.forEach(Stages::await);", ""),
        Mutant.ofEngine(
                "acknowledges a write that has outlasted its notice",
                IDLE + "archivesWriteOfServerThatWasPausedUntilItsNoticeHadGone",
                "OPS-18/restored")
            .edit("catalog/WriteNotices.java", "isCovered(Duration.ZERO)", "!notices.isEmpty()"),
        Mutant.ofEngine(
                "keeps items that were copied before a failover",
                ARCHIVE + "omitsWriteThatIsLostInFailoverThatFailsNoCall",
                "BKP-12/reconnected")
            .edit(
                "backup/continuous/ArchivePass.java",
                "periods.forEach(ServingPeriod::requireUnbroken);",
                ""),
        Mutant.ofEngine(
                "claims a time that is not archived",
                ARCHIVE + "claimsOnlyWhatStoreHoldsAndLosesNothingInOutage",
                "DDB-6/latest")
            .edit(
                "backup/continuous/ArchivePass.java",
                "latest = record.time();",
                "latest = WriteTimes.of(Instant.now());"),
        Mutant.ofEngine(
                "drops a table before its stream is saved",
                "io.stillpoint.backup.DeletedStreamTest#staysReadableDuringDeletionAndAcrossRestart",
                "DDB-6/deleted-stream")
            .edit(
                "table/lifecycle/TableDeletion.java",
                "streams.save(sealed, slice, deadline)",
                "true"),
        Mutant.ofEngine(
                "continues an archive after a database restore",
                ARCHIVE + "startsAnotherArchiveAfterDatabaseIsRestored",
                "DDB-6/fork")
            .edit("backup/continuous/Archiver.java", "isStoreAhead(archive, published)", "false"),
        Mutant.ofEngine(
                "archives from the head of the log after a rollback",
                ARCHIVE + "restoresTimesBetweenRollbackAndNextPass",
                "DDB-6/restored")
            .edit("backup/continuous/Archiver.java", "archive.branchedAt() != null", "false"),
        Mutant.ofEngine(
                "reuses sequence numbers after a rollback",
                "io.stillpoint.backup.StreamResumeTest#neverReusesNumbersOrSkipsWritesAfterRollback",
                "DDB-6/reused")
            .edit("changelog/SequencerPass.java", "Chunk.newNonce()", "Chunk.NO_NONCE")
            .edit("changelog/stream/Shard.java", "record.time() / MICROS_PER_TICK", "0"),
        Mutant.ofEngine(
                "restores superseded versions",
                ARCHIVE + "keepsRecoveryPeriodAndDeletesOlderFiles",
                "DDB-6/restored")
            .edit("backup/continuous/LatestVersions.java", "live.clear(superseded);", ""),
        Mutant.ofEngine(
                "logs a record that is revived after trimming",
                ARCHIVE + "ignoresRecordsRevivedAfterLogIsTrimmed",
                "DDB-6/restored")
            .edit("changelog/Sequencer.java", "Math.min(horizon, head.mark())", "horizon"));
  }
}
