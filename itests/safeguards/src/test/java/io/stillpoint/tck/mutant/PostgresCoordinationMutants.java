package io.stillpoint.tck.mutant;

import java.util.List;

/** Mutants that each remove one safeguard from PostgreSQL's metadata store. */
final class PostgresCoordinationMutants {
  private static final String TEST = "PostgresContractTest$";
  private static final String ROW_LOCKING = "io.stillpoint.postgres.coordination.RowLockingTest#";
  private static final String EPOCHS = "io.stillpoint.postgres.database.EpochTest#";
  private static final String PROCESSES = "io.stillpoint.tck.process.ProcessesTest#";
  private static final String JOBS = "coordination/PostgresJobs.java";
  private static final String TOKENS = "coordination/FencingTokens.java";
  private static final String OWNERSHIP = "coordination/PostgresOwnership.java";
  private static final String PUBLICATIONS = "coordination/PostgresPublications.java";
  private static final String SOURCES = "coordination/SourceLocks.java";
  private static final String EPOCH = "database/RecoveryEpoch.java";
  private static final String LEASE = TEST + "Jobs#reassignsJobOnlyAfterLeaseExpires";
  private static final String REOPENED = TEST + "Recoveries#raisesEpochAndFencesTokensOnReopen";

  private PostgresCoordinationMutants() {}

