package io.stillpoint.engine.mutant;

import io.stillpoint.tck.mutant.Mutant;
import java.util.List;

/**
 * Mutants that mishandle a write whose outcome is unknown, a contended item, or combined writes.
 */
final class WriteMutants {
  private static final String COMMIT = "item/write/OptimisticCommit.java";
  private static final String PROOF = "item/write/CommitProof.java";
  private static final String PLAN = "item/write/WritePlan.java";
  private static final String OUTCOMES = "io.stillpoint.engine.dynamodb.dispatch.OutcomesTest#";
  private static final String COMBINING =
      "io.stillpoint.engine.dynamodb.dispatch.WriteCombiningTest#";
  private static final String PROVED = OUTCOMES + "succeedsWhenUnknownOutcomeIsProvedApplied";
  private static final String WITHOUT_PROOF = OUTCOMES + "returns500WithoutRetryForUnprovedOutcome";
  private static final String OTHER_ATTEMPT = OUTCOMES + "entryOfAnotherAttemptIsNotProof";
  private static final String OWN_RESULTS = COMBINING + "commitsQueuedWritesTogetherWithOwnResults";
  private static final String RESOLVE = "CommitProof.require(";

  private WriteMutants() {}

  static List<Mutant> all() {
    return List.of(
        Mutant.ofEngine("retries after an unknown outcome", WITHOUT_PROOF, "DDB-12/sent-once")
            .edit(COMMIT, RESOLVE, "conflicts++ == 0 ? attempt(plan()) : " + RESOLVE),
        Mutant.ofEngine(
                "repeats an applied write after an unknown outcome", PROVED, "DDB-12/proved")
            .edit(
                COMMIT,
                RESOLVE,
                "Commits.commit(storage, plan().batch(), combined.deadline()) == null ? null : "
                    + RESOLVE),
        Mutant.ofEngine("accepts any entry as proof", OTHER_ATTEMPT, "DDB-12/own-id")
            .edit(PROOF, " && entry.writeId().equals(batch.writeId())", ""),
        Mutant.ofEngine("reuses one write ID for all attempts", OTHER_ATTEMPT, "DDB-12/own-id")
            .edit(PLAN, "WriteId.fresh();", "new WriteId(1, 1);"),
        Mutant.ofEngine(
                "reports an unproved write as not applied", WITHOUT_PROOF, "DDB-12/no-proof")
            .edit(
                PROOF,
                "new OutcomeUnknownException(",
                "new io.stillpoint.api.error.TransientException("),
        Mutant.ofEngine(
                "accepts a missing entry as proof of a delete",
                OUTCOMES + "absenceDoesNotProveDelete",
                "DDB-12/absence-is-no-proof")
            .edit(
                PROOF,
                "return Stages.completed(false);",
                "return Stages.completed(puts.isEmpty());"),
        Mutant.ofEngine(
                "evaluates every combined write against the stored item",
                OWN_RESULTS,
                "DDB-11/combined-order")
            .edit(
                PLAN,
                "evaluate(write, net.newImage(), deadline)",
                "evaluate(write, net.oldImage(), deadline)"),
        Mutant.ofEngine(
                "reports a failed condition before the commit",
                COMBINING + "holdsFailedConditionUntilCommit",
                "DDB-12/combined-wait")
            .edit(
                COMMIT,
                "KeyLock lock =",
                """
                for (int i = 0; i < combined.members().size(); i++) {
                  try {
                    plan.results(i, i + 1);
                  } catch (ActionsFailedException e) {
                    combined.members().get(i).result.completeExceptionally(e);
                  }
                }
                KeyLock lock =\
                """),
        Mutant.ofEngine(
                "returns the results from before a mismatch",
                COMBINING + "reevaluatesAllAfterMismatch",
                "DDB-11/combined-mismatch")
            .edit(
                COMMIT,
                "conflicts++;",
                "if (combined.hasSeveralMembers()) { yield attempt(plan()).thenApply(next -> plan); }"),
        Mutant.ofEngine(
                "splits a combined write after an unknown outcome",
                COMBINING + "returns500ToAllAfterUnknownOutcome",
                "DDB-12/combined-unknown")
            .edit("item/write/WriteCommitter.java", "instanceof LimitExceededException", "!= null"),
        Mutant.ofEngine(
                "fails conditions on an item that it has not read",
                COMBINING + "readsBeforeFailingEveryCondition",
                "DDB-11/combined-fresh")
            .edit(
                COMMIT, "storedIsUnverified = queues.close(combined);", "queues.close(combined);"),
        Mutant.ofEngine(
                "commits a combined write after a member's deadline",
                COMBINING + "neverAppliesWriteThatExpiredInQueue",
                "DDB-12/combined-deadline")
            .edit("item/write/CombinedWrite.java", "deadline = member.deadline;", ""),
        Mutant.ofEngine(
                "records only the last combined write",
                COMBINING + "limitsRecordsPerBatch",
                "DDB-6/combined-records")
            .edit(PLAN, "return steps;", "return steps.subList(steps.size() - 1, steps.size());"),
        Mutant.ofEngine(
                "leaves no deletion note for a combined insert and delete",
                COMBINING + "leavesDeletionNoteOfItemThatWasNeverStored",
                "DDB-6/combined-deletion")
            .edit(
                "item/write/NetChange.java",
                "removes = newImage != null",
                "removes = oldImage != null"));
  }
}
