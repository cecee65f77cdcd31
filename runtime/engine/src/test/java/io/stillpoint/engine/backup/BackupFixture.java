package io.stillpoint.engine.backup;

import io.stillpoint.engine.testing.TestBackend;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.io.TempDir;

/** Gives each test a new server on a SQLite file. */
abstract class BackupFixture {
  @TempDir Path folder;
  TestBackend backend;
  BackupServer server;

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
