package io.stillpoint.engine.mutant;

import io.stillpoint.tck.mutant.Mutant;
import java.util.List;

/** Mutants that mishandle a write whose outcome is unknown, or a contended item. */
// Edits are fragments of lines, which text blocks would not make clearer.
@SuppressWarnings("StringConcatToTextBlock")
final class WriteMutants {
  private static final String COMMITTER = "write/WriteCommitter.java";
  private static final String BLOCKING = "io.stillpoint.engine.dispatch.OutcomesTest#";
  private static final String ASYNC = "io.stillpoint.engine.dispatch.AsyncOutcomesTest#";
  private static final String PROVED = "succeedsWhenUnknownOutcomeIsProvedApplied";
  private static final String WITHOUT_PROOF = "returns500WithoutRetryForUnprovedOutcome";
  private static final String RESOLVE = "return resolve(storage, plan, unknown);";
  private static final String PROOF_CONDITION = "if (!puts.isEmpty() && !oldImageLost) {";
  private static final String UNPROVED =
      "    throw new OutcomeUnknownException(unknown.reason());\n";

  private WriteMutants() {}

  static List<Mutant> all() {
    return List.of(
        Mutant.ofEngine("does not resolve an unknown outcome", BLOCKING + PROVED, "DDB-12/proved")
            .edit(COMMITTER, PROOF_CONDITION, "if (puts.isEmpty() && !oldImageLost) {"),
        Mutant.ofEngine(
                "does not resolve an unknown outcome on the fast path",
                ASYNC + PROVED,
                "DDB-12/proved")
            .edit(
                COMMITTER,
                "return CompletableFuture.supplyAsync(",
                "if (plan != null) { throw new OutcomeUnknownException(unknown.reason()); } "
                    + "return CompletableFuture.supplyAsync("),
        Mutant.ofEngine(
                "retries after an unknown outcome", BLOCKING + WITHOUT_PROOF, "DDB-12/sent-once")
            .edit(COMMITTER, RESOLVE, "if (deadline.hasPassed()) {\n" + RESOLVE + "\n}"),
        Mutant.ofEngine(
                "repeats an applied write after an unknown outcome",
                BLOCKING + PROVED,
                "DDB-12/proved")
            .edit(
                COMMITTER,
                RESOLVE,
                "Commits.commit(storage, WritePlan.of(writes, stored, tombstones, token, maxBytes).batch(),"
                    + " deadline);\n"
                    + RESOLVE),
        Mutant.ofEngine(
                "accepts any entry as proof",
                BLOCKING + "entryOfAnotherAttemptIsNotProof",
                "DDB-12/own-id")
            .edit(COMMITTER, " && entry.writeId().equals(batch.writeId())", ""),
        Mutant.ofEngine(
                "accepts any entry as proof on the fast path",
                ASYNC + "entryOfAnotherAttemptIsNotProof",
                "DDB-12/own-id")
            .edit(COMMITTER, " && entry.writeId().equals(batch.writeId())", ""),
        Mutant.ofEngine(
                "reuses one write ID for all attempts",
                BLOCKING + "entryOfAnotherAttemptIsNotProof",
                "DDB-12/own-id")
            .edit("write/WritePlan.java", "WriteId.fresh();", "new WriteId(1, 1);"),
        Mutant.ofEngine(
                "reports an unproved write as not applied",
                BLOCKING + WITHOUT_PROOF,
                "DDB-12/no-proof")
            .edit(COMMITTER, UNPROVED, UNPROVED.replace("OutcomeUnknown", "Transient")),
        Mutant.ofEngine(
                "accepts a missing entry as proof of a delete",
                BLOCKING + "absenceDoesNotProveDelete",
                "DDB-12/absence-is-no-proof")
            .edit(
                COMMITTER,
                PROOF_CONDITION,
                "if (puts.isEmpty()) {\n return plan.results();\n}\n" + PROOF_CONDITION),
        Mutant.ofEngine(
                "reports success without the requested old image",
                BLOCKING + "returns500WhenRequestedOldImageIsLost",
                "DDB-12/old-item")
            .edit(COMMITTER, PROOF_CONDITION, "if (!puts.isEmpty()) {"),
        Mutant.ofEngine(
                "never locks a contended item",
                "io.stillpoint.engine.dispatch.TwoServersTest#" + "locksItemAfterRepeatedConflicts",
                "DDB-4/lock-first")
            .edit(COMMITTER, "conflicts < CONFLICTS_BEFORE_LOCKING ? null", "true ? null"));
  }
}
