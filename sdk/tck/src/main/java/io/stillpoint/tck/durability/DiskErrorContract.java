package io.stillpoint.tck.durability;

import static io.stillpoint.tck.harness.ContractAssertions.requireEqual;
import static io.stillpoint.tck.harness.ContractAssertions.violation;

import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.api.error.StaleRevisionException;
import io.stillpoint.api.error.StorageException;
import io.stillpoint.api.error.TableNotFoundException;
import io.stillpoint.api.error.TransientException;
import io.stillpoint.api.snapshot.EntryCursor;
import io.stillpoint.api.snapshot.TableSnapshot;
import io.stillpoint.api.storage.Batch;
import io.stillpoint.api.storage.Change;
import io.stillpoint.api.storage.CommitOutcome;
import io.stillpoint.api.storage.Expectation;
import io.stillpoint.api.storage.Fetch;
import io.stillpoint.api.storage.KeyRange;
import io.stillpoint.api.storage.Page;
import io.stillpoint.api.storage.RangeRequest;
import io.stillpoint.api.storage.ReadKey;
import io.stillpoint.api.storage.SortRange;
import io.stillpoint.api.storage.Spaces;
import io.stillpoint.api.storage.StorageEngine;
import io.stillpoint.api.storage.StoredTable;
import io.stillpoint.api.storage.TableId;
import io.stillpoint.api.storage.TableRevision;
import io.stillpoint.api.storage.WriteId;
import io.stillpoint.support.concurrent.Stages;
import io.stillpoint.tck.harness.BackendUnderTest;
import io.stillpoint.tck.harness.Commits;
import io.stillpoint.tck.harness.ContractAssertions;
import io.stillpoint.tck.harness.Facts;
import io.stillpoint.tck.harness.Model;
import java.io.IOException;
import java.io.Serializable;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Makes the reads, writes and syncs of an embedded database fail. A call may then fail, but must
 * not give a wrong answer.
 */
public abstract class DiskErrorContract extends DiskContractTest {
  private static final int ENTRIES = 4000;

  /** A way to read the table while the disk fails. It is sent to the child process. */
  private sealed interface Read extends Serializable {
    /** Returns its name in reports. */
    String label();
  }

  /** A read during all of which the disk fails. */
  private enum Call implements Read {
    READ("read"),
    READ_EACH("readEach"),
    COMMIT("commit"),
    CATALOG("catalog"),
    SCAN("scan"),
    RESUMED_SCAN("resumed scan"),
    INDEX_SCAN("index scan"),
    QUERY("query"),
    BACKWARD_QUERY("backward query"),
    OPEN_SNAPSHOT("openTableSnapshot");

    private final String label;

    Call(String label) {
      this.label = label;
    }

    @Override
    public String label() {
      return label;
    }
  }

  /**
   * A read of a snapshot's cursor.
   *
   * @param method the method of {@link TableSnapshot} that opens the cursor
   * @param failAfter the number of entries that it returns before the disk fails
   */
  private record CursorRead(String method, int failAfter) implements Read {
    @Override
    public String label() {
      return method + " after entry " + failAfter;
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"WRITE", "SYNC"})
  void reportsTrueOutcomeOfFailedWrite(String failing) throws IOException {
    Disk.Fault fault = Disk.Fault.valueOf(failing);
    recoverFrom((opener, disk, crashes) -> {
      for (String call : List.of("commit", "load", "alter", "delete", "create")) {
        crashes.addAll(failWrite(opener.open(), disk, fault, call));
      }
    });
    requireObservable(
        disk.hasFailed(), "a failed " + fault + ", because the database made no such call");
  }

