package io.stillpoint.postgres.database;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.sql.SQLException;
import org.junit.jupiter.api.Test;

class FailuresTest {
  /** PostgreSQL has one state for both, and names the setting in a hint alone. */
  @Test
  void aFullLockTableIsNotOnlyCalledAWantOfMemory() {
    String remedy = SqlErrors.remedy(new SQLException("out of shared memory", "53200"));
    assertTrue(remedy.contains("max_locks_per_transaction"), remedy);
  }
}
