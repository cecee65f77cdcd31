package io.stillpoint.backup;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.stillpoint.api.storage.Deadline;
import io.stillpoint.backup.admin.BackupSummary;
import io.stillpoint.engine.table.lifecycle.TestEngine;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;

/** Moves amounts between the items of a table, whose sum is therefore zero at every instant. */
record Transfers(BackupServer server, String table, int accounts) {
  private static final String UPDATE =
      "{'Update':{'TableName':'%s','Key':{'k':{'N':'%d'}},'UpdateExpression':'ADD balance :n','ExpressionAttributeValues':{':n':{'N':'%d'}}}}";

  /** Backs the table up at a rate while transfers run, and checks the restored balances. */
  void assertBackupBalances(int rate) {
    String id = server.backups.create(TestEngine.ACCOUNT, table, "slow", rate);
    Deadline deadline = Deadline.after(Duration.ofMinutes(5));
    for (int n = 1; !server.service.jobs().find(id).orElseThrow().report().hasEnded(); n++) {
      assertFalse(deadline.hasPassed(), "the backup does not end");
      server.client.ok(
          "TransactWriteItems",
          "{'TransactItems':[%s,%s]}"
              .formatted(
                  UPDATE.formatted(table, n % accounts, -n),
                  UPDATE.formatted(table, (n + accounts / 2) % accounts, n)));
    }
    server.expect(id, "COMPLETED");
    assertEquals(
        Optional.of(BackupSummary.Consistency.CHANGE_LOG),
        server.backups.list().get(0).consistency());
    server.expect(server.backups.restore(id, "Copy", "local"), "COMPLETED");
    List<String> balances =
        IntStream.range(0, accounts)
            .mapToObj(key ->
                server.client.ok(
                    "GetItem",
                    "{'TableName':'Copy','Key':{'k':{'N':'"
                        + key
                        + "'}},'ProjectionExpression':'balance'}"))
            .flatMap(item -> BackupFixture.values("N", item).stream())
            .toList();
    assertFalse(balances.isEmpty());
    assertEquals(0, balances.stream().mapToLong(Long::parseLong).sum(), "[BKP-11/instant]");
  }
}
