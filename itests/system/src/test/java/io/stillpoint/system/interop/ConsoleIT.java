package io.stillpoint.system.interop;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.stillpoint.postgres.TestServer;
import io.stillpoint.system.AdminClient;
import io.stillpoint.system.FelixServer;
import io.stillpoint.system.PostgresServers;
import io.stillpoint.system.Waits;
import io.stillpoint.system.dynamics.TableWorkload;
import io.stillpoint.system.kill.Workloads;
import io.stillpoint.tck.history.load.SdkClient;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.osgi.framework.Bundle;
import software.amazon.awssdk.services.dynamodb.DynamoDbClient;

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
  void start() {
    database = TestServer.createDatabase();
    server =
        FelixServer.start(
            data,
            "local",
            Map.of(
                "io.stillpoint.sqlite-local.cfg",
                FelixServer.localConfig("path=data/local.db"),
                "io.stillpoint.postgres-pg.cfg",
                PostgresServers.instanceConfig(database)));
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
      browser.close();
      TestServer.dropDatabase(database);
    }
  }

  @Test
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
      visit("Overview", "Throughput.*local → pg Cut over");
      confirm("Finish");
      visit("Jobs", "Finished after 3 cutovers pg");
      load.awaitAcknowledged();
      load.stop();
      load.assertNoErrors();
      load.checkHistory();
    }
    admin.shell("backup:create", "Orders");
    visit("Tables", "Backup age Orders pg Active");
    String job =
        new ObjectMapper()
            .readTree(admin.shell("backup:create", "Orders", "--rate", "5", "--no-wait", "--json"))
            .get("id")
            .asText();
    visit("Jobs", "Orders Backup Copying Copying · \\d+%.*Orders Backup Completed");
    admin.shell("job:cancel", job);
    visit("Backends", "io.stillpoint.postgres \\d.*Snapshot permits used 0 of");
    try (Connection holder = lockAllRelations("ACCESS SHARE");
        DynamoDbClient sdk = SdkClient.connect(server.endpoint(), Workloads.TIMEOUT, 1)) {
      sdk.deleteTable(request -> request.tableName("Orders"));
      visit("Poller", "Lock holder.*Orders pg.*AccessShareLock");
      holder.rollback();
    }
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

    browser.click("Overview");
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
    browser.click("Tables");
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
    browser.click(page);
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
