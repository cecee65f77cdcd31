package io.stillpoint.sqlite.tck;

import static org.junit.jupiter.api.Assertions.assertFalse;

import io.stillpoint.api.storage.Deadline;
import io.stillpoint.api.storage.Entry;
import io.stillpoint.api.storage.Spaces;
import io.stillpoint.api.storage.TableRevision;
import io.stillpoint.api.storage.WriteId;
import io.stillpoint.tck.harness.BackendSource;
import io.stillpoint.tck.harness.BackendUnderTest;
import io.stillpoint.tck.harness.ContractAssertions;
import io.stillpoint.tck.harness.ContractTest;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Tests that the write-ahead log stays short under load and that bulk work uses short transactions.
 */
@Tag("LITE-6")
@Tag("ci")
class SqliteLogTest extends ContractTest implements BackendSource {
  private static final int VALUE = 100_000;
  private static final int PUTS = 400;

  /** Above the checkpoint interval, but far below the total written. */
  private static final long MAX_WAL_BYTES = 12L << 20;

  /** Above one 1 MB chunk plus B-tree overhead, but below the whole 3 MB load. */
  private static final long MAX_TRANSACTION_BYTES = 3 << 19;

  private SqliteUnderTest file;

  @Override
  public BackendUnderTest backend() throws IOException {
    file = SqliteUnderTest.file();
    return file;
  }

  @Test
  void keepsWalShortUnderLoad() {
    TableRevision table = createTable("t").at();
    long longest = 0;
    for (int i = 0; i < PUTS; i++) {
      // Vary the values: SQLite does not write unchanged pages.
      put(table, key("p", "s" + i % 50), (i / 50 + "x").repeat(VALUE / 2));
      longest = Math.max(longest, logBytes());
    }
    requireShort(longest);
  }

  @Test
  void keepsWalShortDuringBulkLoad() {
    TableRevision table = createTable("t").at();
    String value = "x".repeat(VALUE);
    long longest = 0;
    for (int i = 0; i < PUTS; i += 50) {
      List<Entry> entries = new ArrayList<>();
      for (int j = i; j < i + 50; j++) {
        entries.add(
            new Entry(key("p", String.format("s%03d", j)), WriteId.fresh(), text(j + value)));
      }
      storage().load(table, Spaces.ITEMS, entries, defaultDeadline());
      longest = Math.max(longest, logBytes());
    }
    requireShort(longest);
  }

  /** Measures transaction sizes from the commit frames in the WAL. */
  @Test
  void writesBulkLoadInChunks() throws IOException {
    TableRevision table = createTable("t").at();
    String value = "x".repeat(VALUE);
    List<Entry> entries = new ArrayList<>();
    for (int i = 0; i < 30; i++) {
      entries.add(new Entry(key("p", String.format("s%03d", i)), WriteId.fresh(), text(i + value)));
    }
    storage().load(table, Spaces.ITEMS, entries, defaultDeadline());
    long largest = Collections.max(transactions(file.log()));
    ContractAssertions.require(
        "LITE-6/load-in-pieces",
        "a bulk load holds the write lock for one chunk at a time",
        largest <= MAX_TRANSACTION_BYTES,
        () -> largest + " bytes in one transaction of a load of 30 values of " + VALUE);
  }

  /** The first batch has 16 rows, and each later one at most doubles. */
  @Test
  void deletesTableInSmallBatches() throws IOException {
    int rows = 2000;
    int least = 0;
    for (int left = rows, piece = 16; left > 0; left -= piece, piece *= 2) {
      least++;
    }
    int wanted = least;
    int overhead = countDeleteTransactions(0);
    int seen = countDeleteTransactions(rows) - overhead;
    ContractAssertions.require(
        "LITE-6/cleared-in-pieces",
        "deleting a table holds the write lock for one batch at a time",
        seen >= wanted,
        () -> seen + " transactions, not " + wanted + " or more, for " + rows + " rows");
  }

  /** Returns the number of transactions needed to delete a table of the given size. */
  private int countDeleteTransactions(int rows) throws IOException {
    TableRevision table = createTable("rows" + rows).at();
    List<Entry> entries = new ArrayList<>();
    for (int i = 0; i < rows; i++) {
      entries.add(new Entry(key("p", String.format("s%04d", i)), WriteId.fresh(), text("v")));
    }
    storage().load(table, Spaces.ITEMS, entries, defaultDeadline());
    int before = transactions(file.log()).size();
    storage().delete(table.table(), defaultDeadline());
    Deadline deadline = defaultDeadline();
    while (storage().describe(table.table(), defaultDeadline()).isPresent()) {
      assertFalse(deadline.hasPassed(), "waited 10 s for the table to be gone");
      LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(5));
    }
    return transactions(file.log()).size() - before;
  }

  /**
   * Returns the size of each transaction in a WAL (SQLite documentation, "The WAL File Format").
   */
  private static List<Long> transactions(Path log) throws IOException {
    ByteBuffer bytes = ByteBuffer.wrap(Files.readAllBytes(log));
    int frame = 24 + bytes.getInt(8);
    long salts = bytes.getLong(16);
    List<Long> sizes = new ArrayList<>();
    long open = 0;
    for (int at = 32; at + frame <= bytes.limit() && bytes.getLong(at + 8) == salts; at += frame) {
      open += frame;
      if (bytes.getInt(at + 4) != 0) {
        sizes.add(open);
        open = 0;
      }
    }
    return sizes;
  }

  private static void requireShort(long longest) {
    ContractAssertions.require(
        "LITE-6/log-stays-short",
        "a checkpoint keeps up with the writers",
        longest <= MAX_WAL_BYTES,
        () -> longest + " bytes of log after " + (long) PUTS * VALUE + " bytes of values");
  }

  private long logBytes() {
    return storage().diagnostics().gauges().stream()
        .filter(number -> number.name().equals("log_bytes"))
        .findFirst()
        .orElseThrow()
        .value();
  }
}
