package io.stillpoint.sqlite.tck;

import io.stillpoint.sqlite.database.Connection;
import io.stillpoint.sqlite.snapshot.StepListener;
import io.stillpoint.tck.harness.PausePoint;
import io.stillpoint.tck.harness.StandardHooks;
import java.sql.SQLException;
import java.util.EnumSet;

/** Connects the TCK's snapshot hooks to the steps of one SQLite instance. */
final class SqliteHooks extends StandardHooks implements StepListener {
  SqliteHooks() {
    super(
        EnumSet.of(PausePoint.AFTER_DEFINITION, PausePoint.BEFORE_ITEMS),
        StepListener.NONE.pageEntries(),
        table -> SyncHold.begin());
  }

  @Override
  public void beforeFetch(Connection connection) throws SQLException {
    if (shouldFailFetch()) {
      connection.executeOnce("SELECT v FROM a_table_that_is_not_there");
    }
  }

  @Override
  public void afterFetch() {
    recordFetch();
  }
}
