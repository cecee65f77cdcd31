package io.stillpoint.engine.mutant;

import io.stillpoint.tck.mutant.Mutant;
import java.util.List;

/** Job machines that do more than their token allows, or lose what they have. */
final class JobMutants {
  private static final String HELD = "job/ClaimedJob.java";
  private static final String TEST = "io.stillpoint.engine.job.JobRunnerTest#";
  private static final String NO_STEP = TEST + "runsNoStepAfterTakeover";
  private static final String BEGUN =
      "    this.result = claim.job().cancelled() ? CANCELLED : null;\n";

  private JobMutants() {}

  static List<Mutant> all() {
    return List.of(
        Mutant.ofEngine("a step after the lease was lost", NO_STEP, "COORD-4/no-further-step")
            .edit(HELD, "if (standing == ClaimStatus.FENCED) {", "if (standing == null) {"),
        Mutant.ofEngine(
                "the next step without a look at the token", NO_STEP, "COORD-4/no-further-step")
            .edit(HELD, "saved = false; }", "}"),
        Mutant.ofEngine(
                "a step after the job could not be given back",
                TEST + "detectsTakeoverAfterFailedRelease",
                "COORD-4/not-given-back")
            .edit(HELD, "} saved = false;", "}"),
        newestToken("progress", NO_STEP, "COORD-4/no-further-step")
            .edit(HELD, ".progress(claim.token(),", ".progress(TOKENS.get(id()),"),
        newestToken(
                "completion", TEST + "cannotCompleteJobAfterTakeover", "COORD-4/ended-by-its-owner")
            .edit(HELD, ".complete(claim.token(),", ".complete(TOKENS.get(id()),"),
        Mutant.ofEngine("progress that is not written", NO_STEP, "COORD-5/goes-on")
            .edit(HELD, "      progress = more.progress();\n", ""),
        Mutant.ofEngine(
                "progress does not begin the lease anew",
                TEST + "renewsLeaseWithEachCheckpoint",
                "COORD-5/kept")
            .edit(HELD, "progress, machine.lease(),", "progress, Duration.ZERO,"),
        Mutant.ofEngine(
                "a cancelled job goes on",
                TEST + "stopsCanceledJobBeforeNextStep",
                "COORD-5/cancelled")
            .edit(HELD, "if (standing == ClaimStatus.CANCELLED) {", "if (standing == null) {"));
  }

  /** What is said under the last token that anybody got for the job, instead of one's own. */
  private static Mutant newestToken(String what, String target, String id) {
    return Mutant.ofEngine(what + " without its own token", target, id)
        .edit(
            HELD,
            "  private Bytes progress;\n",
            "  private static final java.util.Map<String, io.stillpoint.api.coordination.FencingToken>"
                + " TOKENS = new java.util.concurrent.ConcurrentHashMap<>();\n"
                + "  private Bytes progress;\n")
        .edit(HELD, BEGUN, BEGUN + "    TOKENS.put(claim.job().id(), claim.token());\n");
  }
}
