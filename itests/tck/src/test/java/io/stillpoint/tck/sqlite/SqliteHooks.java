package io.stillpoint.tck.sqlite;

import io.stillpoint.api.storage.Deadline;
import io.stillpoint.sqlite.database.Database;
import io.stillpoint.sqlite.database.LongReader;
import io.stillpoint.sqlite.snapshot.PageBounds;
import io.stillpoint.sqlite.snapshot.ReadView;
import io.stillpoint.sqlite.snapshot.ReadViewFactory;
import io.stillpoint.sqlite.snapshot.SnapshotOptions;
import io.stillpoint.sqlite.storage.TableRow;
import io.stillpoint.tck.harness.PausePoint;
import io.stillpoint.tck.harness.SnapshotHooks;
import io.stillpoint.tck.harness.StandardHooks;
import java.sql.SQLException;
import java.util.EnumSet;

/** Connects the TCK's snapshot hooks to an instance's read views. */
final class SqliteHooks {
  private final StandardHooks hooks =
      new StandardHooks(
          EnumSet.of(PausePoint.AFTER_DEFINITION, PausePoint.BEFORE_ITEMS),
          PageBounds.STANDARD.entries(),
          table -> SyncHold.begin());

  SnapshotHooks hooks() {
    return hooks;
  }

  /** Returns the options with which to start the instance under test. */
  SnapshotOptions options() {
    return new SnapshotOptions(
        new HookedFactory(ReadViewFactory.standard()),
        () -> new PageBounds(hooks.fetchSize(), PageBounds.STANDARD.bytes()));
  }

  private final class HookedFactory implements ReadViewFactory {
    private final ReadViewFactory standard;

    HookedFactory(ReadViewFactory standard) {
      this.standard = standard;
    }

    @Override
    public <T> T withView(Database database, Deadline deadline, Callback<T> open) {
      return standard.withView(database, deadline, view -> open.run(new HookedView(view)));
    }
  }

  private final class HookedView implements ReadView {
    private final ReadView view;

    HookedView(ReadView view) {
      this.view = view;
    }

    @Override
    public TableRow find(String account, String name) throws SQLException {
      TableRow row = view.find(account, name);
      hooks.reached(PausePoint.AFTER_DEFINITION);
      return row;
    }

    @Override
    public void capture(TableRow row) throws SQLException {
      hooks.reached(PausePoint.BEFORE_ITEMS);
      view.capture(row);
    }

    @Override
    public <T> T read(String subject, Database.Query<T> query) {
      return view.read(subject, query);
    }

    @Override
    public <T> T fetch(String subject, Database.Query<T> query) {
      T page =
          view.fetch(
              subject,
              connection -> {
                if (hooks.shouldFailFetch()) {
                  connection.executeOnce("SELECT v FROM a_table_that_is_not_there");
                }
                return query.run(connection);
              });
      hooks.recordFetch();
      return page;
    }

    @Override
    public LongReader reader() {
      return view.reader();
    }
  }
}
