package io.stillpoint.tck.mutant;

import java.util.List;

/**
 * Mutants that each let PostgreSQL's backend use a standby or a former primary, or lose a commit in
 * a failover.
 */
final class PostgresFailoverMutants {
  private static final String TEST = "io.stillpoint.postgres.database.FailoverTest#";
  private static final String RESTARTS = TEST + "restartedAndNewServersRefuseFormerPrimary";
  private static final String RUNNING = TEST + "leavesReplacedPrimaryThatKeepsRunning";
  private static final String UNSEEN =
      TEST + "refusesPrimaryThatReturnsWithoutItsSynchronousStandby";
  private static final String FACTORY = "database/ConnectionFactory.java";
  private static final String FINDER = "database/PrimaryFinder.java";

  private PostgresFailoverMutants() {}

  static List<Mutant> all() {
    return List.of(
        Mutant.ofPostgres(
                "failover: a commit that the standby lacks is acknowledged",
                "io.stillpoint.postgres.database.AdministrationTest#doesNotAcknowledgeCommitWhoseWaitForStandbyIsCanceled",
                "HA-3/canceled")
            .edit("database/Session.java", "requireReplicated(connection.getWarnings());", ""),
        Mutant.ofPostgres(
                "failover: pooled connections are not checked",
                TEST + "followsPromotionAndNeverReturnsToFormerPrimary",
                "PG-11/standby")
            .edit(FACTORY, "if (!identity.equals(joined)) {", "if (false) {"),
        Mutant.ofPostgres("failover: the marked timeline is ignored", RESTARTS, "PG-11/remembered")
            .edit(FINDER, "requireNotBehind(latest, mark.read().orElseThrow().number());", ""),
        Mutant.ofPostgres("failover: a new server trusts a lone primary", RESTARTS, "PG-11/new")
            .edit(FINDER, "latest.evidence() == Evidence.NONE", "false"),
        Mutant.ofPostgres(
                "failover: a confirmation outlasts a restart of the primary",
                TEST + "newServerUsesLonePrimaryOnceConfirmed",
                "PG-11/expired")
            .edit("database/PrimaryMark.java", "primary.started()", "0"),
        Mutant.ofPostgres("failover: the other hosts are not watched", RUNNING, "PG-11/watched")
            .edit(
                "database/MembershipLock.java", "factory.primaries().isPrimaryReplaced()", "false"),
        Mutant.ofPostgres("failover: borrowed connections stay open", RUNNING, "PG-11/aborted")
            .edit(
                FACTORY,
                "abort(connection);",
                "if (!connection.isClosed() && connection.getAutoCommit()) { abort(connection); }"),
        Mutant.ofPostgres("failover: a restart goes unnoticed", UNSEEN, "PG-11/restarted")
            .edit(
                "database/DatabaseIdentity.java",
                "address.hasSeveralHosts() ? row.getString(5) : \"\"",
                "\"\""));
  }
}
