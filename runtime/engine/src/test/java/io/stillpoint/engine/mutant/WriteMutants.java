package io.stillpoint.engine.mutant;

import io.stillpoint.tck.mutant.Mutant;
import java.util.List;

/** Mutants that mishandle a write whose outcome is unknown, or a contended item. */
// Edits are fragments of lines, which text blocks would not make clearer.
@SuppressWarnings("StringConcatToTextBlock")
final class WriteMutants {
  private static final String WRITER = "write/BatchWriter.java";
  private static final String BLOCKING = "io.stillpoint.engine.dispatch.OutcomesTest#";
  private static final String LATER = "io.stillpoint.engine.dispatch.LaterOutcomesTest#";
  private static final String PROVED = "anUnknownOutcomeThatIsProvedAppliedIsASuccess";
  private static final String WITHOUT_PROOF = "anUnknownOutcomeWithoutProofIsA500AndNeverReplayed";
  private static final String SETTLED = "return settle(engine, plan, writes, unknown);";
  private static final String LOOKS = "if (!puts.isEmpty() && !oldIsLost) {";
  private static final String UNPROVED =
      "    throw new OutcomeUnknownException(unknown.reason());\n";

  private WriteMutants() {}

  static List<Mutant> all() {
    return List.of(
        Mutant.ofEngine("no look for the write id", BLOCKING + PROVED, "DDB-12/proved")
            .edit(WRITER, LOOKS, "if (puts.isEmpty() && !oldIsLost) {"),
        Mutant.ofEngine(
                "no look for the write id by whom no thread waits for",
                LATER + PROVED,
                "DDB-12/proved")
            .edit(
                WRITER,
                "List<ItemWrite> writes = List.of(plan.written().get(0).write());",
                "List<ItemWrite> writes = List.of(plan.written().get(0).write());\n"
                    + "      if (!writes.isEmpty()) {\n"
                    + "        throw new OutcomeUnknownException(unknown.reason());\n"
                    + "      }"),
        Mutant.ofEngine(
                "an unknown outcome is sent again", BLOCKING + WITHOUT_PROOF, "DDB-12/sent-once")
            .edit(WRITER, SETTLED, "if (deadline.hasPassed()) {\n" + SETTLED + "\n}"),
        Mutant.ofEngine(
                "an unknown outcome that is applied is sent again",
                BLOCKING + PROVED,
                "DDB-12/proved")
            .edit(
                WRITER,
                SETTLED,
                "Commits.commit(engine, Plan.of(writes, currents, companion, maxBytes).batch(),"
                    + " deadline);\n"
                    + SETTLED),
        Mutant.ofEngine(
                "any entry is taken for proof",
                BLOCKING + "whatAnotherAttemptWroteIsNoProof",
                "DDB-12/own-id")
            .edit(WRITER, " && entry.writeId().equals(batch.writeId())", ""),
        Mutant.ofEngine(
                "any entry is taken for proof by whom no thread waits for",
                LATER + "whatAnotherAttemptWroteIsNoProof",
                "DDB-12/own-id")
            .edit(WRITER, " && entry.writeId().equals(batch.writeId())", ""),
        Mutant.ofEngine(
                "all attempts have one write id",
                BLOCKING + "whatAnotherAttemptWroteIsNoProof",
                "DDB-12/own-id")
            .edit(
                "write/Plan.java",
                "private final WriteId writeId = WriteId.fresh();",
                "private static final WriteId ONE = WriteId.fresh();\n"
                    + "  private final WriteId writeId = ONE;"),
        Mutant.ofEngine(
                "no proof is taken for 'not applied'", BLOCKING + WITHOUT_PROOF, "DDB-12/no-proof")
            .edit(WRITER, UNPROVED, UNPROVED.replace("OutcomeUnknown", "Transient")),
        Mutant.ofEngine(
                "a missing entry is taken for proof of a delete",
                BLOCKING + "anUnknownDeleteIsNotProvedByAbsence",
                "DDB-12/absence-is-no-proof")
            .edit(WRITER, LOOKS, "if (puts.isEmpty()) {\n return plan.written();\n}\n" + LOOKS),
        Mutant.ofEngine(
                "an old item that nobody knows is answered",
                BLOCKING + "anUnknownPutWhoseOldItemIsWantedCannotBeAnswered",
                "DDB-12/old-item")
            .edit(WRITER, LOOKS, "if (!puts.isEmpty()) {"),
        Mutant.ofEngine(
                "a writer that never locks its item",
                "io.stillpoint.engine.dispatch.TwoServersTest#"
                    + "aWriterThatIsAlwaysOvertakenLocksTheItemFirst",
                "DDB-4/lock-first")
            .edit(WRITER, "overtaken < LockedKeys.AFTER ? null", "true ? null"));
  }
}
