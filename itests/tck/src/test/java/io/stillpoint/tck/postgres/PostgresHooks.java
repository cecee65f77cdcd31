package io.stillpoint.tck.postgres;

import io.stillpoint.postgres.database.Session;
import io.stillpoint.postgres.snapshot.StepListener;
import io.stillpoint.tck.harness.PausePoint;
import io.stillpoint.tck.harness.SnapshotHooks;
import io.stillpoint.tck.harness.StandardHooks;
import java.sql.SQLException;
import java.util.EnumSet;
import java.util.Optional;

/** Connects the TCK's snapshot hooks to the steps of one PostgreSQL instance. */
final class PostgresHooks implements StepListener {
  private final StandardHooks hooks;

  /** Creates hooks for an instance whose items are in the named database. */
  PostgresHooks(String database) {
    hooks =
        new StandardHooks(
            EnumSet.allOf(PausePoint.class),
            StepListener.NONE.pageEntries(),
            table -> Optional.of(CommitTrigger.on(database, table)));
  }

  SnapshotHooks hooks() {
    return hooks;
  }

  @Override
  public int pageEntries() {
    return hooks.fetchSize();
  }

  @Override
  public void afterDefinitionRead() {
    hooks.reached(PausePoint.AFTER_DEFINITION);
  }

  @Override
  public void beforeItems() {
    hooks.reached(PausePoint.BEFORE_ITEMS);
  }

  @Override
  public void beforeDrop() {
    hooks.recordDropAttempt();
    hooks.reached(PausePoint.BETWEEN_PROBE_AND_DROPS);
  }

  @Override
  public void beforeFetch(Session session) throws SQLException {
    if (hooks.shouldFailFetch()) {
      session.execute("SELECT v FROM a_table_that_is_not_there");
    }
  }

  @Override
  public void afterFetch() {
    hooks.recordFetch();
  }
}
