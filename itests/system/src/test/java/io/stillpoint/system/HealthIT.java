package io.stillpoint.system;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stillpoint.system.faulty.FaultyJar;
import io.stillpoint.tck.history.load.SdkClient;
import java.io.IOException;
import java.net.Socket;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.osgi.framework.Bundle;
import org.osgi.framework.BundleContext;
import software.amazon.awssdk.services.dynamodb.DynamoDbClient;
import software.amazon.awssdk.services.dynamodb.model.DynamoDbException;
import software.amazon.awssdk.services.dynamodb.model.ExportDescription;
import software.amazon.awssdk.services.dynamodb.model.ExportStatus;

/**
 * Causes faults that the probes of the databases cannot see. The operator must learn of each, and
 * clients must learn nothing about the server's surroundings.
 */
@Tag("OPS-7")
class HealthIT {

  @TempDir static Path data;
  @TempDir static Path outside;

  private static FelixServer server;
  private static AdminClient admin;
  private static DynamoDbClient sdk;

  @BeforeAll
  static void start() {
    server =
        FelixServer.start(
            data,
            "local",
            Map.of(
                "io.stillpoint.sqlite-local.cfg", FelixServer.localConfig("path=data/local.db"),
                "io.stillpoint.admin.cfg", List.of("port=0"),
                "io.stillpoint.backup.cfg", List.of("bucket.files.location=" + outside + "/a/b"),
                "stillpoint.cfg", List.of("place.Rejected=flaky", "place.Nowhere=broken")));
    admin = new AdminClient(server);
    sdk = SdkClient.connect(server.endpoint(), Duration.ofSeconds(20), 1);
  }

  @AfterAll
  static void stop() {
    sdk.close();
    server.close();
  }

  private static void configure(String pid, String... lines) throws IOException {
    Files.move(
        Files.write(data.resolve("next"), List.of(lines)),
        data.resolve("etc/" + pid + ".cfg"),
        StandardCopyOption.ATOMIC_MOVE);
  }

  private static void awaitCheck(FelixServer on, String check, String status, String detail) {
    awaitMatch(
        "check=" + check + ", ok=\\w+, status=" + status + ", detail=[^\\]]*" + detail,
        () ->
            ServiceHandle.of(on.context(), "io.stillpoint.console.health.HealthMonitor")
                .call("checkAll"));
  }

  private static void awaitMetric(FelixServer on, String name, String label, String value) {
    awaitMatch(
        "name=" + name + ",[^\\]]*" + label + "[^\\]]*value=" + value,
        () ->
            ServiceHandle.of(on.context(), "io.stillpoint.console.metrics.MetricsCollector")
                .call("collectAll"));
  }

  private static void awaitMatch(String pattern, Supplier<Object> source) {
    try {
      Waits.until(pattern, () -> Pattern.compile(pattern).matcher("" + source.get()).find());
    } catch (AssertionError e) {
      throw new AssertionError(e.getMessage() + " in " + source.get(), e);
    }
  }

  @Test
  void reportsUnusableCertificatesOfBothListeners() throws Exception {
    Pem expired = Pem.generate(outside, "expired", "-2y", 365);
    Pem future = Pem.generate(outside, "future", "+2d", 365);
    Pem ending = Pem.generate(outside, "ending", "-80d", 85);
    Path file =
        Files.writeString(outside.resolve("tls.pem"), expired.certificate() + expired.key());
    configure("io.stillpoint.http", "tlsCertificate=" + file, "tlsKey=" + file);
    configure("io.stillpoint.admin", "port=0", "tlsCertificate=" + file, "tlsKey=" + file);
    try {
      for (String listener : List.of("endpoint", "admin")) {
        awaitCheck(server, "certificates", "FAILED", listener + ": .*CN=expired expired");
        awaitMetric(server, "tls_certificate_remaining_seconds", "listener=" + listener, "-3");
      }
      // No client connects, so the check itself must notice the new files.
      Files.writeString(file, future.certificate() + future.key());
      awaitCheck(server, "certificates", "FAILED", "CN=future is not valid before");
      Files.writeString(file, ending.certificate() + expired.certificate() + ending.key());
      awaitCheck(server, "certificates", "FAILED", "CN=expired expired");
      Files.writeString(file, ending.certificate() + ending.key());
      awaitCheck(server, "certificates", "WARNING", "CN=ending expires");
      Files.writeString(file, ending.certificate() + future.key());
      awaitCheck(server, "certificates", "WARNING", "does not belong");
      awaitMetric(server, "tls_files_usable", "listener=endpoint", "0");
    } finally {
      configure("io.stillpoint.http", "maxConnections=4096");
      configure("io.stillpoint.admin", "port=0");
      awaitCheck(server, "endpoint", "OK", "http://");
      awaitCheck(server, "admin listener", "OK", "http://");
    }
  }

