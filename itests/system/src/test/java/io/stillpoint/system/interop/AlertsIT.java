package io.stillpoint.system.interop;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.stillpoint.api.storage.Deadline;
import io.stillpoint.fixtures.network.TcpProxy;
import io.stillpoint.fixtures.postgres.RestartableServer;
import io.stillpoint.fixtures.postgres.TestServer;
import io.stillpoint.support.concurrent.Wait;
import io.stillpoint.system.kill.Workloads;
import io.stillpoint.tck.history.load.SdkTable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import software.amazon.awssdk.core.exception.SdkException;
import software.amazon.awssdk.services.dynamodb.DynamoDbClient;
import software.amazon.awssdk.services.dynamodb.model.AttributeValue;

/**
 * Causes outages under two servers, and gives what they export to the alert rules. The home {@code
 * pg} and the instance {@code beside} share a PostgreSQL server, and {@code far} has another. Each
 * has a table with a stream, an archive and a backup.
 *
 * <p>Tests hold the age of the backups that an outage leaves working at zero, as their schedule
 * would renew them.
 */
@Tag("interop")
@Tag("HA-7")
@Timeout(value = 10, unit = TimeUnit.MINUTES)
class AlertsIT {
  /** Several checks warn only after a minute. */
  private static final Duration OUTAGE = Duration.ofSeconds(75);

  @TempDir private static Path folder;
  private static RestartableServer home;
  private static RestartableServer far;
  private static TcpProxy homeNetwork;
  private static TcpProxy farNetwork;
  private static final List<ScrapedServer> servers = new ArrayList<>();

  private Map<String, Double> healthy;

  @BeforeAll
  @Timeout(value = 10, unit = TimeUnit.MINUTES)
  static void start() throws Exception {
    home = RestartableServer.start(TestServer.folder());
    far = RestartableServer.start(TestServer.folder());
    homeNetwork = new TcpProxy(home.port());
    farNetwork = new TcpProxy(far.port());
    Files.writeString(folder.resolve("master-key"), UUID.randomUUID().toString());
    linkStoreTo(Files.createDirectory(folder.resolve("backups")));
    servers.add(startServer("a"));
    servers.add(startServer("b"));
    for (String table : List.of("AtHome", "Beside", "Far")) {
      DynamoDbClient sdk = servers.get(0).client();
      SdkTable.create(sdk, table, "h", "r", Workloads.TIMEOUT);
      sdk.updateContinuousBackups(r ->
          r.tableName(table)
              .pointInTimeRecoverySpecification(s -> s.pointInTimeRecoveryEnabled(true)));
      sdk.updateTable(r ->
          r.tableName(table)
              .streamSpecification(s -> s.streamEnabled(true).streamViewType("KEYS_ONLY")));
    }
    Workloads.await(
        "each table has a backup",
        () -> scrape().keySet().stream().filter(name -> name.contains("backup_age")).count() == 6);
  }

  private static ScrapedServer startServer(String name) throws Exception {
    return new ScrapedServer(
        folder.resolve(name),
        Map.of(
            "stillpoint.cfg",
                List.of(
                    "home=pg",
                    "place.Beside=beside",
                    "place.Far=far",
                    "masterKey=file:" + folder.resolve("master-key")),
            "io.stillpoint.backup.cfg",
                List.of("store=" + folder.resolve("store"), "schedule.daily.every=1d"),
            "io.stillpoint.postgres-pg.cfg", instance("pg", homeNetwork),
            "io.stillpoint.postgres-beside.cfg", instance("beside", homeNetwork),
            "io.stillpoint.postgres-far.cfg", instance("far", farNetwork)));
  }

  private static List<String> instance(String name, TcpProxy network) {
    return List.of(
        "instance=" + name,
        "schema=of_" + name,
        "port=" + network.port(),
        "database=postgres",
        "user=postgres",
        "sslMode=disable");
  }

  @AfterAll
  static void stop() throws Exception {
    servers.forEach(ScrapedServer::close);
    for (AutoCloseable each : List.of(homeNetwork, farNetwork, home, far)) {
      each.close();
    }
  }

  @BeforeEach
  void awaitHealth() throws Exception {
    Deadline deadline = Deadline.after(Duration.ofMinutes(3));
    List<String> faults;
    do {
      healthy = scrape();
      faults = healthy.keySet().stream().filter(name -> isFault(name, healthy.get(name))).toList();
    } while (!faults.isEmpty() && !deadline.hasPassed());
    assertEquals(List.of(), faults);
  }

