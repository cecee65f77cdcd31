package io.stillpoint.system.security;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stillpoint.system.Waits;
import io.stillpoint.system.kill.ServerProcess;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Turns a copy of a backup's job into a deletion, by SQL, under a running server. */
@Tag("OPS-5")
class ForgedJobIT {
  private static final String COPY_AS_DELETION =
      """
      INSERT INTO jobs
        (id, queue, payload, state, due, owner, epoch, generation, token, progress, cancelled, result)
      SELECT 'backup/' || ?, queue,
        CAST(json_set(CAST(payload AS TEXT), '$.kind', 'DELETE', '$.parameters.FOLDER', ?) AS BLOB),
        'READY', 0, '', 0, 0, '', x'', 0, x''
      FROM jobs WHERE queue = 'backup' ORDER BY sequence LIMIT 1\
      """;

  @TempDir Path data;
  @TempDir Path outside;

  @Test
  void refusesAuditsAndReportsForgedDeletions() throws Exception {
    try (ServerProcess server = ServerProcess.start(data)) {
      Path items = Files.writeString(outside.resolve("in.csv"), "id\n1\n");
      server.command("table:import", "Music", items.toString(), "--key", "id:N", "--csv");
      server.command("backup:create", "Music", "--name", "kept");
      Path backup;
      try (Stream<Path> backups = Files.list(data.resolve("store/backups/000000000000/Music"))) {
        backup = backups.findAny().orElseThrow();
      }

      forge("01700000000000-00000001", "");
      forge("01700000000000-00000002", data.resolve("store").relativize(backup) + "/");
      // Wakes the runner.
      server.command("backup:create", "Music", "--name", "later");

      assertContains("not the folder", server.shell("job:wait", "01700000000000-00000001"));
      assertContains("is not signed", server.shell("job:wait", "01700000000000-00000002"));
      assertContains("The job was refused", server.command("job:list"));
      assertContains("The job was refused", server.shell("health:check"));
      assertContains(
          "\"action\":\"job\",\"resource\":\"backup/01700000000000-00000001\",\"result\":\"denied\"",
          Files.readString(data.resolve("log/audit.log")));
      server.command("backup:verify", "kept");

      server.command("backup:delete", "kept");
      Waits.until("the signed deletion has run", () -> Files.notExists(backup));
      assertFalse(server.command("backup:list").contains("kept"));
    }
  }

  private void forge(String id, String folder) throws SQLException {
    try (Connection connection =
            DriverManager.getConnection("jdbc:sqlite:" + data.resolve("data/local.db"));
        PreparedStatement insert = connection.prepareStatement(COPY_AS_DELETION)) {
      insert.setString(1, id);
      insert.setString(2, folder);
      assertEquals(1, insert.executeUpdate());
    }
  }

  private static void assertContains(String expected, String output) {
    assertTrue(output.contains(expected), output);
  }
}
