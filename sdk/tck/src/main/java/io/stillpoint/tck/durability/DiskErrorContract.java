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

  /** Separates a cursor's name from the number of entries that it returns before the disk fails. */
  private static final String AFTER = " after entry ";

  @ParameterizedTest
  @ValueSource(strings = {"WRITE", "SYNC"})
  void reportsTrueOutcomeOfFailedWrite(String failing) throws IOException {
    Disk.Fault fault = Disk.Fault.valueOf(failing);
    recoverFrom(
        (opener, disk, crashes) -> {
          for (String call : List.of("commit", "load", "alter", "delete", "create")) {
            crashes.addAll(failWrite(opener.open(), disk, fault, call));
          }
        });
    requireObservable(
        disk.hasFailed(), "a failed " + fault + ", because the database made no such call");
  }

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
    List<String> reads =
        new ArrayList<>(
            List.of(
                "read",
                "readEach",
                "commit",
                "catalog",
                "scan",
                "resumed scan",
                "index scan",
                "query",
                "backward query"));
    if (backendUnderTest().snapshotBehavior().supported()) {
      reads.add("openTableSnapshot");
      for (String cursor : List.of("items", "itemsInAnyOrder", "entries")) {
        IntStream.of(0, 1, ENTRIES / 2, ENTRIES - 150)
            .forEach(count -> reads.add(cursor + AFTER + count));
      }
    }
    BackendUnderTest.Opener opener = backendUnderTest().opener();
    Disk simulated = disk;
    String name = table.name();
    whileClosed(
        () ->
            disk.run(() -> failReads(opener, simulated, name, reads))
                .forEach(
                    read -> noteUnobserved("a disk error in " + read + ", which read no file")));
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
              .mapToObj(
                  i -> {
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
      BackendUnderTest.Opener opener, Disk disk, String name, List<String> reads)
      throws IOException {
    TableRevision table;
    try (BackendUnderTest.Instance first = opener.open()) {
      table = first.storage().tables(Model.deadline()).get(0).at();
    }
    List<String> unobserved = new ArrayList<>();
    for (String read : reads) {
      BackendUnderTest.Instance child = opener.open();
      try {
        requireEqual(
            "RT-6/error-as-absence",
            read + " fails or finds every entry when a disk read fails",
            0,
            missed(child, disk, table, name, read));
      } catch (TableNotFoundException | StaleRevisionException e) {
        throw violation(
            "RT-6/error-as-absence",
            read + " does not report a disk error as a missing table",
            e,
            e);
      } catch (StorageException e) {
        // The error was reported.
      }
      close(child, disk);
      if (!disk.hasFailed()) {
        unobserved.add(read);
      }
    }
    return unobserved;
  }

  /** Reads while the disk fails, and returns how many entries or tables were missed. */
  private static int missed(
      BackendUnderTest.Instance child, Disk disk, TableRevision table, String name, String read) {
    StorageEngine storage = child.storage();
    ReadKey middle = new ReadKey(table.table(), Spaces.ITEMS, key("p", "2500"));
    if (!List.of("catalog", "openTableSnapshot").contains(read)) {
      // Caches the record and the first entry, so that the error strikes further on.
      Stages.await(
          storage.read(
              List.of(table),
              List.of(new ReadKey(table.table(), Spaces.ITEMS, key("p", "0"))),
              true,
              Model.deadline()));
    }
    if (read.contains(AFTER)) {
      return missedBySnapshot(
          ContractAssertions.present(child.snapshots(), "a snapshot engine")
              .openTableSnapshot(ACCOUNT, name, Model.deadline()),
          disk,
          read);
    }
    disk.fail(Disk.Fault.READ);
    return switch (read) {
      case "read" ->
          Collections.frequency(
              Stages.await(storage.read(List.of(table), List.of(middle), true, Model.deadline())),
              null);
      case "readEach" ->
          Collections.frequency(
              Stages.await(
                  storage.readEach(List.of(table), List.of(middle), true, Model.deadline())),
              null);
      case "openTableSnapshot" ->
          missedBySnapshot(
              ContractAssertions.present(child.snapshots(), "a snapshot engine")
                  .openTableSnapshot(ACCOUNT, name, Model.deadline()),
              disk,
              "items" + AFTER + 0);
      case "commit" -> {
        Change insert =
            Change.put(table.table(), Spaces.ITEMS, middle.key(), Expectation.absent(), text("x"));
        CommitOutcome outcome =
            Commits.commit(
                storage,
                new Batch(WriteId.fresh(), List.of(table), List.of(insert)),
                Model.deadline());
        yield outcome instanceof CommitOutcome.Applied || outcome instanceof CommitOutcome.Stale
            ? 1
            : 0;
      }
      case "catalog" ->
          storage.tables(Model.deadline()).isEmpty()
                  || storage.describe(table.table(), Model.deadline()).isEmpty()
              ? 1
              : 0;
      case "scan" -> ENTRIES - Facts.scan(storage, table, Spaces.ITEMS).size();
      case "index scan" -> ENTRIES - Facts.scan(storage, table, Spaces.FIRST_INDEX).size();
      default -> {
        KeyRange range =
            read.equals("resumed scan")
                ? new KeyRange.OfSpace(key("p", ""), null)
                : new KeyRange.OfPartition(text("p"), SortRange.ALL, !read.equals("query"));
        Page page =
            Stages.await(
                storage.range(
                    new RangeRequest(
                        table, Spaces.ITEMS, range, ENTRIES, 4 << 20, Fetch.VALUES, true),
                    Model.deadline()));
        yield page.more() && !page.entries().isEmpty() ? 0 : ENTRIES - page.entries().size();
      }
    };
  }

  private static int missedBySnapshot(TableSnapshot snapshot, Disk disk, String read) {
    String[] parts = read.split(AFTER, 2);
    try (snapshot) {
      EntryCursor cursor =
          switch (parts[0]) {
            case "items" -> snapshot.items();
            case "entries" -> snapshot.entries(Spaces.FIRST_INDEX);
            default -> snapshot.itemsInAnyOrder();
          };
      int count = -1;
      do {
        if (++count == Integer.parseInt(parts[1])) {
          disk.fail(Disk.Fault.READ);
        }
      } while (count <= ENTRIES && cursor.next() != null);
      return ENTRIES - count;
    }
  }
}
