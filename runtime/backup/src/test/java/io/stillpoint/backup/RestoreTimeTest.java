package io.stillpoint.backup;

import static io.stillpoint.backup.BackupServer.assertContains;
import static io.stillpoint.engine.table.lifecycle.TestEngine.ACCOUNT;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.stillpoint.engine.admin.AdminException;
import java.math.BigDecimal;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests the window of point-in-time recovery that the API reports, and the times it refuses. */
@Tag("DDB-6")
@Tag("ci")
class RestoreTimeTest extends DeploymentsFixture {
  private static final String NAME = "{'TableName':'Music'}";

  private BackupServer server;

  @Test
  void opensOnRestorableWholeSecondAndRefusesTimesOutside() {
    server = start("server");
    server.createTable("Music", 3, 1);
    List<String> contents = server.contents("Music");
    enableRecovery(server, "Music");
    server.engine.clock.advanceUntil("it is restorable", () -> describe().contains("Earliest"));
    BigDecimal seconds =
        new BigDecimal(describe().replaceFirst(".*'EarliestRestorableDateTime':([^,]+).*", "$1"));
    Instant earliest = Instant.ofEpochSecond(seconds.longValueExact());
    server.put("Music", 9, "later");

    Instant justBefore = earliest.minusMillis(1);
    Instant future = earliest.plusSeconds(3600);
    for (Instant time : List.of(justBefore, future)) {
      assertContains(
          "RestoreDateTime '%s' must be within EarliestRestorableDateTime '%s' and"
              .formatted(time, earliest),
          server.client.send("RestoreTableToPointInTime", restore(time)).message());
    }
    assertEquals(
        "Point in Time Recovery is not available for specified export time", export(justBefore));
    assertEquals("Export Time is invalid", export(future));
    assertEquals("Export Time is invalid", export(earliest.minusSeconds(3600)));
    assertContains(
        "Restorable times: ",
        assertThrows(
                AdminException.class,
                () -> server.recovery.restoreToTime(ACCOUNT, "Music", future, null, "Copy", null))
            .getMessage());

    server.client.ok("RestoreTableToPointInTime", restore(earliest));
    server.awaitIdle();
    assertEquals(contents, server.contents("Copy"));
  }

  private String describe() {
    return server.client.ok("DescribeContinuousBackups", NAME);
  }

  private static String restore(Instant time) {
    return "{'SourceTableName':'Music','TargetTableName':'Copy','RestoreDateTime':%s}"
        .formatted(BigDecimal.valueOf(time.toEpochMilli(), 3));
  }

  private String export(Instant time) {
    String request =
        "{'TableArn':'arn:aws:dynamodb:us-east-1:%s:table/Music','S3Bucket':'files','ExportTime':%s}"
            .formatted(ACCOUNT, BigDecimal.valueOf(time.toEpochMilli(), 3));
    return server.client.send("ExportTableToPointInTime", request).message();
  }
}
