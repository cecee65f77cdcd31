package io.stillpoint.sqlite.storage;

import static io.stillpoint.sqlite.SqliteFixture.inSeconds;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stillpoint.api.storage.SpaceSize;
import io.stillpoint.sqlite.database.Database;
import org.junit.jupiter.api.Test;

/** Tests size estimation by sampling. */
class SpaceSizeEstimatorTest {
  /** Such a gap arises when all entries but one are repeatedly deleted and recreated. */
  @Test
  void samplesEvenlyDespiteRowIdGap() throws Exception {
    Database database = Database.open("t", null, 1, reason -> {});
    try {
      Relation relation = new Relation("many", Relation.NO_PREFIX);
      SpaceSize size =
          database.read(
              connection -> {
                connection.executeOnce(relation.createSql());
                connection.executeOnce(
                    "INSERT INTO many (rowid, k, w, h, v) VALUES (1, x'00', x'', x'0100000064',"
                        + " x'')");
                // Half of them have 100 bytes and half 300.
                connection.executeOnce(
                    "WITH RECURSIVE n(i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n WHERE i <"
                        + " 20000) INSERT INTO many (rowid, k, w, h, v) SELECT 10000000 + i, CAST(i"
                        + " AS BLOB), x'', iif(i <= 10000, x'0100000064', x'010000012C'), x'' FROM"
                        + " n");
                return SpaceSizeEstimator.estimate(connection, relation);
              },
              inSeconds(30));
      assertEquals(20_001, size.entries());
      assertEquals(200.0 * 20_001, (double) size.bytes(), 10.0 * 20_001);
    } finally {
      assertTrue(database.shutDown("the test ended"), "all calls must return");
      database.close(saving -> {});
    }
  }
}
