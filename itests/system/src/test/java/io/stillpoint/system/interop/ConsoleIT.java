package io.stillpoint.system.interop;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.stillpoint.fixtures.postgres.TestServer;
import io.stillpoint.system.AdminClient;
import io.stillpoint.system.FelixServer;
import io.stillpoint.system.PostgresServers;
import io.stillpoint.system.Waits;
import io.stillpoint.system.dynamics.BundleJar;
import io.stillpoint.system.dynamics.FaultyInstance;
import io.stillpoint.system.dynamics.TableWorkload;
import io.stillpoint.system.faulty.FaultyBackend;
import io.stillpoint.system.faulty.FaultyJar;
import io.stillpoint.system.kill.Workloads;
import io.stillpoint.tck.history.load.SdkClient;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInfo;
import org.junit.jupiter.api.io.TempDir;
import org.osgi.framework.Bundle;
import software.amazon.awssdk.services.dynamodb.DynamoDbClient;
import software.amazon.awssdk.services.dynamodb.model.AttributeDefinition;
import software.amazon.awssdk.services.dynamodb.model.AttributeValue;
import software.amazon.awssdk.services.dynamodb.model.DescribeTableRequest;
import software.amazon.awssdk.services.dynamodb.model.DynamoDbException;
import software.amazon.awssdk.services.dynamodb.model.KeySchemaElement;

/**
 * Operates the web console in Chromium, and leaves screenshots of its states in {@code
 * target/screenshots}.
 */
@Tag("interop")
@Tag("OPS-6")
class ConsoleIT {
  @TempDir Path data;
  private String database;
  private FelixServer server;
  private AdminClient admin;
  private Browser browser;

  @BeforeEach
  void start(TestInfo test) {
    database = TestServer.createDatabase();
    server =
        FelixServer.start(
            data,
            "local",
            Map.of(
                "io.stillpoint.sqlite-local.cfg",
                FelixServer.localConfig("path=data/local.db"),
                "io.stillpoint.postgres-pg.cfg",
                PostgresServers.instanceConfig(database),
                "stillpoint.cfg",
                test.getDisplayName().contains("Quarantine")
                    ? List.of("place.faulty=faulty")
                    : List.of()));
    server.awaitServing("pg");
    admin = new AdminClient(server);
    browser = new Browser();
  }

  @AfterEach
  void stop() {
    try {
      assertEquals(List.of(), browser.errors());
    } finally {
      server.close();
      System.clearProperty(FaultyBackend.RELEASE);
      browser.close();
      TestServer.dropDatabase(database);
    }
  }

  @Test
  @Tag("browser")
  @Tag("OPS-19")
  void addsInstanceAndFollowsItsRollout() throws Exception {
    browser.open(admin.address());
    visit("Instances", "No table is on this instance");
    browser.run("document.querySelector('summary').click()");
    browser.awaitText("etc/io.stillpoint.sqlite-local.cfg");
    browser.click("Add instance");
    signIn(
        AdminClient.parse(
                admin.shell(
                    "operator:create", "ada", "--role=administrator", "--edit-items", "--json"))
            .get("token")
            .asText());
    browser.type("dialog [name=name]", "second");
    browser.type("dialog select", "postgres");
    String second = TestServer.createDatabase();
    browser.type("[name='setting:database']", second);
    browser.type("[name='setting:user']", "postgres");
    browser.type("[name='setting:port']", "1");
    browser.click("Test");
    browser.awaitText("failed, and nothing was saved");
    browser.type("[name='setting:port']", Integer.toString(TestServer.port()));
    browser.click("Test");
    browser.awaitText("The test passed");
    browser.screenshots("instance-form");
    browser.click("Save on all servers");
    browser.awaitText(
        "Rollout of instance second Completed 1 server.*second io\\S+ \\S+ Change Remove Serving");
    browser.screenshots("instance-added");
    browser.click("Remove second");
    browser.click("Remove");
    browser.awaitText("Rollout of the removal of instance second Completed");
    TestServer.dropDatabase(second);
  }

