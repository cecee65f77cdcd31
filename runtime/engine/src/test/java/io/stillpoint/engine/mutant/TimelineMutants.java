package io.stillpoint.engine.mutant;

import io.stillpoint.tck.mutant.Mutant;
import java.util.List;

/** Mutants that let a copy of a database serve, or overlook a rollback. */
final class TimelineMutants {
  private static final String TEST = "io.stillpoint.engine.deployment.TimelinesTest#";
  private static final String CLONE = "io.stillpoint.engine.deployment.ClonedHomeTest#";
  private static final String CHECK = "deployment/TimelineCheck.java";

  private TimelineMutants() {}

  static List<Mutant> all() {
    return List.of(
        Mutant.ofEngine(
                "lets a rollback of the home lower the format",
                TEST + "raisesFormatThatRollbackOfHomeHasLowered",
                "RT-15/format")
            .edit("deployment/InstanceVerifier.java", "id.raiseFormat(reached, deadline)", "{}"),
        Mutant.ofEngine(
                "takes a clone of the home for a move",
                CLONE + "isolatesNewServerOnClone",
                "OPS-23/isolated")
            .edit(CHECK, "return evident ?", "return move != null ?"),
        Mutant.ofEngine(
                "takes a copy of a data folder for the same server",
                CLONE + "isolatesCloneWithCopyOfDataFolder",
                "OPS-23/isolated")
            .edit("deployment/ServerRegistry.java", "place.isCopyOf(lastPlace.get())", "false"),
        Mutant.ofEngine(
                "resumes an intent that a restore has brought back",
                "io.stillpoint.engine.table.lifecycle.RevivedIntentTest#doesNotRecreateADeletedTable",
                "OPS-22/revived")
            .edit("table/lifecycle/TableLifecycle.java", "intents.mayBeRevived(intent)", "false"),
        Mutant.ofEngine(
                "trusts a new address because its database has the last stamp",
                TEST + "refusesCopyThatHasTheLatestStamp",
                "OPS-17/fresh-copy")
            .edit(CHECK, "if (peers.hasSeenNewStamp()) {", "if (found != null) {"),
        Mutant.ofEngine(
                "lets a copy take over while the other server restarts",
                TEST + "keepsRefusingCopyAtTheSameAddressWhileTheOtherServerRestarts",
                "OPS-17/restart")
            .edit(
                CHECK,
                "Activity.of(peers.hasSeenHeartbeat(),",
                "Activity.of(peers.hasSeenHeartbeat() && !isUnusedByOthers(),"),
        Mutant.ofEngine(
                "forgets a possible clone along with its database",
                CLONE + "staysIsolatedOnEmptyDatabaseThatReplacesTheClone",
                "OPS-27/sticky")
            .edit(CHECK, "guard.outside().code() == Code.POSSIBLE_CLONE", "false"),
        Mutant.ofEngine(
                "shares a database with the servers of another home",
                CLONE + "noChoiceTakesDatabaseThatTheOriginalStillStamps",
                "OPS-27/stranger")
            .edit(CHECK, "!target.admitted() &&", "false &&"),
        Mutant.ofEngine(
                "believes a metadata store that is behind the witness",
                TEST + "detectsRollbackOfHomeByItsOwnMarkAfterRestart",
                "OPS-17/home")
            .edit(CHECK, "registered.history().isBehind(last.history())", "false"));
  }
}
