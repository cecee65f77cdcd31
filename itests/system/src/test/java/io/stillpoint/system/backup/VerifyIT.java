package io.stillpoint.system.backup;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stillpoint.fixtures.cassandra.CassandraTestServer;
import io.stillpoint.system.AdminClient;
import io.stillpoint.system.CassandraServers;
import io.stillpoint.system.FelixServer;
import io.stillpoint.system.SharedServer;
import io.stillpoint.system.Waits;
import io.stillpoint.system.dynamics.TableWorkload;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import software.amazon.awssdk.services.dynamodb.DynamoDbClient;

/** Runs {@code table:verify}, which fails if it finds a mismatch. */
@Tag("OPS-12")
@ExtendWith(SharedServer.class)
class VerifyIT {
  @Test
  void acceptsEveryTypeAndReportsMetric(FelixServer server, DynamoDbClient sdk) {
    new BackupClient(sdk).createWithEveryType("verified");
    AdminClient admin = new AdminClient(server);
    String result = admin.shell("table:verify", "verified", "--json");
    assertTrue(result.contains("\"items\":25,\"mismatches\":0"), result);
    Waits.until(
        "the metric exists",
        () -> admin.get("metrics").body().contains("stillpoint_verification_mismatches{"));
  }

  @Test
  @Tag("slow")
  void raisesNoFalseAlarmWhileBusyTableIsSwapped(@TempDir Path data) throws Exception {
    String keyspace = CassandraTestServer.newKeyspace();
    Map<String, List<String>> files = CassandraServers.config(keyspace, "local");
    files.put("stillpoint.cfg", List.of("default=local"));
    try (FelixServer server = FelixServer.start(data, "local", files);
        DynamoDbClient sdk = SharedServer.client(server.endpoint());
        TableWorkload load = TableWorkload.start(server, "busy", 2)) {
      server.awaitServing("ring");
      sdk.updateContinuousBackups(r ->
          r.tableName("busy")
              .pointInTimeRecoverySpecification(p -> p.pointInTimeRecoveryEnabled(true)));
      load.awaitAcknowledged();
      AdminClient admin = new AdminClient(server);
      for (List<String> swap :
          List.of(List.of("swap:start", "busy", "--to", "ring"), List.of("swap:back", "busy"))) {
        admin.shell(swap.get(0), swap.stream().skip(1).toArray(String[]::new));
        do {
          admin.shell("table:verify", "busy", "--rate", "200");
        } while (!admin.shell("swap:status", "busy", "--json").contains("\"CUT_OVER\""));
        admin.shell("table:verify", "busy", "--archive");
      }
      load.stop();
      load.checkHistory();
    } finally {
      CassandraTestServer.releaseKeyspace(keyspace);
    }
  }
}