  @Test
  @Tag("browser")
  void completesSwapUnderLoad() throws Exception {
    browser.open(admin.address());
    browser.awaitText("Nothing is running.*No requests yet");
    browser.screenshot("empty");
    try (TableWorkload load = TableWorkload.start(server, "Orders", 2)) {
      browser.awaitText("Requests per second [1-9].*PutItem local");
      openMoveDialog();
      signIn("wrong");
      browser.awaitText("This token is wrong");
      browser.screenshot("sign-in");
      signIn(admin.newToken());
      // The lock keeps the first swap from creating its copy, so that it can be aborted.
      try (Connection holder = lockAllRelations("SHARE")) {
        startSwap();
        browser.awaitText("Orders local → pg Moving");
        browser.screenshot("moving");
        confirm("Abort");
        browser.awaitText("Abort(ing|ed)");
        holder.rollback();
      }
      browser.awaitText("Aborted local");
      openMoveDialog();
      startSwap();
      browser.awaitText("local → pg Cut over");
      load.awaitAcknowledged();
      confirm("Revert");
      browser.awaitText("pg → local Cut over");
      confirm("Revert");
      visit("Overview", "local → pg Cut over.*Throughput");
      confirm("Finish");
      visit("Jobs", "Finished after 3 cutovers pg");
      load.awaitAcknowledged();
      load.stop();
      load.assertNoErrors();
      load.checkHistory();
    }
    admin.shell("backup:create", "Orders");
    visit("Tables", "Backup age Actions Orders pg Active");
    String job =
        new ObjectMapper()
            .readTree(admin.shell("backup:create", "Orders", "--rate", "5", "--no-wait", "--json"))
            .get("id")
            .asText();
    visit("Jobs", "Orders Backup Copying Copying · \\d+%.*Orders Backup Completed");
    admin.shell("job:cancel", job);
    visit("Instances", "io.stillpoint.postgres \\d.*Orders.*Snapshot permits 0 of");
    assertFalse(browser.text().contains("Drop poller"));
    try (Connection holder = lockAllRelations("ACCESS SHARE");
        DynamoDbClient sdk = SdkClient.connect(server.endpoint(), Workloads.TIMEOUT, 1)) {
      sdk.deleteTable(request -> request.tableName("Orders"));
      visit(
          "Poller",
          "Orders pg.*another server or program.*AccessShareLock.*Retrying 1 table cannot be dropped yet");
      browser.click("Wake now");
      browser.awaitText("operator request \\(1\\).*Operator request 1");
      browser.awaitText("table deleted \\(1\\)");
      browser.screenshots("poller");
      holder.rollback();
    }
  }

  @Test
  @Tag("browser")
  void closesTheExportThatBlocksADrop() throws Exception {
    admin.shell("setting:set", "default=pg");
    String token =
        AdminClient.parse(
                admin.shell(
                    "operator:create", "ada", "--role=administrator", "--edit-items", "--json"))
            .get("token")
            .asText();
    try (DynamoDbClient sdk = SdkClient.connect(server.endpoint(), Workloads.TIMEOUT, 1)) {
      sdk.createTable(table ->
          table
              .tableName("Orders")
              .billingMode("PAY_PER_REQUEST")
              .keySchema(KeySchemaElement.builder().attributeName("id").keyType("HASH").build())
              .attributeDefinitions(
                  AttributeDefinition.builder().attributeName("id").attributeType("N").build()));
      sdk.waiter()
          .waitUntilTableExists(
              DescribeTableRequest.builder().tableName("Orders").build(), Waits.fastPolling());
      for (int i = 0; i < 200; i++) {
        // A snapshot releases its lock once it has fetched its last page of 2 MB.
        Map<String, AttributeValue> item =
            Map.of(
                "id",
                AttributeValue.fromN(Integer.toString(i)),
                "text",
                AttributeValue.fromS("x".repeat(50_000)));
        sdk.putItem(put -> put.tableName("Orders").item(item));
      }
    }
    browser.open(admin.address().resolve("#sign-in=" + token));
    browser.awaitText("Signed in as ada");
    browser.click("Data");
    browser.awaitText("Orders pg Active 0 200");
    browser.click("Orders");
    browser.click("Export Orders");
    browser.click("Start export");
    browser.awaitText("exports/000000000000-Orders-\\S+jsonl has begun");
    browser.click("Close");
    browser.awaitText("Export to a file Completed 200 items");
    try (Stream<Path> files = Files.list(data.resolve("exports"))) {
      assertEquals(200, Files.readAllLines(files.findAny().orElseThrow()).size());
    }

    browser.click("Export Orders");
    browser.type("[name=rate]", "1");
    browser.acceptAll();
    browser.click("Start export");
    browser.click("Close");
    browser.awaitText("Export to a file Running.*\\d% · \\d+ of 200 · 1/s · .{3,12} left");
    browser.click("Delete table");
    browser.type("[name=confirmation]", "Orders");
    browser.click("Delete table");
    browser.awaitElement("body:not(:has(dialog))");
    browser.click("Storage");
    browser.awaitText(
        "Snapshot permits 1 of \\d+ Snapshot (\\d+) Orders export to .*Deferred drops Orders pg.*Waits for snapshot \\1: export to");
    assertFalse(browser.text().contains("Move"), browser::text);
    browser.screenshots("blocked-drop");
    browser.click("Close");
    browser.click("Close snapshot");
    browser.awaitText("^(?!.*(Deferred drops|Orders)).*pg io.*Snapshot permits 0 of");
  }

