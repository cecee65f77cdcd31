package io.stillpoint.system.kill;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stillpoint.fixtures.mongodb.MongoTestServer;
import io.stillpoint.fixtures.postgres.TestServer;
import io.stillpoint.system.Pem;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.Statement;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Starts a server beside another. The first is allowed an hour's warm-up too, but is alone. */
@Tag("NET-5")
class WarmUpIT {
  private static final int HOUR = 3600;
  private static final int MAX_STARTS = 5;
  private static final String BANNER = "serves DynamoDB requests";

  /** Counts the rows of all relations that contain a key of the warm-up. */
  private static final String COUNT_ROWS =
      """
      SELECT sum((xpath('//n/text()', query_to_xml(
          format('SELECT count(*) AS n FROM %I.%I whole WHERE strpos(whole::text, %L) > 0',
              schemaname, relname, encode('warm-up-', 'hex')),
          false, true, '')))[1]::text::int)
      FROM pg_stat_user_tables
      """;

  @TempDir Path folder;
  private final UrlServers servers = new UrlServers();
  private final HttpClient http =
      HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
  private String url;
  private int adminPort;
  private ServerProcess first;
  private ServerProcess joining;

  @AfterEach
  void stop() {
    if (joining != null) {
      joining.close();
    }
    servers.close();
  }

  @Test
  void warmsUpUnseenUntilItsPeerStops() throws Exception {
    startFirst(servers.newDatabase());
    configure("joining", "stillpoint.cfg", "auditData=all");
    joinUntilWriting();

    first.stop();

    joining.awaitOutput("(" + BANNER + ")");
    Workloads.await("readiness", () -> get(joining.endpoint()).statusCode() == 200);
    assertShowsNothing(get(URI.create("http://127.0.0.1:" + adminPort + "/metrics")).body());
    assertShowsNothing(joining.command("table:list"));
    try (var files = Files.newDirectoryStream(joining.data().resolve("log"), "audit*.log")) {
      for (Path file : files) {
        assertShowsNothing(Files.readString(file));
      }
    }
    assertFalse(log().contains("ValidationException"), log());
    Workloads.await("the logged reason", () -> log().contains("Not waiting for a warm-up"));
  }

  @Test
  @Tag("slow")
  void deletesWhatKilledWarmUpHasLeft() throws Exception {
    startFirst(servers.newDatabase());
    joinUntilWriting();
    joining.kill();
    assertTrue(countRows() > 0);

    warmUpCompletely();

    assertEquals(0, countRows());
  }

  @Test
  @Tag("slow")
  void warmsUpOnMongoDbWithTls() throws Exception {
    Pem identity = Pem.generate(folder, "localhost", "-1d", 365);
    Path pem =
        Files.writeString(folder.resolve("tls.pem"), identity.certificate() + identity.key());
    configure("replacement", "io.stillpoint.http.cfg", "tlsCertificate=" + pem, "tlsKey=" + pem);
    String name = MongoTestServer.createDatabase();
    try {
      startFirst(
          MongoTestServer.uri().replaceFirst("/\\?.*", "")
              + "/"
              + name
              + "?appName=test&permits=2");
      warmUpCompletely();
    } finally {
      stop();
      MongoTestServer.dropDatabase(name);
    }
  }

  private void configure(String server, String file, String... lines) throws IOException {
    Files.write(
        Files.createDirectories(folder.resolve(server).resolve("etc")).resolve(file),
        List.of(lines));
  }

  private void startFirst(String database) throws Exception {
    url = database;
    first = servers.start(folder.resolve("first"), environment(HOUR));
  }

  /** Returns the variables of a server, with a new {@link #adminPort}. */
  private Map<String, String> environment(int warmUpSeconds) throws IOException {
    adminPort = ServerProcess.freePort();
    return Map.of(
        "STILLPOINT_DATABASE",
        url,
        "STILLPOINT_MASTER_KEY",
        "env:KEY",
        "KEY",
        "m".repeat(64),
        "STILLPOINT_ADMIN_PORT",
        Integer.toString(adminPort),
        "STILLPOINT_WARM_UP",
        Integer.toString(warmUpSeconds));
  }

  /** On a starved machine the first server can seem silent, which rightly ends a warm-up. */
  private void joinUntilWriting() throws Exception {
    for (int i = 0; i < MAX_STARTS; i++) {
      joining =
          ServerProcess.startUntil(
              folder.resolve("joining"),
              environment(HOUR),
              line -> line.contains("waiting for the warm-up") || line.contains(BANNER));
      Workloads.await("items, or the banner", () -> hasStarted() || countRows() > 0);
      if (get(joining.endpoint()).statusCode() == 503 && !hasStarted()) {
        return;
      }
      joining.stop();
    }
    throw new AssertionError("the server did not warm up: " + log());
  }

  private void warmUpCompletely() throws Exception {
    joining = servers.start(folder.resolve("replacement"), environment(15));
    Workloads.await("the warm-up's end", () -> log().contains("Warmed up"));
    assertTrue(log().matches("(?s).*Warmed up with \\d{3,} requests; 0 more failed.*"), log());
  }

  private boolean hasStarted() {
    return joining.output().contains(BANNER);
  }

  private static void assertShowsNothing(String text) {
    assertFalse(
        Pattern.compile("PutItem|GetItem|warm-up|probe-scratch").matcher(text).find(), text);
  }

  private String log() throws IOException {
    return Files.readString(joining.data().resolve("log/stillpoint.log"));
  }

  private HttpResponse<String> get(URI address) throws Exception {
    return http.send(
        HttpRequest.newBuilder(address).timeout(Workloads.TIMEOUT).build(),
        HttpResponse.BodyHandlers.ofString());
  }

  private int countRows() throws Exception {
    try (Connection connection = TestServer.connect(URI.create(url).getPath().substring(1));
        Statement statement = connection.createStatement();
        ResultSet rows = statement.executeQuery(COUNT_ROWS)) {
      rows.next();
      return rows.getInt(1);
    }
  }
}