  /**
   * Makes a call while the disk fails. If it succeeds, it must survive a power loss. If it reports
   * a transient error, it must have left nothing. Any other error promises nothing to check. Each
   * call has a table of its own name, and only that table's facts are compared.
   */
  private static List<Crash> failWrite(
      BackendUnderTest.Instance child, Disk disk, Disk.Fault fault, String call) {
    Model model = new Model(child::storage);
    TableId id = TableId.random();
    if (!call.equals("create")) {
      model.create(id, call, 1);
    }
    String subject = "a " + call + " whose " + fault + " fails ";
    disk.fail(fault);
    try {
      switch (call) {
        case "commit" -> model.commit(List.of(Script.put(id, Spaces.ITEMS, Script.entry("a"))));
        case "load" -> model.load(id, Spaces.ITEMS, List.of(Script.entry("a")));
        case "alter" -> model.alter(id, text("altered"), Set.of());
        case "delete" -> model.delete(id);
        default -> model.create(id, call, 1);
      }
      String image = disk.savePowerLoss();
      close(child, disk);
      return List.of(
          new Crash(
              "DDB-12/error-ignored",
              subject + "is not acknowledged",
              image,
              call + " ",
              List.of(model.facts())));
    } catch (StorageException e) {
      close(child, disk);
      // A load is not atomic, so any error allows any part of it.
      return e instanceof TransientException && !call.equals("load")
          ? List.of(
              new Crash(
                  "DDB-12/error-as-transient",
                  subject + "is transient only if it is never applied",
                  disk.saveKill(),
                  call + " ",
                  List.of(model.facts())))
          : List.of();
    }
  }

  private static void close(BackendUnderTest.Instance child, Disk disk) {
    disk.fail(Disk.Fault.NONE);
    try {
      child.close();
    } catch (IOException | RuntimeException e) {
      System.out.println("Closing after a disk error: " + e);
    }
  }

  @Test
  @Tag("RT-6")
  @Tag("CONF-6")
  void neverTakesFailedReadForAbsence() throws IOException {
    StoredTable table = fill();
    List<Read> reads = new ArrayList<>(List.of(Call.values()));
    if (backendUnderTest().snapshotBehavior().supported()) {
      for (String cursor : List.of("items", "itemsInAnyOrder", "entries")) {
        IntStream.of(0, 1, ENTRIES / 2, ENTRIES - 150)
            .forEach(count -> reads.add(new CursorRead(cursor, count)));
      }
    } else {
      reads.remove(Call.OPEN_SNAPSHOT);
    }
    BackendUnderTest.Opener opener = backendUnderTest().opener();
    Disk simulated = disk;
    String name = table.name();
    whileClosed(() ->
        disk.run(() -> failReads(opener, simulated, name, reads))
            .forEach(read -> noteUnobserved("a disk error in " + read + ", which read no file")));
  }

  /** Loads more than a cache holds after a restart. Random values resist compression. */
  private StoredTable fill() {
    Model model = new Model(this::storage);
    StoredTable table = model.create(TableId.random(), "Unreadable", 1);
    Random random = new Random(ENTRIES);
    for (int from = 0; from < ENTRIES; from += 500) {
      model.loadItems(
          table.id(),
          Spaces.FIRST_INDEX,
          IntStream.range(from, from + 500)
              .mapToObj(i -> {
                byte[] content = new byte[2000];
                random.nextBytes(content);
                return Script.entry("p", "" + i, Bytes.wrap(content));
              })
              .toList());
    }
    storage().flush(Model.deadline());
    return table;
  }

  /** Returns the reads that met no error. Each starts on a new instance, with empty caches. */
  private static List<String> failReads(
      BackendUnderTest.Opener opener, Disk disk, String name, List<Read> reads) throws IOException {
    TableRevision table;
    try (BackendUnderTest.Instance first = opener.open()) {
      table = first.storage().tables(Model.deadline()).get(0).at();
    }
    List<String> unobserved = new ArrayList<>();
    for (Read read : reads) {
      BackendUnderTest.Instance child = opener.open();
      try {
        requireEqual(
            "RT-6/error-as-absence",
            read.label() + " fails or finds every entry when a disk read fails",
            0,
            missed(child, disk, table, name, read));
      } catch (TableNotFoundException | StaleRevisionException e) {
        throw violation(
            "RT-6/error-as-absence",
            read.label() + " does not report a disk error as a missing table",
            e,
            e);
      } catch (StorageException e) {
        // The error was reported.
      }
      close(child, disk);
      if (!disk.hasFailed()) {
        unobserved.add(read.label());
      }
    }
    return unobserved;
  }