  @Test
  @Tag("OPS-11")
  void updatesBundleUnderLoadAndShowsRejections(@TempDir Path jars) throws Exception {
    browser.open(admin.address());
    visit(
        "Plugins", "sqlite \\d.* Active local Not signed Shipped with the server.*Uploads are off");
    assertFalse(browser.text().contains("Roll back"));
    Files.write(data.resolve("etc/io.stillpoint.admin.cfg"), List.of("pluginUpload=true"));
    browser.click("Update sqlite");
    signIn(admin.newToken());
    try (TableWorkload load = TableWorkload.start(server, "Orders", 2)) {
      upload(sign(BundleJar.withVersion(jars.resolve("sqlite-9.0.7.jar"), "9.0.7")));
      browser.awaitText("→ 9.0.7 Signature Signed by CN=Example Vendor");
      browser.screenshots("plugin-review");
      browser.click("Update now");
      browser.awaitText(
          "sqlite 9.0.7 .*Signed by CN=Example Vendor.*Completed Verify Stage Probe Drain requests Stop Start Wait for instances Resume requests Save .*Clients saw a pause of");
      browser.awaitElement("[aria-label='Roll back sqlite']");
      load.awaitAcknowledged();

      // The class exists, so the jar passes verification, but it is not an activator.
      browser.click("Update sqlite");
      upload(
          BundleJar.withHeaders(
              jars.resolve("broken.jar"),
              Map.of(
                  "Bundle-Version", "9.0.8", "Bundle-Activator", "io.stillpoint.sqlite.Settings")));
      browser.click("Update now");
      browser.awaitText(
          "Rolled back .*Start Roll back Resume requests .*9.0.7 is serving again. Clients saw");
      load.awaitAcknowledged();

      browser.click("Update sqlite");
      upload(
          BundleJar.withHeaders(
              jars.resolve("hostile.jar"),
              Map.of("Bundle-Version", "<img src=x onerror=alert(1)>")));
      browser.awaitText("Rejected Verify hostile.jar has the Bundle-Version '<img src=x");
      browser.screenshots("plugin-rejected");
      browser.click("Cancel");
      load.stop();
      load.assertNoErrors();
      load.checkHistory();
    }
    browser.awaitText("sqlite 9.0.7 \\S+ Active local Signed by CN=Example Vendor");
    browser.screenshots("plugin-changes");
    browser.click("Use shipped sqlite");
    browser.awaitText("Pin it on this server only");
    browser.click("Use shipped");
    browser.awaitText("sqlite (?!9)\\S+ \\S+ Active local Not signed Shipped with the server");
  }

  @Test
  @Tag("OPS-11")
  void managesBundlesAndQuarantine(@TempDir Path jars) throws Exception {
    browser.open(admin.address());
    visit("Plugins", "Uploads are off");
    Files.write(data.resolve("etc/io.stillpoint.admin.cfg"), List.of("pluginUpload=true"));
    browser.click("Install");
    signIn(admin.newToken());
    upload(FaultyJar.write(jars.resolve("extra.jar"), "extra", "blocks in deactivation"));
    browser.click("Install now");
    browser.awaitText(
        "com.example.extra Active extra .*Apply com.example.extra 1.0.0 .{1,12} Completed");
    for (String action : List.of("Stop", "Start", "Uninstall")) {
      browser.click(action + " extra");
      browser.awaitText(action + " extra\\?");
      browser.acceptAll();
      browser.screenshot("plugin-" + action.toLowerCase(Locale.ROOT));
      browser.click(action);
      if (action.equals("Stop")) {
        browser.awaitText("Running Verify Drain requests Stop Apply");
        System.setProperty(FaultyBackend.RELEASE, "true");
      }
      String title = action.equals("Uninstall") ? "Apply the removal of" : action;
      browser.awaitText(title + " com.example.extra .{1,12} Completed");
      browser.awaitText(action.equals("Start") ? "extra Active extra" : "^(?!.*extra Active)");
    }
    try (DynamoDbClient sdk = SdkClient.connect(server.endpoint(), Workloads.TIMEOUT, 1)) {
      FaultyInstance faulty = new FaultyInstance(server, sdk, "faulty").installWithTable(jars);
      faulty.inject("return wrong key");
      for (int i = 0; i < 5; i++) {
        assertThrows(DynamoDbException.class, faulty::get);
      }
      faulty.inject("");
      browser.awaitText("faulty 5 violations Quarantined");
      browser.screenshots("plugin-quarantine");
      browser.click("Lift quarantine of faulty");
      browser.click("Lift quarantine");
      browser.awaitText("^(?!.*violations)");
      faulty.get();
    }
  }

