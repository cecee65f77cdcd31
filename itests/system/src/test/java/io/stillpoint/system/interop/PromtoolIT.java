package io.stillpoint.system.interop;

import static org.junit.jupiter.api.Assertions.assertThrows;

import io.stillpoint.fixtures.postgres.TestServer;
import io.stillpoint.system.AdminClient;
import io.stillpoint.system.FelixServer;
import io.stillpoint.system.PostgresServers;
import io.stillpoint.system.kill.Workloads;
import io.stillpoint.tck.history.load.SdkClient;
import io.stillpoint.tck.history.load.SdkTable;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import software.amazon.awssdk.services.dynamodb.DynamoDbClient;
import software.amazon.awssdk.services.dynamodb.model.ResourceNotFoundException;

/**
 * Checks a server's metrics, the example alert rules and the dashboard with Prometheus's own tool.
 */
@Tag("interop")
@Tag("OPS-7")
class PromtoolIT {
  private static final Path RULES = AlertReplay.RULES;
  private static final Path DASHBOARD = RULES.resolveSibling("dashboard.json");
  private static final String TABLE = "Orders";

  /**
   * These need TLS (HealthIT), a broken table (PostgresHealthIT) or a second instance (AlertsIT).
   */
  private static final List<String> TESTED_ELSEWHERE =
      List.of(
          "stillpoint_tls_certificate_remaining_seconds",
          "stillpoint_tls_files_usable",
          "stillpoint_table_failing",
          "stillpoint_backend_colocated");

  @TempDir Path data;

  @Test
  void acceptsRules() throws Exception {
    promtool("", "check", "rules", RULES.toString());
  }

  @Test
  @Tag("OPS-16")
  void acceptsDashboardQueries() throws Exception {
    StringBuilder rules = new StringBuilder("groups:\n- name: dashboard\n  rules:\n");
    for (var query : AdminClient.parse(Files.readString(DASHBOARD)).findValues("expr")) {
      rules.append(
          "  - record: query"
              + rules.length()
              + "\n    expr: "
              + query.toString().replace("$__rate_interval", "1m")
              + "\n");
    }
    promtool("", "check", "rules", Files.writeString(data.resolve("rules"), rules).toString());
  }

  @Test
  void acceptsMetricsThatCoverRulesAndDashboard() throws Exception {
    String database = TestServer.createDatabase();
    try (FelixServer server = PostgresServers.start(data, database);
        DynamoDbClient sdk = SdkClient.connect(server.endpoint(), Workloads.TIMEOUT, 1)) {
      AdminClient admin = new AdminClient(server);
      assertThrows(
          ResourceNotFoundException.class,
          () -> sdk.describeTable(request -> request.tableName(TABLE)));
      SdkTable.create(sdk, TABLE, Workloads.TIMEOUT);
      sdk.updateContinuousBackups(request ->
          request
              .tableName(TABLE)
              .pointInTimeRecoverySpecification(
                  recovery -> recovery.pointInTimeRecoveryEnabled(true)));
      sdk.updateTable(request ->
          request
              .tableName(TABLE)
              .streamSpecification(
                  stream -> stream.streamEnabled(true).streamViewType("KEYS_ONLY")));
      admin.shell("trigger:create", TABLE, "--url", "http://127.0.0.1:1/");
      admin.shell("backup:create", TABLE);
      admin.shell("table:verify", TABLE);
      SdkTable.create(sdk, "Expiring", Workloads.TIMEOUT);
      sdk.updateTimeToLive(request ->
          request
              .tableName("Expiring")
              .timeToLiveSpecification(ttl -> ttl.enabled(true).attributeName("expires")));
      SdkTable.create(sdk, "Moved", Workloads.TIMEOUT);
      admin.shell("swap:start", "Moved", "--to", "local");
      admin.shell(
          "migration:start",
          TABLE,
          "--as=Copy",
          "--from=" + server.endpoint(),
          "--access-key=local",
          "--secret-key=env:PATH");

      for (String name :
          Pattern.compile("(stillpoint|jvm|process)_\\w+")
              .matcher(Files.readString(RULES) + Files.readString(DASHBOARD))
              .results()
              .map(MatchResult::group)
              .filter(metric -> !TESTED_ELSEWHERE.contains(metric))
              .distinct()
              .toList()) {
        Pattern series = Pattern.compile("\n" + name + "[{ ]");
        Workloads.await(
            name + " is reported", () -> series.matcher(admin.get("/metrics").body()).find());
      }
      promtool(admin.get("/metrics").body(), "check", "metrics");
    } finally {
      TestServer.dropDatabase(database);
    }
  }

  private void promtool(String input, String... arguments) throws Exception {
    ProcessBuilder builder =
        new ProcessBuilder(Programs.require("promtool", "prometheus").toString());
    builder.command().addAll(List.of(arguments));
    Programs.run(builder.redirectInput(Files.writeString(data.resolve("input"), input).toFile()));
  }
}
