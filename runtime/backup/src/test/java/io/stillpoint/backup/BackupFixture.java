package io.stillpoint.backup;

import io.stillpoint.engine.testing.TestBackend;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.io.TempDir;

/** Gives each test a new server on a SQLite file. */
abstract class BackupFixture {
  @TempDir Path folder;
  TestBackend backend;
  BackupServer server;

  /** Returns the strings or numbers of all members with a name in a response. */
  static List<String> values(String member, String json) {
    return Pattern.compile("'" + member + "':'?([^',}]*)")
        .matcher(json)
        .results()
        .map(match -> match.group(1))
        .toList();
  }

  @BeforeEach
  final void start() {
    backend = TestBackend.inFile(folder.resolve("local.db"));
    server = new BackupServer(folder, backend);
  }

  @AfterEach
  final void stop() {
    server.close();
    backend.close();
  }
}
