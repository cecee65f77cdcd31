package io.stillpoint.engine.mutant;

import io.stillpoint.tck.mutant.Mutant;
import java.util.List;

/** Mutants that make the job runner ignore its fencing token. */
final class JobMutants {
  private static final String CLAIMED_JOB = "job/ClaimedJob.java";
  private static final String TEST = "io.stillpoint.engine.job.JobRunnerTest#";
  private static final String LIFECYCLE = "io.stillpoint.engine.job.JobLifecycleTest#";
  private static final String NO_STEP = TEST + "runsNoStepAfterTakeover";
  private static final String IN_CONSTRUCTOR = "    this.claim = claim;\n";

  private JobMutants() {}

  static List<Mutant> all() {
    return List.of(
        Mutant.ofEngine("runs a step after losing the lease", NO_STEP, "COORD-4/no-further-step")
            .edit(
                CLAIMED_JOB, "if (ownership == ClaimStatus.FENCED) {", "if (ownership == null) {"),
        Mutant.ofEngine("skips the fencing check between steps", NO_STEP, "COORD-4/no-further-step")
            .edit(CLAIMED_JOB, "handler); saved = false;", "handler);"),
        Mutant.ofEngine(
                "runs a step after a failed release",
                TEST + "detectsTakeoverAfterFailedRelease",
                "COORD-4/failed-release")
            .edit(CLAIMED_JOB, "failed = true;", ""),
        Mutant.ofEngine(
                "removes partial work without owning the job",
                LIFECYCLE + "formerOwnerRemovesNothing",
                "COORD-4/no-cleanup")
            .edit(CLAIMED_JOB, "storable(reason)); saved = false;", "storable(reason));"),
        Mutant.ofEngine(
                "records an outcome without owning the job",
                LIFECYCLE + "formerOwnerRecordsNoOutcome",
                "COORD-4/no-outcome")
            .edit(CLAIMED_JOB, "Bytes.EMPTY; saved = false;", "Bytes.EMPTY;"),
        Mutant.ofEngine(
                "takes a graceful restart for a crash",
                LIFECYCLE + "countsCrashesUntilProgressOrRelease",
                "BKP-3/release-is-no-crash")
            .edit(CLAIMED_JOB, "saved &= progress.counts().silentOwners().isEmpty();", ""),
        newestToken("progress", NO_STEP, "COORD-4/no-further-step")
            .edit(CLAIMED_JOB, ".checkpoint(claim.token(),", ".checkpoint(TOKENS.get(id()),"),
        newestToken(
                "completion", TEST + "cannotCompleteJobAfterTakeover", "COORD-4/ended-by-its-owner")
            .edit(CLAIMED_JOB, ".complete(claim.token(),", ".complete(TOKENS.get(id()),"));
  }

  /** Starts a mutant that uses the job's newest fencing token instead of its own. */
  private static Mutant newestToken(String what, String target, String id) {
    return Mutant.ofEngine("records " + what + " with another owner's token", target, id)
        .edit(
            CLAIMED_JOB,
            "  private JobProgress progress;\n",
            "  private static final java.util.Map<String, io.stillpoint.api.coordination.FencingToken>"
                + " TOKENS = new java.util.concurrent.ConcurrentHashMap<>();\n"
                + "  private JobProgress progress;\n")
        .edit(
            CLAIMED_JOB,
            IN_CONSTRUCTOR,
            IN_CONSTRUCTOR + "    TOKENS.put(claim.job().id(), claim.token());\n");
  }
}
