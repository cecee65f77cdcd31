package io.stillpoint.bench.load;

import io.stillpoint.bench.server.Await;
import io.stillpoint.bench.server.ServerProcess;
import io.stillpoint.bench.server.Shell;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;

/** Holds a snapshot open, by backing up a new table {@code bench} at one item a second. */
public record SlowBackup(Shell shell) {
  /** More items than a backup reads ahead. It closes the snapshot once it has read them all. */
  private static final int SPARE_ITEMS = 20_000;

  public static SlowBackup start(ServerProcess server, Duration atLeast) throws Exception {
    BenchTable.createTable(server.client());
    BenchTable.load(
        server.client(), (int) (SPARE_ITEMS + atLeast.toSeconds()) / BenchTable.PER_PARTITION);
    server.shell().run("backup:create", "bench", "--rate=1", "--no-wait");
    SlowBackup backup = new SlowBackup(server.shell());
    Await.until("the backup has a snapshot", () -> backup.snapshotId().isPresent());
    return backup;
  }

  /** Returns the ID of the open snapshot, which changes if the backup starts over. */
  public Optional<String> snapshotId() throws IOException, InterruptedException {
    return shell.run("snapshot:list").stream()
        .filter(line -> line.contains("bench"))
        .map(line -> line.strip().split(" ", 2)[0])
        .findFirst();
  }
}