  /** Reads while the disk fails, and returns how many entries or tables were missed. */
  private static int missed(
      BackendUnderTest.Instance child, Disk disk, TableRevision table, String name, Read read) {
    StorageEngine storage = child.storage();
    if (read != Call.CATALOG && read != Call.OPEN_SNAPSHOT) {
      // Caches the table's record and the first entry, so that the error strikes further on.
      ReadKey first = new ReadKey(table.table(), Spaces.ITEMS, key("p", "0"));
      Stages.await(storage.read(List.of(table), List.of(first), true, Model.deadline()));
    }
    if (read instanceof CursorRead cursorRead) {
      return missedByCursor(openSnapshot(child, name), disk, cursorRead);
    }
    ReadKey middle = new ReadKey(table.table(), Spaces.ITEMS, key("p", "2500"));
    disk.fail(Disk.Fault.READ);
    return switch ((Call) read) {
      case READ ->
          Collections.frequency(
              Stages.await(storage.read(List.of(table), List.of(middle), true, Model.deadline())),
              null);
      case READ_EACH ->
          Collections.frequency(
              Stages.await(
                  storage.readEach(List.of(table), List.of(middle), true, Model.deadline())),
              null);
      case OPEN_SNAPSHOT ->
          missedByCursor(openSnapshot(child, name), disk, new CursorRead("items", 0));
      case COMMIT -> missedByInsert(storage, table, middle);
      case CATALOG ->
          storage.tables(Model.deadline()).isEmpty()
                  || storage.describe(table.table(), Model.deadline()).isEmpty()
              ? 1
              : 0;
      case SCAN -> ENTRIES - Facts.scan(storage, table, Spaces.ITEMS).size();
      case INDEX_SCAN -> ENTRIES - Facts.scan(storage, table, Spaces.FIRST_INDEX).size();
      case RESUMED_SCAN -> missedByPage(storage, table, new KeyRange.OfSpace(key("p", ""), null));
      case QUERY, BACKWARD_QUERY ->
          missedByPage(
              storage,
              table,
              new KeyRange.OfPartition(text("p"), SortRange.ALL, read == Call.BACKWARD_QUERY));
    };
  }

  /** Inserts a key that exists. Applied has missed the entry, and Stale the table's record. */
  private static int missedByInsert(StorageEngine storage, TableRevision table, ReadKey existing) {
    Change insert =
        Change.put(table.table(), Spaces.ITEMS, existing.key(), Expectation.absent(), text("x"));
    CommitOutcome outcome =
        Commits.commit(
            storage, new Batch(WriteId.fresh(), List.of(table), List.of(insert)), Model.deadline());
    return outcome instanceof CommitOutcome.Applied || outcome instanceof CommitOutcome.Stale
        ? 1
        : 0;
  }

  /** Reads the first page of all items. It may be short if it says that more follows. */
  private static int missedByPage(StorageEngine storage, TableRevision table, KeyRange range) {
    RangeRequest request =
        new RangeRequest(table, Spaces.ITEMS, range, ENTRIES, 4 << 20, Fetch.VALUES, true);
    Page page = Stages.await(storage.range(request, Model.deadline()));
    return page.more() && !page.entries().isEmpty() ? 0 : ENTRIES - page.entries().size();
  }

  private static TableSnapshot openSnapshot(BackendUnderTest.Instance child, String name) {
    return ContractAssertions.present(child.snapshots(), "a snapshot engine")
        .openTableSnapshot(ACCOUNT, name, Model.deadline());
  }

  private static int missedByCursor(TableSnapshot snapshot, Disk disk, CursorRead read) {
    try (snapshot) {
      EntryCursor cursor =
          switch (read.method()) {
            case "items" -> snapshot.items();
            case "entries" -> snapshot.entries(Spaces.FIRST_INDEX);
            default -> snapshot.itemsInAnyOrder();
          };
      for (int count = 0; ; count++) {
        if (count == read.failAfter()) {
          disk.fail(Disk.Fault.READ);
        }
        // Give up on a cursor that returns too many entries, because it might never end.
        if (count > ENTRIES || cursor.next() == null) {
          return ENTRIES - count;
        }
      }
    }
  }
}
