package io.stillpoint.tck.mutant;

import java.util.List;

/** SQLite mutants that break one guarantee of the coordination store each. */
// Edits are fragments of lines, which text blocks would not make clearer.
@SuppressWarnings("StringConcatToTextBlock")
final class CoordinationMutants {
  private static final String TEST = "SqliteFileContractTest$";
  private static final String JOBS = "coordination/SqliteJobs.java";
  private static final String OWNERSHIP = "coordination/SqliteOwnership.java";
  private static final String PUBLICATIONS = "coordination/SqlitePublications.java";
  private static final String LEASE = TEST + "Jobs#reassignsJobOnlyAfterLeaseExpires";
  private static final String DRAIN = TEST + "Jobs#workersCompleteEachJobOnce";
  private static final String RESTORED = TEST + "Recoveries#fencesTokensIssuedAfterBackup";
  private static final String REOPENED = TEST + "Recoveries#raisesEpochAndFencesTokensOnReopen";

  private CoordinationMutants() {}

  static List<Mutant> all() {
    return List.of(
        Mutant.of(
                "source revisions not checked",
                TEST + "Published#rejectsPublicationWithStaleSource",
                "COORD-2/stale")
            .edit(PUBLICATIONS, "if (current != source.revision()) {", "if (current < -1) {"),
        Mutant.of(
                "deleted source not detected",
                TEST + "Published#rejectsPublicationWithStaleSource",
                "COORD-2/gone")
            .edit(
                PUBLICATIONS,
                "if (current != source.revision()) {",
                "if (current != 0 && current != source.revision()) {"),
        Mutant.of("a part is lost", TEST + "Published#publishesAllPartsAtomically", "COORD-2/whole")
            .edit(PUBLICATIONS, "for (int i = 0; i < parts", "for (int i = 1; i < parts"),
        Mutant.of(
                "publication checked and inserted in separate transactions",
                TEST + "Published#neverPublishesAfterSourceChanged",
                "COORD-2/superseded")
            .edit(
                PUBLICATIONS,
                "return insert(connection, request);",
                "return new PublishResult.Created(new Publication(\"x\", \"x\", Bytes.EMPTY, 1, 0));")
            .edit(
                PUBLICATIONS,
                "return database.get().write(c -> publish(c, publication), deadline);",
                """
                PublishResult seen = database.get().write(c -> publish(c, publication), deadline);
                if (!(seen instanceof PublishResult.Created)) { return seen; }
                java.util.concurrent.locks.LockSupport.parkNanos(20_000_000L);
                return database.get().write(c -> insert(c, publication), deadline);
                """),
        Mutant.of(
                "takeover ignores the expected owner",
                TEST + "Owners#letsOneConcurrentTakeoverWin",
                "COORD-4/one-wins")
            .edit(
                OWNERSHIP,
                "if (!current.equals(Optional.ofNullable(replaced))) {",
                "if (replaced == null && current.isPresent()) {"),
        Mutant.of(
                "acquire replaces an existing owner",
                TEST + "Owners#allowsOneOwnerPerResource",
                "COORD-4/begun-once")
            .edit(
                OWNERSHIP,
                "if (!current.equals(Optional.ofNullable(replaced))) {",
                "if (replaced != null && !current.equals(Optional.of(replaced))) {"),
        Mutant.of(
                "action recorded without a token check",
                TEST + "Owners#rejectsActionsOfFormerOwner",
                "COORD-4/fenced")
            .edit(
                OWNERSHIP,
                "if (!FencingTokens.isCurrent(connection, token)) {",
                "if (value == null) {"),
        Mutant.of(
                "token checked outside the recording transaction",
                TEST + "Owners#recordsNoStaleActionAfterTakeover",
                "COORD-4/no-stale-action")
            .edit(
                OWNERSHIP,
                "return database.get().write(c -> record(c, token, action, value), deadline);",
                "boolean held = database.get().read(c -> FencingTokens.isCurrent(c, token), deadline);\n"
                    + "    java.util.concurrent.locks.LockSupport.parkNanos(5_000_000L);\n"
                    + "    return held\n"
                    + "        ? database.get().write(c -> record(c, token, action, value),"
                    + " deadline)\n"
                    + "        : RecordResult.FENCED;")
            .edit(
                OWNERSHIP,
                "if (!FencingTokens.isCurrent(connection, token)) {",
                "if (value == null) {"),
        Mutant.of(
                "repeated action recorded twice",
                TEST + "Owners#recordsEachActionOnce",
                "COORD-4/recorded-once")
            .edit(
                OWNERSHIP, "if (OwnerSql.isRecorded(connection, token, action)) {", "if (false) {")
            .edit(
                "database/Migrations.java",
                "\" UNIQUE (kind, subject, action))\"",
                "\" CHECK (1))\""),
        Mutant.of(
                "publish ignores the fencing token",
                TEST + "Owners#rejectsPublicationByFormerOwner",
                "COORD-4/publish-fenced")
            .edit(
                PUBLICATIONS,
                "if (request.token().isPresent() && !FencingTokens.isCurrent(connection, request.token().get())) {",
                "if (false) {"),
        Mutant.of(
                "token of a released job stays valid",
                TEST + "Owners#fencesJobTokenOnNextClaim",
                "COORD-4/job-released")
            .edit(
                "coordination/FencingTokens.java",
                "SELECT token FROM jobs WHERE id = ? AND state = 'CLAIMED'",
                "SELECT token FROM jobs WHERE id = ?"),
        Mutant.of(
                "job selected and claimed in separate transactions", DRAIN, "COORD-5/claimed-once")
            .edit(
                JOBS,
                "return database.get().write(c -> claim(c, firstEligible(c, queue),",
                "var seen = database.get().read(c -> firstEligible(c, queue), deadline);"
                    + " return database.get().write(c -> claim(c, seen,")
            .edit(JOBS, "WHERE id = ? AND \" + ELIGIBLE", "WHERE id = ?\""),
        Mutant.of("lease expires immediately", LEASE, "COORD-5/lease")
            .edit(JOBS, "lease.toMillis(), owner,", "0L, owner,"),
        Mutant.of("claim does not increment the generation", LEASE, "COORD-5/generation")
            .edit(JOBS, "job.generation() + 1", "Math.max(1, job.generation())"),
        Mutant.of("complete ignores the fencing token", LEASE, "COORD-5/late-completion")
            .edit(
                JOBS,
                "    if (!FencingTokens.isCurrent(connection, token)) {\n      return JobSql",
                "    if (token == null) {\n      return JobSql"),
        Mutant.of("checkpoint ignores the fencing token", LEASE, "COORD-5/late-progress")
            .edit(
                JOBS,
                "    if (!FencingTokens.isCurrent(connection, token)) {\n      return ClaimStatus.FENCED;",
                "    if (token == null) {\n      return ClaimStatus.FENCED;"),
        Mutant.of("release ignores the fencing token", LEASE, "COORD-5/late-release")
            .edit(
                JOBS,
                "if (!FencingTokens.isCurrent(connection, token)) { return false;",
                "if (token == null) { return false;"),
        Mutant.of("epoch marker ignored", RESTORED, "COORD-7/above-all")
            .edit("database/RecoveryEpoch.java", "mark == null ? 0 : mark.read()", "0"),
        Mutant.of(
                "former owner can purge actions",
                TEST + "Owners#purgesActionsForCurrentOwnerOnly",
                "COORD-4/forget-fenced")
            .edit(OWNERSHIP, "FencingTokens.isCurrent(c, token) ?", "true ?"),
        Mutant.of("stored epoch not incremented", REOPENED, "COORD-7/rises")
            .edit(
                "database/RecoveryEpoch.java",
                "next = 1 + Math.max(stored, mark == null ? 0 : mark.read());",
                "next = 1;"),
        Mutant.of("the epoch is not compared", REOPENED, "COORD-7/owner-fenced")
            .edit(
                "coordination/FencingTokens.java",
                "token.epoch() == EpochSql.current(connection).number()",
                "token.epoch() > 0"),
        Mutant.of(
                "tokens compared by generation instead of ID",
                TEST + "Recoveries#fencesLostTokensWhenEpochRepeats",
                "COORD-7/same-epoch-fenced")
            .edit(
                "coordination/FencingTokens.java",
                "SELECT token FROM owners",
                "SELECT CAST(generation AS TEXT) FROM owners")
            .edit(
                "coordination/FencingTokens.java",
                "row.getString(1).equals(token.id())",
                "(row.getString(1).equals(token.id())"
                    + " || row.getString(1).equals(Long.toString(token.generation())))"));
  }
}