  static List<Mutant> all() {
    return List.of(
        Mutant.ofPostgres(
                "synchronous commit is not enforced",
                "io.stillpoint.postgres.database.ConnectionFactoryTest#enforcesSynchronousCommit",
                "DDB-12/synchronous")
            .edit("database/ConnectionFactory.java", "DURABILITY_AND_ISOLATION,", ""),
        Mutant.ofPostgres(
                "sources are read without a lock",
                ROW_LOCKING + "sourceUpdateWaitsForPublication",
                "COORD-2/held")
            .edit(SOURCES, " FOR SHARE OF r", ""),
        Mutant.ofPostgres(
                "absent sources are not locked",
                ROW_LOCKING + "sourceCreationWaitsForPublication",
                "COORD-2/absence-held")
            .edit(SOURCES, "run(session, INSERT_PLACEHOLDERS, absent);", ""),
        Mutant.ofPostgres(
                "source revisions are not compared",
                TEST + "Published#rejectsPublicationWithStaleSource",
                "COORD-2/stale")
            .edit(SOURCES, "if (revision != source.revision()) {", "if (revision < 0) {"),
        Mutant.ofPostgres(
                "publication loses its first part",
                TEST + "Published#publishesAllPartsAtomically",
                "COORD-2/whole")
            .edit(
                PUBLICATIONS,
                "WITH ORDINALITY p (value, number)",
                "WITH ORDINALITY p (value," + " number) WHERE number > 1"),
        Mutant.ofPostgres(
                "publisher's token is not checked",
                TEST + "Owners#rejectsPublicationByFormerOwner",
                "COORD-4/publish-fenced")
            .edit(
                PUBLICATIONS,
                "if (requested.token().isPresent() && !FencingTokens.lockIfCurrent(session, requested.token().get())) {",
                "if (session == null) {"),
        Mutant.ofPostgres(
                "publication does not lock the owner's row",
                ROW_LOCKING + "takeoverWaitsForPublication",
                "COORD-4/publication-held")
            .edit(TOKENS, "\" FOR NO KEY UPDATE\"", "\"\""),
        Mutant.ofPostgres(
                "action does not lock the owner's row",
                ROW_LOCKING + "takeoverWaitsForAction",
                "COORD-4/action-held")
            .edit(TOKENS, "\" FOR NO KEY UPDATE\"", "\"\""),
        Mutant.ofPostgres(
                "actions of one owner are not serialized",
                ROW_LOCKING + "serializesActionsOfOneOwner",
                "COORD-4/order")
            .edit(TOKENS, "\" FOR NO KEY UPDATE\"", "\" FOR SHARE\""),
        Mutant.ofPostgres(
                "takeover does not compare the token",
                TEST + "Owners#letsOneConcurrentTakeoverWin",
                "COORD-4/one-wins")
            .edit(
                OWNERSHIP,
                "WHERE resource = ? AND token = ? AND owner = ? AND epoch = ? AND generation = ?",
                "WHERE resource = ? AND (? <> '' OR owner = ? OR epoch = ? OR generation = ?)"),
        Mutant.ofPostgres(
                "action does not compare the token",
                TEST + "Owners#rejectsActionsOfFormerOwner",
                "COORD-4/fenced")
            .edit(
                TOKENS,
                "\" FROM owners WHERE resource = ? AND token = ? AND epoch = \" + EPOCH",
                "\" FROM owners WHERE resource = ? AND ? <> '' AND epoch = \" + EPOCH"),
        Mutant.ofPostgres(
                "token of a released job stays valid",
                TEST + "Owners#fencesJobTokenOnNextClaim",
                "COORD-4/job-released")
            .edit(TOKENS, "WHERE id = ? AND state = 'CLAIMED' AND", "WHERE id = ? AND"),
        Mutant.ofPostgres(
                "claim neither locks nor rechecks the job",
                TEST + "Jobs#workersCompleteEachJobOnce",
                "COORD-5/claimed-once")
            .edit(JOBS, " FOR UPDATE SKIP LOCKED) AND \"\n          + ELIGIBLE", ")\""),
        Mutant.ofPostgres(
                "update does not compare the revision",
                PROCESSES + "eightProcessesLoseNoUpdate",
                "COORD-1/none-lost")
            .edit(
                "coordination/PostgresKeyValueStore.java",
                "\" WHERE collection = ? AND key = ? AND revision = ?\";\n\n"
                    + "  private static final String DELETE",
                "\" WHERE collection = ? AND key = ? AND revision > ? - 1000000\";\n\n"
                    + "  private static final String DELETE"),
        Mutant.ofPostgres(
                "job token is not compared",
                PROCESSES + "fencesPausedWorkerAfterTakeover",
                "COORD-4/woken")
            .edit(
                TOKENS,
                "WHERE id = ? AND state = 'CLAIMED' AND token = ? AND",
                "WHERE id = ? AND state = 'CLAIMED' AND ? <> '' AND"),
        Mutant.ofPostgres(
                "actions are not deduplicated",
                PROCESSES + "killedJobTakesEffectOnceOnPostgres",
                "COORD-5/effect-once")
            .edit(OWNERSHIP, " ON CONFLICT (kind, subject, action) DO NOTHING", "")
            .edit("database/Migrations.java", ", UNIQUE (kind, subject, action))", ")"),
        Mutant.ofPostgres("lease expires immediately", LEASE, "COORD-5/lease")
            .edit(JOBS, "lease.toMillis(), owner,", "0L, owner,"),
        Mutant.ofPostgres("claim does not increment the generation", LEASE, "COORD-5/generation")
            .edit(JOBS, "generation = generation + 1", "generation = greatest(generation, 1)"),
        Mutant.ofPostgres("job updates are not fenced", LEASE, "COORD-5/late-progress")
            .edit(
                JOBS,
                "\" WHERE id = ? AND state = 'CLAIMED' AND token = ? AND epoch = \" + FencingTokens.EPOCH",
                "\" WHERE id = ? AND state = 'CLAIMED' AND ? <> '' AND epoch = \" + FencingTokens.EPOCH"),
        Mutant.ofPostgres("completion is not fenced", LEASE, "COORD-5/late-completion")
            .edit(
                JOBS,
                "\", result = ?\" + WHERE_TOKEN_IS_CURRENT;",
                "\", result = ? WHERE id = ? AND ? <> ''\";"),
        Mutant.ofPostgres("release is not fenced", LEASE, "COORD-5/late-release")
            .edit(
                JOBS,
                "\"UPDATE jobs SET state = 'READY', due = \" + NOW_PLUS_MILLIS + WHERE_TOKEN_IS_CURRENT",
                "\"UPDATE jobs SET state = 'READY', due = \" + NOW_PLUS_MILLIS + \" WHERE id = ? AND ? <> ''\""),
        Mutant.ofPostgres(
                "epoch mark is not read",
                TEST + "Recoveries#fencesTokensIssuedAfterBackup",
                "COORD-7/above-all")
            .edit(EPOCH, "mark == null ? 0 : mark.read()", "0"),
        Mutant.ofPostgres("sole server does not raise the epoch", REOPENED, "COORD-7/rises")
            .edit(
                EPOCH,
                "if (alone || !sameDatabase || markedEpoch > storedEpoch) {",
                "if (!sameDatabase) {"),
        Mutant.ofPostgres(
                "database identity is not compared",
                EPOCHS + "raisesEpochWhenDatabaseIdentityChanges",
                "COORD-7/identity")
            .edit(
                EPOCH, "sameDatabase = row.getString(2).equals(identity);", "sameDatabase = true;"),
        Mutant.ofPostgres(
                "higher mark does not raise the epoch",
                EPOCHS + "raisesEpochAboveHigherMark",
                "COORD-7/mark")
            .edit(
                EPOCH,
                "if (alone || !sameDatabase || markedEpoch > storedEpoch) {",
                "if (alone || !sameDatabase) {"),
        Mutant.ofPostgres(
                "epoch raise does not wait for writers",
                EPOCHS + "epochRaiseWaitsForInFlightAction",
                "COORD-7/raise-waits")
            .edit(EPOCH, "statement.execute(\"LOCK TABLE owners, jobs IN EXCLUSIVE MODE\");", ""),
        Mutant.ofPostgres("token's epoch is not compared", REOPENED, "COORD-7/owner-fenced")
            .edit(
                TOKENS,
                "\" FROM owners WHERE resource = ? AND token = ? AND epoch = \" + EPOCH",
                "\" FROM owners WHERE resource = ? AND token = ?\""),
        Mutant.ofPostgres(
                "token is compared by generation instead of ID",
                TEST + "Recoveries#fencesLostTokensWhenEpochRepeats",
                "COORD-7/same-epoch-fenced")
            .edit(
                TOKENS,
                "\" FROM owners WHERE resource = ? AND token = ? AND epoch = \" + EPOCH",
                "\" FROM owners WHERE resource = ? AND ? <> '' AND generation = 2 AND epoch = \""
                    + " + EPOCH"));
  }
}
