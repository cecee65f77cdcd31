package io.stillpoint.postgres.tck;

import io.stillpoint.postgres.database.Session;
import io.stillpoint.postgres.snapshot.StepListener;
import io.stillpoint.tck.harness.PausePoint;
import io.stillpoint.tck.harness.StandardHooks;
import java.sql.SQLException;
import java.util.EnumSet;
import java.util.Optional;

/** Connects the TCK's snapshot hooks to the steps of one PostgreSQL instance. */
final class PostgresHooks extends StandardHooks implements StepListener {

  /** Creates hooks for an instance whose items are in the named database. */
  PostgresHooks(String database) {
    super(
        EnumSet.allOf(PausePoint.class),
        StepListener.NONE.pageEntries(),
        table -> Optional.of(CommitTrigger.on(database, table)));
  }

  @Override
  public void beforeDrop() {
    recordDropAttempt();
    reached(PausePoint.BETWEEN_PROBE_AND_DROPS);
  }

  @Override
  public void beforeFetch(Session session) throws SQLException {
    if (shouldFailFetch()) {
      session.execute("SELECT v FROM a_table_that_is_not_there");
    }
  }

  @Override
  public void afterFetch() {
    recordFetch();
  }
}