  private static boolean isFault(String series, double value) {
    return series.matches("(\\w+_)?up\\{.*")
        ? value == 0
        : series.contains("health_status") && value > 0;
  }

  @Test
  void pagesOnceForStoppedHome() throws Exception {
    home.stop();
    AlertReplay outage = recordUntil(home::start, "AtHome", "Beside");
    outage.assertPages("stopped-home", "DatabaseDown");
    outage
        .with("master_key_usable", "1x15 0x20 1x20")
        .with("backup_store_up", "1x15 0x20 1x20")
        .assertPages("home-and-others", "DatabaseDown", "MasterKeyUnusable", "BackupStoreDown");
  }

  @Test
  void pagesOnceForSilentHome() throws Exception {
    homeNetwork.silence();
    recordUntil(homeNetwork::restore, "AtHome").assertPages("silent-home", "DatabaseDown");
  }

  @Test
  void pagesOnceForStoppedInstance() throws Exception {
    far.stop();
    AlertReplay outage = recordUntil(far::start, "Far").with("backup_age.*(AtHome|Beside)", "0x55");
    outage.assertPages("stopped-instance", "DatabaseDown");
    outage
        .with("pitr_lag.*AtHome", "0x15 900x20 0x20")
        .assertPages("instance-and-archive", "DatabaseDown", "RecoveryLagging");
  }

  @Test
  void pagesOnceForSilentInstance() throws Exception {
    farNetwork.silence();
    recordUntil(farNetwork::restore, "Far")
        .with("backup_age.*(AtHome|Beside)", "0x55")
        .assertPages("silent-instance", "DatabaseDown");
  }

  @Test
  void pagesOnceForBackupStore() throws Exception {
    linkStoreTo(Files.createFile(folder.resolve("not-a-folder")));
    // The latency of successful requests depends on the machine.
    recordUntil(() -> linkStoreTo(folder.resolve("backups")), "AtHome")
        .with("_bucket", "0x55")
        .assertPages("store", "BackupStoreDown");
  }

  @Test
  void pagesOnceForLostServer() throws Exception {
    servers.get(1).close();
    recordUntil(() -> servers.set(1, startServer("b")))
        .with("backup_age", "0x55")
        .assertPages("server", "Down");
  }

  @Test
  void pagesForDatabaseThatKeepsFailingBriefly() throws Exception {
    new AlertReplay(healthy, healthy)
        .with("backend_up.*far", "1 1 0 ".repeat(18))
        .assertPages("flapping", "DatabaseDown");
  }

  @Test
  void pagesForSymptomWithoutKnownCause() throws Exception {
    new AlertReplay(healthy, healthy)
        .with("backup_age.*Far", "100000x55")
        .assertPages("old-backup", "BackupTooOld");
  }

  /** Keeps writing to tables during an outage that has just begun, and then repairs it. */
  private AlertReplay recordUntil(AutoCloseable repair, String... tables) throws Exception {
    try (repair) {
      Deadline end = Deadline.after(OUTAGE);
      Map<String, Double> failed;
      do {
        for (String table : tables) {
          servers.forEach(server -> write(server, table));
        }
        failed = scrape();
      } while (!end.hasPassed());
      return new AlertReplay(healthy, failed);
    }
  }

  private static void write(ScrapedServer server, String table) {
    AttributeValue key = AttributeValue.fromS(UUID.randomUUID().toString());
    try {
      server.client().putItem(r -> r.tableName(table).item(Map.of("h", key, "r", key)));
    } catch (SdkException e) {
      // The server counts it.
    }
  }

  /** Waits for one scrape interval, and then scrapes both servers. */
  private static Map<String, Double> scrape() throws InterruptedException {
    Wait.pause(Duration.ofSeconds(3));
    Map<String, Double> values = new HashMap<>();
    for (ScrapedServer server : servers) {
      values.putAll(server.scrape());
    }
    // This machine's disk may really be nearly full.
    values.keySet().removeIf(name -> name.contains("disk_size_bytes"));
    return values;
  }

  private static void linkStoreTo(Path target) throws IOException {
    Files.move(
        Files.createSymbolicLink(folder.resolve("link"), target),
        folder.resolve("store"),
        StandardCopyOption.ATOMIC_MOVE);
  }
}
