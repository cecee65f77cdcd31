package io.stillpoint.system.security;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.stillpoint.system.AdminClient;
import io.stillpoint.system.Waits;
import io.stillpoint.system.kill.ServerProcess;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Changes the files of a running server, and reads what its audit trail says about each. */
@Tag("OPS-10")
class ConfigurationAuditIT {
  @TempDir static Path data;
  private static ServerProcess server;

  @BeforeAll
  static void start() throws Exception {
    server = ServerProcess.start(data, List.of(), Map.of("STILLPOINT_ADMIN_PORT", "0"));
  }

  @AfterAll
  static void stop() {
    server.close();
  }

  @ParameterizedTest
  @CsvSource({
    "etc/stillpoint.cfg, slowRequestMillis=soon, slowRequestMillis=500",
    "etc/io.stillpoint.backup.cfg, gzipLevel=x, gzipLevel=2"
  })
  void recordsInvalidSettingsAsFailedWithoutStartingToApplyThem(
      String file, String invalid, String valid) throws IOException {
    save(file, invalid);
    assertResults(file, "failed");
    save(file, valid);
    assertResults(file, "failed", "started", "done");
    Files.delete(data.resolve(file));
    assertResults(file, "failed", "started", "done", "started", "done");
  }

  @ParameterizedTest
  @CsvSource({
    "etc/io.stillpoint.http.cfg, maxConnections=many, maxConnections=500",
    "etc/io.stillpoint.admin.cfg, itemExplorer=maybe, itemExplorer=false"
  })
  void recordsWhetherListenerAcceptsChange(String file, String invalid, String valid)
      throws IOException {
    save(file, invalid);
    assertResultOfChange(file, 1, "failed");
    save(file, valid);
    assertResultOfChange(file, 2, "done");
    Files.delete(data.resolve(file));
    assertResultOfChange(file, 3, "failed");
  }

  @Test
  void recordsChangeAsCanceledIfNoBackendHasDecidedOnIt() throws IOException {
    String file = "etc/com.acme.absent-early.cfg";
    save(file, "instance=early");
    Waits.until("the change has started", () -> results(file).contains("started"));

    Files.delete(data.resolve(file));

    Waits.until("the deletion is done", () -> results(file).contains("done"));
    assertEquals(List.of("started", "canceled", "started", "done"), results(file));
  }

  @Test
  void blamesNoFileForSettingsOfTheDeployment() throws Exception {
    String file = "etc/io.stillpoint.backup.cfg";
    List<String> before = results(file);
    server.command("setting:set backup.gzipLevel=3");
    assertResults("the deployment", "done");
    server.command("setting:unset backup.gzipLevel");
    assertResults("the deployment", "done", "done");
    assertEquals(before, results(file));
  }

  @Test
  void recordsNewInstance() throws IOException {
    String file = "etc/io.stillpoint.sqlite-extra.cfg";
    save(file, "instance=extra\nmemory=true");
    assertResultOfChange(file, 1, "done");
  }

  @Test
  void recordsInstanceAsFailedUntilItsBackendAcceptsIt() throws IOException {
    String file = "etc/io.stillpoint.sqlite-mistyped.cfg";
    String settings = "instance=mistyped\nmemory=true\nreaders=";
    save(file, settings + "many");
    assertResultOfChange(file, 1, "failed");
    save(file, settings + "0");
    assertResultOfChange(file, 2, "failed");
    save(file, settings + "2");
    assertResultOfChange(file, 3, "done");
  }

  /** Replaces a file in one step, so that the server sees exactly one change. */
  private static void save(String file, String content) throws IOException {
    Path draft = Files.writeString(data.resolve("draft"), content);
    Files.move(draft, data.resolve(file), StandardCopyOption.ATOMIC_MOVE);
  }

  /** Checks the two records of a file's latest change. Changes are numbered from 1. */
  private static void assertResultOfChange(String file, int change, String expected) {
    int records = 2 * change;
    Waits.until(file + " has " + records + " records", () -> results(file).size() >= records);
    assertEquals(List.of("started", expected), results(file).stream().skip(records - 2).toList());
  }

  private static void assertResults(String file, String... expected) {
    Waits.until(
        file + " has " + expected.length + " records",
        () -> results(file).size() >= expected.length);
    assertEquals(List.of(expected), results(file));
  }

  private static List<String> results(String file) {
    try {
      return Files.readAllLines(data.resolve("log/audit.log")).stream()
          .filter(line -> line.endsWith("}"))
          .map(AdminClient::parse)
          .filter(event -> event.path("resource").asText().equals(file))
          .map(event -> event.get("result").asText())
          .toList();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
