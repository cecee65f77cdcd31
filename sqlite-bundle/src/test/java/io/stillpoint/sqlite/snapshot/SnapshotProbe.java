package io.stillpoint.sqlite.snapshot;

import io.stillpoint.api.storage.Deadline;
import io.stillpoint.sqlite.database.Connection;
import io.stillpoint.sqlite.database.Database;
import io.stillpoint.sqlite.database.LongReader;
import io.stillpoint.sqlite.storage.TableRow;
import java.sql.SQLException;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;

/** Counts an instance's snapshot fetches and lets a test intervene at fixed points. */
final class SnapshotProbe implements ReadViewFactory {
  final AtomicInteger fetches = new AtomicInteger();
  volatile Runnable afterDefinition = () -> {};
  volatile Runnable beforeItems = () -> {};

  /** If set, a fetch counts it down and then runs until interrupted. */
  volatile CountDownLatch blocked;

  private final ReadViewFactory standard = ReadViewFactory.standard();

  SnapshotOptions options(int entries) {
    return new SnapshotOptions(this, () -> new PageBounds(entries, PageBounds.STANDARD.bytes()));
  }

  @Override
  public <T> T withView(Database database, Deadline deadline, Callback<T> open) {
    return standard.withView(database, deadline, view -> open.run(new ProbedView(view)));
  }

  private final class ProbedView implements ReadView {
    private final ReadView view;

    ProbedView(ReadView view) {
      this.view = view;
    }

    @Override
    public TableRow find(String account, String name) throws SQLException {
      TableRow row = view.find(account, name);
      afterDefinition.run();
      return row;
    }

    @Override
    public void capture(TableRow row) throws SQLException {
      beforeItems.run();
      view.capture(row);
    }

    @Override
    public <T> T read(String subject, Database.Query<T> query) {
      return view.read(subject, query);
    }

    @Override
    public <T> T fetch(String subject, Database.Query<T> query) {
      fetches.incrementAndGet();
      return view.fetch(subject, connection -> query.run(blockIfRequested(connection)));
    }

    @Override
    public LongReader reader() {
      return view.reader();
    }
  }

  private Connection blockIfRequested(Connection connection) throws SQLException {
    CountDownLatch latch = blocked;
    if (latch != null) {
      latch.countDown();
      connection.queryLong(
          "WITH RECURSIVE forever(x) AS (SELECT 1 UNION ALL SELECT x + 1 FROM forever)"
              + " SELECT count(*) FROM forever");
    }
    return connection;
  }
}
