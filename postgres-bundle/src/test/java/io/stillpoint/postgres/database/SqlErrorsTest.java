package io.stillpoint.postgres.database;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stillpoint.postgres.TestAddresses;
import java.sql.SQLException;
import org.junit.jupiter.api.Test;

class SqlErrorsTest {
  /** PostgreSQL uses one SQLSTATE for both causes and names the setting only in a hint. */
  @Test
  void outOfMemoryRemedyMentionsLockTable() {
    String remedy =
        Refusal.of(new SQLException("out of shared memory", "53200")).orElseThrow().message();
    assertTrue(remedy.contains("max_locks_per_transaction"), remedy);
  }

  @Test
  void doesNotCallReadOnlyDatabaseUnreachable() {
    String message =
        SqlErrors.connectionFailure(new SQLException("refused", "25006"), TestAddresses.of("any"))
            .getMessage();
    assertTrue(message.contains("it is read-only"), message);
  }

  /** PostgreSQL can panic after it has flushed this commit's record, while it writes later ones. */
  @Test
  void commitIsUnknownIfFullDiskEndsSession() {
    SQLException panic = new SQLException("No space left on device", "53100");
    panic.setNextException(new SQLException("An I/O error occurred", "08006"));

    assertTrue(SqlErrors.leavesCommitUnknown(panic));
  }
}