  @Test
  void reportsChecksOfAFeatureThatHasStoppedAndServesNoRequests() {
    String component = "io.stillpoint.backup.BackupService";
    setEnabled(component, false);
    try {
      awaitCheck(server, "backups", "FAILED", "cannot run");
      awaitCheck(server, "engine", "FAILED", "not running");
      assertEquals(503, assertThrows(DynamoDbException.class, sdk::listTables).statusCode());
    } finally {
      setEnabled(component, true);
    }
    awaitCheck(server, "backups", "(OK|WARNING)", "");
    awaitCheck(server, "engine", "OK", "Running");
  }

  private static void setEnabled(String component, boolean enabled) {
    ServiceHandle runtime =
        ServiceHandle.of(
            server.context(), "org.osgi.service.component.runtime.ServiceComponentRuntime");
    Bundle engine =
        Stream.of(server.context().getBundles())
            .filter(bundle -> "io.stillpoint.engine".equals(bundle.getSymbolicName()))
            .findAny()
            .orElseThrow();
    runtime.call(
        enabled ? "enableComponent" : "disableComponent",
        runtime.call("getComponentDescriptionDTO", engine, component));
  }

  @Test
  void warnsWhenConnectionsRunOut() throws Exception {
    List<Socket> sockets = new ArrayList<>();
    configure("io.stillpoint.http", "maxConnections=20");
    try {
      awaitMetric(server, "connections_limit", "listener=endpoint", "20");
      connect(server.endpoint(), 21, sockets);
      awaitCheck(server, "connections", "WARNING", "endpoint: 20 of 20");
      awaitMetric(server, "evictions_total", "listener=endpoint", "[1-9]");
      connect(admin.address(), 470, sockets);
      awaitCheck(server, "connections", "WARNING", "admin: 4\\d\\d of 512");
      assertEquals(200, admin.get("/health/ready").statusCode());
    } finally {
      for (Socket socket : sockets) {
        socket.close();
      }
      configure("io.stillpoint.http", "maxConnections=4096");
    }
    awaitCheck(server, "connections", "OK", "endpoint: \\d of 4,?096");
  }

  private static void connect(URI address, int count, List<Socket> sockets) throws IOException {
    for (int i = 0; i < count; i++) {
      sockets.add(new Socket(address.getHost(), address.getPort()));
    }
  }

  @Test
  void warnsOfSecretFileThatTheNextStartNeeds() throws Exception {
    Path token = Files.writeString(outside.resolve("token"), "secret");
    configure("io.stillpoint.admin", "port=0", "metricsToken=file:" + token);
    try (CapturedLog log = new CapturedLog()) {
      awaitCheck(server, "secret files", "OK", "1 file");
      Files.delete(token);
      awaitCheck(server, "secret files", "WARNING", "metricsToken.*" + token);
      for (int i = 0; i < 2; i++) {
        ServiceHandle.of(server.context(), "io.stillpoint.console.health.HealthLog")
            .call("logChanges");
      }
      assertEquals(1, log.count("'secret files' reports WARNING"), log::toString);
    } finally {
      Files.writeString(token, "secret");
    }
  }

  @Test
  void reportsMasterKeyThatTheNextStartCannotUse(@TempDir Path own) throws Exception {
    Path file = own.resolve("keys/master.key");
    try (FelixServer keyed = FelixServer.start(own, "path=data/local.db")) {
      new AdminClient(keyed).shell("key:create", "app");
      String original = Files.readString(file);
      Files.delete(file);
      awaitCheck(keyed, "access keys", "WARNING", "master.key cannot be read");
      Files.writeString(file, original);
      awaitCheck(keyed, "access keys", "OK", "signed");
      Files.writeString(file, "x".repeat(64));
      awaitCheck(keyed, "access keys", "WARNING", "after a restart");
      awaitMetric(keyed, "master_key_usable", "", "0");
      assertEquals(200, new AdminClient(keyed).get("/health/ready").statusCode());
    }
    try (FelixServer restarted = FelixServer.start(own, "path=data/local.db")) {
      awaitCheck(restarted, "access keys", "FAILED", "Cannot decrypt");
      var probe = new AdminClient(restarted).get("/health/ready");
      assertEquals(503, probe.statusCode());
      assertFalse(probe.body().contains(own.toString()), probe::body);
      new AdminClient(restarted).shell("key:revoke", "app");
      awaitCheck(restarted, "access keys", "WARNING", "no active access key");
    }
  }

