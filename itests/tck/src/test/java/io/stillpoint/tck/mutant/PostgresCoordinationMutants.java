package io.stillpoint.tck.mutant;

import java.util.List;

/** PostgreSQL's coordination without the mechanism that a guarantee rests on, one each. */
final class PostgresCoordinationMutants {
  private static final String TEST = "PostgresCoordinationTest$";
  private static final String HELD = "io.stillpoint.postgres.coordination.RowLockingTest#";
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
                "commits that a crash takes back",
                "io.stillpoint.postgres.database.ConnectionFactoryTest#enforcesSynchronousCommit",
                "DDB-12/synchronous")
            .edit("database/ConnectionFactory.java", "      statement.execute(PROMISES);\n", ""),
        Mutant.ofPostgres(
                "all of an owner's actions are forgotten at once",
                TEST + "Owners#purgesActionsForCurrentOwnerOnly",
                "COORD-4/forget-bounded")
            .edit(OWNERSHIP, "delete.setInt(4, limit);", "delete.setInt(4, limit + 10);"),
        Mutant.ofPostgres(
                "a forgotten publication's parts stay",
                TEST + "Published#deletesPublicationWithPartsAndSources",
                "COORD-2/forgotten-whole")
            .edit(
                PUBLICATIONS,
                "p USING gone WHERE p.publication = gone.id",
                "p USING gone WHERE p.publication = ''"),
        Mutant.ofPostgres(
                "sources that are read without a lock",
                HELD + "sourceUpdateWaitsForPublication",
                "COORD-2/held")
            .edit(SOURCES, " FOR SHARE OF r", ""),
        Mutant.ofPostgres(
                "absent sources that are not held",
                HELD + "sourceCreationWaitsForPublication",
                "COORD-2/absence-held")
            .edit(SOURCES, "run(session, TAKE_ABSENT, absent);", ""),
        Mutant.ofPostgres(
                "sources not compared",
                TEST + "Published#rejectsPublicationWithStaleSource",
                "COORD-2/stale")
            .edit(SOURCES, "if (revision != source.revision()) {", "if (revision < 0) {"),
        Mutant.ofPostgres(
                "a part is lost", TEST + "Published#publishesAllPartsAtomically", "COORD-2/whole")
            .edit(
                PUBLICATIONS,
                "WITH ORDINALITY p (value, number)",
                "WITH ORDINALITY p (value," + " number) WHERE number > 1"),
        Mutant.ofPostgres(
                "other content of a name is taken for the same",
                TEST + "Published#findsExistingPublicationOnRetry",
                "COORD-2/conflict")
            .edit(
                PUBLICATIONS,
                "publication.digest().equals(wanted.digest())",
                "publication != null"),
        Mutant.ofPostgres(
                "no limit on a publication",
                TEST + "Published#rejectsPublicationOverLimits",
                "COORD-8/parts")
            .edit(PUBLICATIONS, "publication.requireWithinLimits();", ""),
        Mutant.ofPostgres(
                "anybody publishes",
                TEST + "Owners#rejectsPublicationByFormerOwner",
                "COORD-4/publish-fenced")
            .edit(
                PUBLICATIONS,
                "if (wanted.token().isPresent() && !Tokens.holds(session, wanted.token().get())) {",
                "if (session == null) {"),
        Mutant.ofPostgres(
                "a publisher that is not held",
                HELD + "takeoverWaitsForPublication",
                "COORD-4/publication-held")
            .edit(TOKENS, "\" FOR NO KEY UPDATE\"", "\"\""),
        Mutant.ofPostgres(
                "an owner that is read without a lock",
                HELD + "takeoverWaitsForAction",
                "COORD-4/action-held")
            .edit(TOKENS, "\" FOR NO KEY UPDATE\"", "\"\""),
        Mutant.ofPostgres(
                "owners' actions beside each other",
                HELD + "serializesActionsOfOneOwner",
                "COORD-4/order")
            .edit(TOKENS, "\" FOR NO KEY UPDATE\"", "\" FOR SHARE\""),
        Mutant.ofPostgres(
                "a takeover replaces whoever is there",
                TEST + "Owners#letsOneConcurrentTakeoverWin",
                "COORD-4/one-wins")
            .edit(
                OWNERSHIP,
                "WHERE resource = ? AND token = ? AND owner = ? AND epoch = ? AND generation = ?",
                "WHERE resource = ? AND (? <> '' OR owner = ? OR epoch = ? OR generation = ?)"),
        Mutant.ofPostgres(
                "an action is recorded without a look at the token",
                TEST + "Owners#rejectsActionsOfFormerOwner",
                "COORD-4/fenced")
            .edit(
                TOKENS,
                "\" FROM owners WHERE resource = ? AND token = ? AND epoch = \" + EPOCH",
                "\" FROM owners WHERE resource = ? AND ? <> '' AND epoch = \" + EPOCH"),
        Mutant.ofPostgres(
                "a job that was given back is still its owner's",
                TEST + "Owners#fencesJobTokenOnNextClaim",
                "COORD-4/job-released")
            .edit(TOKENS, "WHERE id = ? AND state = 'CLAIMED' AND", "WHERE id = ? AND"),
        Mutant.ofPostgres(
                "the naive claim", TEST + "Jobs#workersCompleteEachJobOnce", "COORD-5/claimed-once")
            .edit(JOBS, " FOR UPDATE SKIP LOCKED) AND \"\n          + ELIGIBLE", ")\""),
        Mutant.ofPostgres(
                "a claim that waits for another", HELD + "claimSkipsLockedJob", "COORD-5/skips")
            .edit(JOBS, "LIMIT 1 FOR UPDATE SKIP LOCKED", "LIMIT 1 FOR UPDATE"),
        Mutant.ofPostgres(
                "an update that does not compare the revision",
                PROCESSES + "eightProcessesLoseNoUpdate",
                "COORD-1/none-lost")
            .edit(
                "coordination/PostgresKeyValueStore.java",
                "\" WHERE collection = ? AND key = ? AND revision = ?\";\n\n"
                    + "  private static final String DELETE",
                "\" WHERE collection = ? AND key = ? AND revision > ? - 1000000\";\n\n"
                    + "  private static final String DELETE"),
        Mutant.ofPostgres(
                "a job's token that is not compared",
                PROCESSES + "fencesPausedWorkerAfterTakeover",
                "COORD-4/woken")
            .edit(
                TOKENS,
                "WHERE id = ? AND state = 'CLAIMED' AND token = ? AND",
                "WHERE id = ? AND state = 'CLAIMED' AND ? <> '' AND"),
        Mutant.ofPostgres(
                "an action that is recorded as often as it is told",
                PROCESSES + "killedJobTakesEffectOnceOnPostgres",
                "COORD-5/effect-once")
            .edit(OWNERSHIP, " ON CONFLICT (kind, subject, action) DO NOTHING", "")
            .edit("database/Migrations.java", ", UNIQUE (kind, subject, action))", ")"),
        Mutant.ofPostgres("a lease of no length", LEASE, "COORD-5/lease")
            .edit(
                JOBS,
                "                update.setLong(1, lease.toMillis());",
                "                update.setLong(1, 0);"),
        Mutant.ofPostgres("a claim of the same generation", LEASE, "COORD-5/generation")
            .edit(JOBS, "generation = generation + 1", "generation = greatest(generation, 1)"),
        Mutant.ofPostgres("changes of a job without the fence", LEASE, "COORD-5/late-progress")
            .edit(
                JOBS,
                "\" WHERE id = ? AND state = 'CLAIMED' AND token = ? AND epoch = \" + Tokens.EPOCH",
                "\" WHERE id = ? AND state = 'CLAIMED' AND ? <> '' AND epoch = \" + Tokens.EPOCH"),
        Mutant.ofPostgres("a completion without the fence", LEASE, "COORD-5/late-completion")
            .edit(JOBS, "\", result = ?\" + HELD,", "\", result = ? WHERE id = ? AND ? <> ''\","),
        Mutant.ofPostgres("a release without the fence", LEASE, "COORD-5/late-release")
            .edit(
                JOBS,
                "\"UPDATE jobs SET state = 'READY', due = \" + LATER + HELD",
                "\"UPDATE jobs SET state = 'READY', due = \" + LATER + \" WHERE id = ? AND ? <>"
                    + " ''\""),
        Mutant.ofPostgres(
                "progress that leaves the lease as it is",
                TEST + "Jobs#renewsLeaseOnCheckpoint",
                "COORD-5/lease-anew")
            .edit(JOBS, "update.setLong(2, lease.toMillis());", "update.setLong(2, 0);"),
        Mutant.ofPostgres(
                "a done job's id is free again",
                TEST + "Jobs#rejectsDuplicateJobId",
                "COORD-5/one-job-for-ever")
            .edit(
                JOBS,
                "ON CONFLICT (id) DO NOTHING",
                "ON CONFLICT (id) DO UPDATE SET state = 'READY' WHERE jobs.state = 'DONE'"),
        Mutant.ofPostgres(
                "a forgotten job leaves its actions",
                TEST + "Jobs#purgesOldJobsWithTheirActions",
                "COORD-5/actions-forgotten")
            .edit(JOBS, "a.subject = old.id", "a.subject = old.id || '-'"),
        Mutant.ofPostgres(
                "the mark outside is not looked at",
                TEST + "Recoveries#fencesTokensIssuedAfterBackup",
                "COORD-7/above-all")
            .edit(EPOCH, "mark == null ? 0 : mark.read()", "0"),
        Mutant.ofPostgres("the epoch is raised by nobody who is alone", REOPENED, "COORD-7/rises")
            .edit(EPOCH, "if (alone || !same || outside > inside) {", "if (!same) {"),
        Mutant.ofPostgres(
                "the epoch is raised by everybody",
                EPOCHS + "keepsEpochWhenJoiningRunningServers",
                "COORD-7/joined")
            .edit(EPOCH, "if (alone || !same || outside > inside) {", "if (inside >= 0) {"),
        Mutant.ofPostgres(
                "the database's identity is not compared",
                EPOCHS + "raisesEpochWhenDatabaseIdentityChanges",
                "COORD-7/identity")
            .edit(EPOCH, "same = row.getString(2).equals(identity);", "same = true;"),
        Mutant.ofPostgres(
                "a mark that is higher raises nothing",
                EPOCHS + "raisesEpochAboveHigherMark",
                "COORD-7/mark")
            .edit(EPOCH, "if (alone || !same || outside > inside) {", "if (alone || !same) {"),
        Mutant.ofPostgres(
                "a raise that waits for nobody",
                EPOCHS + "epochRaiseWaitsForInFlightAction",
                "COORD-7/raise-waits")
            .edit(EPOCH, "statement.execute(\"LOCK TABLE owners, jobs IN EXCLUSIVE MODE\");", ""),
        Mutant.ofPostgres("the epoch is not compared", REOPENED, "COORD-7/owner-fenced")
            .edit(
                TOKENS,
                "\" FROM owners WHERE resource = ? AND token = ? AND epoch = \" + EPOCH",
                "\" FROM owners WHERE resource = ? AND token = ?\""),
        Mutant.ofPostgres(
                "a job of an earlier epoch waits for its lease",
                REOPENED,
                "COORD-7/claimed-at-once")
            .edit(JOBS, "AND epoch < \"\n", "AND epoch > \"\n"),
        Mutant.ofPostgres(
                "a token's number instead of its id",
                TEST + "Recoveries#fencesLostTokensWhenEpochRepeats",
                "COORD-7/same-epoch-fenced")
            .edit(
                TOKENS,
                "\" FROM owners WHERE resource = ? AND token = ? AND epoch = \" + EPOCH",
                "\" FROM owners WHERE resource = ? AND ? <> '' AND generation = 2 AND epoch = \""
                    + " + EPOCH"));
  }
}
