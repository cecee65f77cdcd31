package io.stillpoint.bench;

import io.stillpoint.bench.load.Json;
import io.stillpoint.bench.load.Load;
import io.stillpoint.bench.load.ProductionTable;
import io.stillpoint.bench.load.SlowBackup;
import io.stillpoint.bench.load.TableStream;
import io.stillpoint.bench.measure.Goal;
import io.stillpoint.bench.server.ServerProcess;
import io.stillpoint.bench.server.StorageCounters;
import io.stillpoint.bench.workload.Backend;
import java.io.File;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Counts the blocks and bytes that requests cost the database, for {@link NetworkBenchmark}. */
record StorageCosts(
    Report report, Backend backend, ProductionTable table, StorageCounters counters) {
  private static final int WRITES = 50_000;
  private static final int WRITES_PER_STEP = 5_000;
  private static final int READS_PER_STEP = 9;
  private static final int PUTS = 10_000;
  private static final int PUT_CLIENTS = 32;

  void measureEmptyReads(ServerProcess server) throws Exception {
    SlowBackup backup = SlowBackup.withSnapshot(server, Duration.ofMinutes(30));
    Optional<String> snapshot = backup.snapshotId();
    long most = 0;
    long writes = 0;
    while (writes < WRITES) {
      writes += write(4, table.batches(0), WRITES_PER_STEP / ProductionTable.BATCH_ITEMS);
      long blocks = blocksOfEmptyRead();
      report.line("after %,d writes: %,d blocks", writes, blocks);
      most = Math.max(most, blocks);
    }
    report.record("The snapshot stayed open on " + backend, backup.snapshotId().equals(snapshot));
    evaluate(Goal.atMost("An empty GetRecords beside a backup", "blocks", 5_000), most);
  }

  /** Returns the median, because the counter includes any background work that ran meanwhile. */
  private long blocksOfEmptyRead() throws Exception {
    TableStream stream = new TableStream(table.client(), table.name());
    String iterator = stream.iterators("LATEST").get(0);
    List<Long> blocks = new ArrayList<>();
    for (int i = 0; i < READS_PER_STEP; i++) {
      long before = counters.blocksRead();
      String page = stream.read(iterator, 1_000);
      blocks.add(counters.blocksRead() - before);
      if (!Json.values("eventID", page).isEmpty()) {
        throw new IOException("GetRecords found records after the latest position");
      }
    }
    Collections.sort(blocks);
    return blocks.get(READS_PER_STEP / 2);
  }

  /** The puts replace items, so whatever the database gains is the change log. */
  void measurePuts(Path backupStore) throws Exception {
    measurePuts("a small change", table.smallChanges(), backupStore);
    measurePuts("new content", table.puts(0), backupStore);
  }

  private void measurePuts(String change, Load.Request request, Path backupStore) throws Exception {
    write(PUT_CLIENTS, request, PUTS / 10);
    long archiveBefore = sizeOf(backupStore.toFile());
    long storedBefore = counters.storedBytes();
    long walBefore = counters.walBytes();
    long puts = write(PUT_CLIENTS, request, PUTS);
    long wal = (counters.walBytes() - walBefore) / puts;
    report.line(
        "bytes per put: %,d of WAL, %,d in the change log, %,d in the backup store",
        wal,
        (counters.storedBytes() - storedBefore) / puts,
        (sizeOf(backupStore.toFile()) - archiveBefore) / puts);
    evaluate(Goal.atMost("WAL per put of " + change, "bytes", 4_000), wal);
  }

  /** Returns the number of written items, once they are all sequenced and archived. */
  private long write(int clients, Load.Request request, int requests) throws Exception {
    try (Load load = Load.atFullSpeed(table.client().endpoint(), clients, request)) {
      long items = load.finishAfter(requests).items();
      load.throwIfFailed();
      table.awaitArchive();
      return items;
    }
  }

  /** Unlike {@code Files.walk}, this tolerates the temporary files that vanish meanwhile. */
  private static long sizeOf(File file) {
    File[] children = file.listFiles();
    return children == null
        ? file.length()
        : Stream.of(children).mapToLong(StorageCosts::sizeOf).sum();
  }

  /** The goals are in PostgreSQL's units. MongoDB has larger pages, and compresses its journal. */
  private void evaluate(Goal goal, long measured) {
    if (backend == Backend.POSTGRES) {
      report.evaluate(goal, (double) measured);
    }
  }
}
