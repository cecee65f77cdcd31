package io.stillpoint.engine.testing;

import io.stillpoint.engine.table.lifecycle.TestEngine;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;

/** A home instance on SQLite that a test can restore in place, under a running engine. */
public final class RestorableHome implements AutoCloseable {
  private final Path folder;
  private final TestBackend original;
  private volatile TestBackend current;

  public RestorableHome(Path folder) {
    this.folder = folder;
    original = TestBackend.inFile(folder.resolve("original.db"));
    current = original;
  }

  public TestBackend backend() {
    return TestBackend.forwardingTo(() -> current);
  }

  /** Copies the database, and then stamps the original, so that the copy is visibly older. */
  public void dump(TestEngine engine) {
    try (Connection source =
            DriverManager.getConnection("jdbc:sqlite:" + folder.resolve("original.db"));
        Statement statement = source.createStatement()) {
      statement.execute("VACUUM INTO '" + folder.resolve("dump.db") + "'");
    } catch (SQLException e) {
      throw new IllegalStateException(e);
    }
    engine.deployment.timelines.review("local", TestEngine.deadline());
  }

  /** Serves the dump. The engine notices that only at its next check. Call this once. */
  public void restore() {
    current = TestBackend.inFile(folder.resolve("dump.db"));
  }

  @Override
  public void close() {
    if (!current.equals(original)) {
      current.close();
    }
    original.close();
  }
}
