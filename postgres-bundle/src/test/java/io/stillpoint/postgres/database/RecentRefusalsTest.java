package io.stillpoint.postgres.database;

import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stillpoint.postgres.TestAddresses;
import java.sql.SQLException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("HA-3")
class RecentRefusalsTest {
  @Test
  void keepsFullDiskAsCauseUntilOutageEnds() {
    DatabaseException outage =
        SqlErrors.connectionFailure(new SQLException("refused", "08001"), TestAddresses.of("any"));
    RecentRefusals refusals = new RecentRefusals();
    refusals.record(new SQLException("No space left on device", "53100"));
    refusals.explain(outage);
    refusals.record(new SQLException("a later refusal", "53300"));

    assertTrue(refusals.explain(outage).getMessage().contains("its disk is full"));

    refusals.explain(null);
    assertSame(outage, refusals.explain(outage));
  }
}
