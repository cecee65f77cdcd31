package io.stillpoint.tck.matrix;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stillpoint.fixtures.postgres.TestServer;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.Statement;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Runs the matrix as an operator would, with a role whose only privilege is CREATEDB. */
@Tag("COORD-10")
@Tag("ci")
@EnabledOnOs(value = OS.LINUX, disabledReason = "needs /proc")
class ContractRunTest {
  private static final String PASSWORD = "secret-of-the-contract";

  @TempDir Path folder;

  /** The exit status and output lines of a run. */
  private record Result(int status, List<String> output) {
    String last() {
      return output.get(output.size() - 1);
    }
  }

  private Result run(String role, String rows) throws Exception {
    Path password = Files.writeString(folder.resolve("password"), PASSWORD);
    ProcessBuilder builder =
        new ProcessBuilder(
            Path.of(System.getProperty("java.home"), "bin", "java").toString(),
            "-cp",
            System.getProperty("surefire.test.class.path", System.getProperty("java.class.path")),
            ContractRun.class.getName(),
            folder.resolve(role).toString(),
            rows);
    String prefix = ContractRun.prefix(Store.POSTGRES);
    builder.environment().put(prefix + "host", "localhost");
    builder.environment().put(prefix + "port", Integer.toString(TestServer.port()));
    builder.environment().put(prefix + "database", "postgres");
    builder.environment().put(prefix + "user", role);
    builder.environment().put(prefix + "password", "file:" + password);
    Process process = builder.redirectError(ProcessBuilder.Redirect.INHERIT).start();
    List<String> output =
        new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8)
            .lines()
            .toList();
    return new Result(process.waitFor(), output);
  }

  private static void createRole(String name, String rights) {
    TestServer.createRole(name, PASSWORD);
    TestServer.execute("postgres", "ALTER ROLE " + name + " NOSUPERUSER " + rights);
  }

  @Test
  @Tag("slow")
  void runsOnScratchDatabasesAndRemovesThem() throws Exception {
    createRole("operator", "CREATEDB");
    Result execution = run("operator", "COORD-2/(race-locked|server-kill/)|COORD-7/restored/P");
    assertEquals(0, execution.status(), execution::toString);
    assertTrue(execution.last().startsWith("2 of 3 scenarios passed, 1 skipped"), execution::last);
    Path result = folder.resolve("operator");
    List<String> table = Files.readAllLines(result.resolve("matrix.tsv"));
    assertEquals(4, table.size());
    assertEquals(
        1,
        table.stream()
            .filter(line -> line.contains("requires a dedicated database server"))
            .count());
    try (var files = Files.list(result)) {
      assertEquals(
          List.of("matrix.md", "matrix.tsv"),
          files.map(file -> file.getFileName().toString()).sorted().toList());
    }
    try (Connection connection = TestServer.connect("postgres");
        Statement statement = connection.createStatement();
        ResultSet left =
            statement.executeQuery(
                "SELECT (SELECT count(*) FROM pg_database WHERE datname LIKE"
                    + " 'stillpoint_contract%') + (SELECT count(*) FROM pg_namespace WHERE nspname"
                    + " = 'stillpoint')")) {
      left.next();
      assertEquals(0, left.getInt(1), "leftover scratch databases or schemas");
    }
  }

  @Test
  void reportsMissingPrivilegeAndUnknownRow() throws Exception {
    createRole("guest", "NOCREATEDB");
    Result refused = run("guest", "COORD-3/race/PostgreSQL");
    assertEquals(1, refused.status());
    assertTrue(refused.last().startsWith("Cannot create scratch databases: "), refused::last);
    Result none = run("mistaken", "no such row");
    assertFalse(Files.exists(folder.resolve("mistaken")));
    assertEquals(1, none.status());
    assertTrue(none.last().startsWith("No scenario title matches"), none::last);
  }

  @Test
  void leakScanDetectsPassword() throws IOException {
    Files.writeString(folder.resolve("Unpacked.class"), PASSWORD);
    LeakScan clean = new LeakScan(folder, List.of("another", PASSWORD));
    assertEquals(Optional.empty(), clean.problem());
    LeakScan leak = new LeakScan(folder, List.of("another", PASSWORD));
    Path file = Files.writeString(folder.resolve("log"), "password=" + PASSWORD + "\n");
    assertEquals("The database password leaked into [" + file + "].", leak.problem().orElseThrow());
  }
}
