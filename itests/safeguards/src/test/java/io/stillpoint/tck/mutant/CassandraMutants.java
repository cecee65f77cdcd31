package io.stillpoint.tck.mutant;

import java.util.List;

/** Defects in the Cassandra backend's commit protocol. */
final class CassandraMutants {
  private CassandraMutants() {}

  private static Mutant mutant(String name, String test, String id) {
    return mutant(name, "CommitFaults", test, id);
  }

  private static Mutant mutant(String name, String cases, String test, String id) {
    return new Mutant(
        MutantModule.CASSANDRA, name, List.of(), "CassandraContractTest$" + cases + "#" + test, id);
  }

  private static Mutant direct(String name, String test, String id) {
    return mutant(name, "DirectWrites", test, id);
  }

  static List<Mutant> all() {
    return List.of(
        mutant("fence raises no epoch", "fenceRejectsPausedWriter", "DDB-5/paused-writer")
            .edit(
                "commit/CommitProtocol.java",
                "commits.raise(row.server(), row.epoch(), deadline);",
                ""),
        mutant(
                "fence leaves committed batches",
                "fenceFinishesCommittedBatch",
                "DDB-5/fence-finishes")
            .edit("commit/CommitProtocol.java", "finisher.recover(batch, locked, deadline);", ""),
        mutant("reads ignore locks", "readerFinishesCommittedBatchOfCrashedWriter", "DDB-11/faults")
            .edit("commit/CommitProtocol.java", "resolver.resolve(row, deadline)", "row"),
        mutant(
                "derived writes take the time of sending",
                "ignoresRequestThatArrivesAfterLaterWrite",
                "DDB-11/faults")
            .edit(
                "commit/DerivedWrite.java",
                "\"UPDATE %s USING TIMESTAMP ? SET entry = ?\"",
                "\"UPDATE %s SET entry = ?\"")
            .edit("commit/DerivedWrite.java", "List.of(time, cell)", "List.of(cell)"),
        mutant(
                "consumer deletes any version",
                "pausedConsumerKeepsNewerQueueEntry",
                "RT-5/queue-version")
            .edit("storage/IntentBuilder.java", "version.writeTime()", "DerivedWrite.LOCK_TIME"),
        mutant(
                "retired row counts as an abort",
                "reportsUnknownIfCommitRowWasRetiredBeforeTheReply",
                "DDB-12/retired")
            .edit("commit/Decider.java", "decision.batch() != null && row == null", "false"),
        mutant(
                "group lists its rejected batches",
                "Groups",
                "recoversOnlyBatchesWhoseExpectationsHeld",
                "DDB-11/group-mismatch")
            .edit("commit/CommitProtocol.java", "intentsOf(accepted)", "intentsOf(batches)"),
        mutant(
                "group commits a withdrawn batch",
                "Groups",
                "leavesOutBatchThatExpiresWhileItsGroupLocks",
                "DDB-12/group-expiry")
            .edit("commit/PendingBatch.java", "claimed = isOpen();", "claimed = true;"),
        mutant(
                "caller withdraws a claimed batch",
                "Groups",
                "reportsUnknownForBatchThatExpiresAfterItsGroupCommitted",
                "DDB-12/group-claim")
            .edit("commit/PendingBatch.java", "if (!claimed)", "if (true)"),
        direct("fence revokes nothing", "fenceRejectsPausedWrite", "DDB-5/direct-fence")
            .edit("commit/CommitProtocol.java", "pending.owns(write.row())", "false"),
        direct(
                "recovery revokes nothing",
                "peerRevokesWriteOfUnresponsiveServer",
                "DDB-5/direct-recovery")
            .edit("commit/CommitRecovery.java", "direct.revoke(abandoned, deadline);", ""),
        direct("direct write ignores locks", "neverOverwritesLockedRow", "DDB-11/direct-lock")
            .edit("commit/RowWrite.java", "LockSet.UNLOCKED", "\"lock != 0x00\""),
        direct(
                "lost direct write is not revoked",
                "ignoresWriteThatArrivesAfterItsRetry",
                "DDB-12/direct-late")
            .edit(
                "commit/DirectWrites.java",
                "resolve(announcement, Attempt.withGracePeriod(deadline))",
                "false"),
        direct(
                "revocation ignores the receipt",
                "doesNotRepeatOverwrittenWriteAfterLostReply",
                "DDB-12/receipt")
            .edit(
                "commit/DirectWrites.java",
                "List.of(announcement.receiptKey(),",
                "List.of(newReceiptKey(),"),
        direct(
                "abandoned write leaves the list",
                "fenceRejectsAbandonedWrite",
                "DDB-5/direct-abandoned")
            .edit(
                "commit/DirectWrites.java",
                "throw new OutcomeUnknownException(",
                "decider.finished(announcement.attempt()); throw new OutcomeUnknownException("),
        direct(
                "abandoned write shares its receipt key",
                "abandonedWriteSparesReceiptOfNextWrite",
                "DDB-12/receipt-key")
            .edit("commit/DirectWrites.java", "receiptKey = newReceiptKey(); throw", "throw"));
  }
}