  @Test
  @SuppressWarnings("unchecked")
  void reportsFailingWritesToTheOperatorOnly() throws Exception {
    admin.shell("backend:install", "" + FaultyJar.write(outside.resolve("f.jar"), "flaky", ""));
    TestTable table = TestTable.withHashKey(sdk, "Rejected");
    BundleContext context = server.context();
    Consumer<String> faults =
        (Consumer<String>)
            context.getService(
                context
                    .getAllServiceReferences(Consumer.class.getName(), "(stillpoint.instance=*)")[
                    0]);
    faults.accept("reject writes");
    try (CapturedLog log = new CapturedLog()) {
      for (int i = 0; i < 3; i++) {
        assertUnavailable("flaky", "db7", () -> table.put(TestTable.key("a")));
      }
      String statement =
          sdk.batchExecuteStatement(
                  b -> b.statements(s -> s.statement("INSERT INTO Rejected VALUE {'pk':'a'}")))
              .responses()
              .get(0)
              .error()
              .message();
      assertTrue(statement.contains("'flaky'") && !statement.contains("db7"), statement);
      awaitCheck(server, "writes", "WARNING", "flaky: .*db7.internal:5432");
      awaitMetric(server, "backend_write_failures_total", "flaky", "[4-9]");
      assertTrue(log.count("db7.internal") > 0, log::toString);
    } finally {
      faults.accept("");
    }
    table.put(TestTable.key("a"));
    awaitCheck(server, "writes", "OK", "");
  }

  @Test
  void hidesWhyAnInstanceHasFailedFromClients() throws Exception {
    Path notADatabase = Files.writeString(outside.resolve("broken.db"), "x".repeat(4096));
    configure("io.stillpoint.sqlite-broken", "instance=broken", "path=" + notADatabase);
    awaitCheck(server, "instances", "FAILED", "broken.db");
    assertUnavailable("broken", outside.toString(), () -> TestTable.withHashKey(sdk, "Nowhere"));
  }

  private static void assertUnavailable(String instance, String hidden, Runnable request) {
    DynamoDbException error = assertThrows(DynamoDbException.class, request::run);
    assertEquals(503, error.statusCode(), error::getMessage);
    assertTrue(error.getMessage().contains("'" + instance + "'"), error::getMessage);
    assertFalse(error.getMessage().contains(hidden), error::getMessage);
  }

  @Test
  void hidesTheFolderOfAFailedExportFromClients() throws Exception {
    TestTable.withHashKey(sdk, "Exported");
    String table = sdk.describeTable(d -> d.tableName("Exported")).table().tableArn();
    Files.createFile(outside.resolve("a"));
    String arn =
        sdk.exportTableToPointInTime(e -> e.tableArn(table).s3Bucket("files"))
            .exportDescription()
            .exportArn();
    Supplier<ExportDescription> export =
        () -> sdk.describeExport(d -> d.exportArn(arn)).exportDescription();
    Waits.until("the export fails", () -> export.get().exportStatus() == ExportStatus.FAILED);
    assertFalse(export.get().failureMessage().contains("/"), export.get()::failureMessage);
    assertTrue(admin.shell("job:list", "--json").contains(outside.toString()));
  }

  @Test
  void reportsBackupStoreThatCannotBeWritten() throws Exception {
    String bucket = "bucket.files.location=" + outside + "/a/b";
    configure("io.stillpoint.backup", bucket, "store=/proc/backups");
    try {
      awaitCheck(server, "disk space", "FAILED", "/proc/backups.*cannot be written");
      awaitMetric(server, "disk_writable", "/proc/backups", "0");
      awaitMetric(server, "disk_writable", "backend_instance=local", "1");
    } finally {
      configure("io.stillpoint.backup", bucket);
    }
  }
}
