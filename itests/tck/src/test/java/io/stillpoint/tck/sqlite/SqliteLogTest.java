package io.stillpoint.tck.sqlite;

import static org.junit.jupiter.api.Assertions.assertFalse;

import io.stillpoint.api.storage.Deadline;
import io.stillpoint.api.storage.Entry;
import io.stillpoint.api.storage.Spaces;
import io.stillpoint.api.storage.TableRevision;
import io.stillpoint.api.storage.WriteId;
import io.stillpoint.tck.snapshot.ContractAssertions;
import io.stillpoint.tck.storage.BackendSource;
import io.stillpoint.tck.storage.BackendUnderTest;
import io.stillpoint.tck.storage.ContractTest;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The write-ahead log is copied into the database while writers go on, or it would only grow. */
@Tag("LITE-6")
class SqliteLogTest extends ContractTest implements BackendSource {
  private static final int VALUE = 100_000;
  private static final int PUTS = 400;

  /** More than twice what is written between two copies, far less than what is written in all. */
  private static final long SHORT = 12L << 20;

  /** More than a piece of 1 MB with the pages above it, less than the whole load of 3 MB. */
  private static final long PIECE = 3 << 19;

  private SqliteUnderTest file;

  @Override
  public BackendUnderTest backend() throws IOException {
    file = SqliteUnderTest.file();
    return file;
  }

  @Test
  void theLogStaysShortUnderLoad() {
    TableRevision table = createTable("t").at();
    long longest = 0;
    for (int i = 0; i < PUTS; i++) {
      // Other values each time: SQLite writes no page that stays as it is.
      put(table, key("p", "s" + i % 50), (i / 50 + "x").repeat(VALUE / 2));
      longest = Math.max(longest, logBytes());
    }
    requireShort(longest);
  }

  @Test
  void theLogStaysShortUnderABulkLoad() {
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

  /** As the log has it: each transaction ends with a frame that says so. */
  @Test
  void aBulkLoadWritesInPieces() throws IOException {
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
        "a bulk load holds the write lock for a piece at a time",
        largest <= PIECE,
        () -> largest + " bytes in one transaction of a load of 30 values of " + VALUE);
  }

  /** The first piece is of 16 rows, and none of more than twice as many as the one before. */
  @Test
  void aDeletedTableIsClearedInPieces() throws IOException {
    int rows = 2000;
    int least = 0;
    for (int left = rows, piece = 16; left > 0; left -= piece, piece *= 2) {
      least++;
    }
    int wanted = least;
    int forTheRest = transactionsOfADelete(0);
    int seen = transactionsOfADelete(rows) - forTheRest;
    ContractAssertions.require(
        "LITE-6/cleared-in-pieces",
        "clearing a deleted table away holds the write lock for a piece at a time",
        seen >= wanted,
        () -> seen + " transactions, not " + wanted + " or more, for " + rows + " rows");
  }

  /** How many it takes until a table with so many rows is gone. */
  private int transactionsOfADelete(int rows) throws IOException {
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
      Thread.onSpinWait();
    }
    return transactions(file.log()).size() - before;
  }

  /** See "WAL-Index Format" and "The WAL File Format" in SQLite's documentation of its files. */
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
        longest <= SHORT,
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
