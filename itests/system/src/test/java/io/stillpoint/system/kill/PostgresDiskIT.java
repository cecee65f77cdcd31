package io.stillpoint.system.kill;

import static org.junit.jupiter.api.Assertions.assertThrows;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/** Fills PostgreSQL's disks under load. Mounting them needs root. */
@Tag("interop")
@Tag("HA-3")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class PostgresDiskIT {
  private final Deque<AutoCloseable> started = new ArrayDeque<>();
  private Path folder;
  private InstalledPostgres postgres;
  private LoadedServer server;

  @BeforeAll
  void start(@TempDir(cleanup = CleanupMode.ON_SUCCESS) Path temporary) throws Exception {
    folder = temporary;
    for (String disk : List.of("data", "wal")) {
      Files.createDirectory(folder.resolve(disk));
      InstalledPostgres.execute(folder, "mount", "-t", "tmpfs", "-o", "size=96m", "none", disk);
      started.push(() -> InstalledPostgres.execute(folder, "umount", "--lazy", disk));
    }
    postgres = new InstalledPostgres(17, folder, ServerProcess.freePort());
    started.push(postgres);
    postgres.startAndSetUp();
    server = new LoadedServer(folder, postgres.port);
    started.push(server);
    server.startLoad();
  }

  @AfterAll
  void checkHistoryAndStop() throws Exception {
    try {
      server.finishAndCheckChangeLog();
      server.process.awaitHealthy();
    } finally {
      for (AutoCloseable resource : started) {
        resource.close();
      }
    }
  }

  @Test
  void namesFullDataDisk() throws Exception {
    Path ballast = fill("data");
    server.awaitRefusedWrite();
    server.awaitReport("refuses writes: its disk is full");

    Files.delete(ballast);
    server.awaitProgress();
  }

  /** PostgreSQL panics, and may tell none of the server's sessions why. */
  @Test
  void losesNothingToFullWalDisk() throws Exception {
    server.steps.createPlainTable(server.sdk, "large");
    PutRecorder puts = new PutRecorder(server.sdk, "large");
    Path ballast = fill("wal");
    server.steps.retryUntil(
        "PostgreSQL has given up", () -> !puts.tryPut() && !postgres.isRunning());
    server.awaitReport("a full disk under the WAL");

    Files.delete(ballast);
    postgres.start();
    server.awaitProgress();
    puts.assertDurable(server.sdk);
  }

  private Path fill(String disk) {
    Path ballast = folder.resolve(disk).resolve("ballast");
    assertThrows(IOException.class, () -> Files.write(ballast, new byte[96 << 20]));
    return ballast;
  }
}