  private void upload(Path jar) throws Exception {
    browser.chooseFile(jar);
    browser.click("Upload");
  }

  private static Path sign(Path jar) throws Exception {
    for (String command :
        List.of(
            "keytool -genkeypair -alias vendor -keyalg EC -dname CN=Example_Vendor",
            "jarsigner " + jar.getFileName() + " vendor")) {
      List<String> words = new ArrayList<>(List.of(command.split(" ", -1)));
      words.replaceAll(word -> word.replace('_', ' '));
      words.set(0, Path.of(System.getProperty("java.home"), "bin", words.get(0)).toString());
      words.addAll(1, List.of("-keystore", "keys.p12", "-storepass", "changeit"));
      assertEquals(
          0, new ProcessBuilder(words).directory(jar.getParent().toFile()).start().waitFor());
    }
    return jar;
  }

  @Test
  void signsInOverTlsAndReportsOutages() throws Exception {
    Process openssl =
        new ProcessBuilder(
                Programs.require("openssl", "openssl").toString(),
                "req",
                "-x509",
                "-newkey",
                "rsa:2048",
                "-nodes",
                "-subj",
                "/CN=localhost",
                "-keyout",
                "key.pem",
                "-out",
                "cert.pem")
            .directory(data.toFile())
            .start();
    assertEquals(0, openssl.waitFor());
    Files.write(
        data.resolve("etc/io.stillpoint.admin.cfg"),
        List.of("hosts=console.example", "tlsCertificate=cert.pem", "tlsKey=key.pem"));
    Waits.until("TLS is on", () -> admin.address().getScheme().equals("https"));
    browser.open(admin.address());
    browser.awaitText("console:token");
    assertFalse(browser.text().contains("Overview"));
    browser.screenshot("entry");
    signIn(admin.newToken());
    browser.awaitText("Signed in as.*local ?home sqlite");

    browser.emulate(1280, "dark");
    admin.shell("backend:stop", "sqlite", "--yes");
    browser.awaitText("\\d problems.*Showing the last known state.*Absent");
    browser.screenshot("outage");
    visit("Health", "Metadata store Failed");
    admin.shell("backend:start", "sqlite");

    browser.click("Monitor");
    browser.emulate(400, "light");
    Bundle console =
        Stream.of(server.context().getBundles())
            .filter(bundle -> "io.stillpoint.console".equals(bundle.getSymbolicName()))
            .findFirst()
            .orElseThrow();
    console.stop();
    browser.awaitText("Disconnected");
    browser.screenshot("disconnected");
  }

  private void signIn(String token) throws Exception {
    browser.type("[name=token]", token);
    browser.click("Sign in");
  }

  private void openMoveDialog() throws Exception {
    browser.click("Data");
    browser.awaitText("Orders local");
    browser.click("Move Orders");
  }

  private void startSwap() throws Exception {
    browser.click("Dry run");
    browser.awaitText("The dry run passed");
    browser.screenshot("dry-run");
    browser.click("Start swap");
  }

  private void confirm(String action) throws Exception {
    browser.click(action);
    browser.screenshot("confirm");
    browser.click(action + " swap");
  }

  private void visit(String page, String expected) throws Exception {
    browser.run("location.hash = arguments[0]", page.toLowerCase(Locale.ROOT));
    browser.awaitText(expected);
    browser.screenshot(page.toLowerCase(Locale.ROOT));
  }

  private Connection lockAllRelations(String mode) throws SQLException {
    Connection connection = TestServer.connect(database);
    connection.setAutoCommit(false);
    try (Statement statement = connection.createStatement();
        ResultSet names =
            statement.executeQuery(
                "SELECT string_agg(relid::regclass::text, ',') FROM pg_stat_user_tables")) {
      names.next();
      statement.execute("LOCK " + names.getString(1) + " IN " + mode + " MODE");
    }
    return connection;
  }
}
