package io.stillpoint.postgres.database;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stillpoint.api.storage.Deadline;
import io.stillpoint.fixtures.postgres.TestServer;
import io.stillpoint.postgres.TestAddresses;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Waits for the pool's real idle timeout, which takes about 30 s. */
@Tag("slow")
class IdlePoolTest {
  private static final int POOL_SIZE = 10;

  @Test
  @Timeout(120)
  void closesUnusedConnections() throws Exception {
    String name = TestServer.createDatabase();
    Deadline deadline = Deadline.after(Duration.ofSeconds(90));
    try (Database database = TestDatabases.open(TestAddresses.of(name), POOL_SIZE);
        Connection observer = TestServer.connect("postgres")) {
      List<PinnedConnection> borrowed =
          Stream.generate(() -> database.pin(deadline)).limit(POOL_SIZE).toList();
      borrowed.forEach(PinnedConnection::close);
      assertTrue(sessions(observer, name) > POOL_SIZE, "the pool grows on demand");

      while (sessions(observer, name) > 2 && !deadline.hasPassed()) {
        LockSupport.parkNanos(Duration.ofMillis(200).toNanos());
      }

      assertTrue(
          sessions(observer, name) <= 2,
          "only one pooled connection and the membership connection remain");
    } finally {
      TestServer.dropDatabase(name);
    }
  }

  private static int sessions(Connection observer, String database) throws SQLException {
    try (PreparedStatement select =
        observer.prepareStatement(
            "SELECT count(*) FROM pg_stat_activity WHERE datname = ? AND backend_type = 'client backend'")) {
      select.setString(1, database);
      try (ResultSet row = select.executeQuery()) {
        row.next();
        return row.getInt(1);
      }
    }
  }
}
