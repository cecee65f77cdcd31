package io.stillpoint.tck.storage;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stillpoint.api.error.StaleRevisionException;
import io.stillpoint.api.error.TableInUseException;
import io.stillpoint.api.error.TableNotFoundException;
import io.stillpoint.api.storage.Change;
import io.stillpoint.api.storage.CommitOutcome;
import io.stillpoint.api.storage.Deadline;
import io.stillpoint.api.storage.Entry;
import io.stillpoint.api.storage.EntryKey;
import io.stillpoint.api.storage.Expectation;
import io.stillpoint.api.storage.NewTable;
import io.stillpoint.api.storage.Spaces;
import io.stillpoint.api.storage.StoredTable;
import io.stillpoint.api.storage.TableId;
import io.stillpoint.api.storage.TableState;
import io.stillpoint.api.storage.WriteId;
import io.stillpoint.tck.harness.ContractAssertions;
import io.stillpoint.tck.harness.ContractTest;
import io.stillpoint.tck.harness.Contracts;
import io.stillpoint.tck.harness.Model;
import io.stillpoint.tck.model.ReadBack;
import java.io.IOException;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Verifies creating, describing, altering and deleting tables, and binding an instance to a
 * deployment.
 */
@Tag("DDB-1")
public abstract class CatalogContract extends ContractTest {
  @Test
  void describesCreatedTableAsLive() {
    StoredTable table = createTable("Music");
    assertEquals(TableState.LIVE, table.state());
    assertEquals("Music", table.name());
    assertEquals(ACCOUNT, table.account());
    assertEquals(text("v1"), table.document());
    assertEquals(Optional.of(table), storage().describe(table.id(), defaultDeadline()));
    assertEquals(List.of(table), storage().tables(defaultDeadline()));
  }

  @Test
  void treatsCreateWithSameIdAsRetry() {
    StoredTable table = createTable("Music");
    NewTable again = new NewTable(table.id(), ACCOUNT, "Music", table.spaces(), table.document());
    assertEquals(table, storage().create(again, defaultDeadline()));
    assertEquals(1, storage().tables(defaultDeadline()).size());
  }

  @Test
  void startsAtRequestedRevision() {
    TableId id = TableId.random();
    StoredTable table = storage().create(musicAt(id, 7), defaultDeadline());
    assertEquals(7, table.revision());
    assertEquals(
        table,
        storage().create(musicAt(id, 9), defaultDeadline()),
        "a repeated create returns the existing table and ignores the requested revision");
  }

  private static NewTable musicAt(TableId id, long revision) {
    return new NewTable(id, ACCOUNT, "Music", Spaces.FIXED, text("v1"), revision);
  }

  @Test
  void rejectsDuplicateNameWithinAccount() {
    createTable("Music");
    assertThrows(TableInUseException.class, () -> createTable("Music"));
    NewTable other =
        new NewTable(TableId.random(), "111111111111", "Music", Spaces.FIXED, text("other"));
    assertEquals("111111111111", storage().create(other, defaultDeadline()).account());
  }

  /** Each table has entries of its own, so that any call that takes one for another is wrong. */
  @Test
  @Tag(Contracts.FULL)
  void keepsSimilarAccountsAndNamesApart() throws IOException {
    Model model = new Model(this::storage);
    // An account may exceed 32 bits, and these two have the same last 32.
    for (String account : List.of(OTHER_ACCOUNT, "999999999999", ACCOUNT, "004294967296")) {
      createFilled(model, account, "Music");
    }
    // These collide by case, by prefix, in a pattern, as identifiers or in a short column.
    String stem = "M".repeat(254);
    for (String name : List.of("music", "Mus", "Mu_ic", "Mu.ic", "Mu-ic", stem + 1, stem + 2)) {
      createFilled(model, ACCOUNT, name);
    }
    requireTables(model);
    requireNoSnapshot(OTHER_ACCOUNT, "music");
    requireNoSnapshot("222222222222", "Music");
    requireNoSnapshot(ACCOUNT, "MUSIC");
    requireNoSnapshot(ACCOUNT, "Musi");

    // Of the tables named Music, one is deleted and one loses its index. Two stay as they are.
    List<StoredTable> namesakes =
        model.tables().stream().filter(table -> table.name().equals("Music")).toList();
    model.delete(namesakes.get(0).id());
    awaitDeleted(namesakes.get(0).id());
    ContractAssertions.requireEqual(
        "DDB-1/similar-names",
        "a delete removes one table",
        model.tables(),
        storage().tables(defaultDeadline()));
    model.alter(namesakes.get(1).id(), text("v2"), Set.of());
    requireNoSnapshot(ACCOUNT, "Music");
    assertThrows(
        TableInUseException.class,
        () -> model.create(TableId.random(), OTHER_ACCOUNT, "Music", 1),
        "[DDB-1/similar-names] a delete frees the name in one account only");
    createFilled(model, ACCOUNT, "Music");
    flushAndCompact();
    if (isDurable()) {
      reopen();
    }
    requireTables(model);
  }

  private static void createFilled(Model model, String account, String name) {
    TableId id = model.create(TableId.random(), account, name, 1).id();
    EntryKey key = key("p", "s");
    Entry item = new Entry(key, WriteId.fresh(), Model.value(key, text(account + name)));
    model.loadItems(id, Spaces.FIRST_INDEX, List.of(item));
  }

  private void requireTables(Model model) {
    new ReadBack("DDB-1/similar-names", instance(), backendUnderTest().partitionOrder())
        .requireTables(model);
  }

  private void requireNoSnapshot(String account, String name) {
    if (backendUnderTest().snapshotBehavior().supported()) {
      TableNotFoundException _ =
          ContractAssertions.requireThrows(
              "DDB-1/similar-names",
              "a snapshot of " + name + " is not found in account " + account + ", which lacks it",
              TableNotFoundException.class,
              () -> snapshotEngine().openTableSnapshot(account, name, defaultDeadline()).close());
    }
  }

  @Test
  void listsTablesByAccountThenName() {
    createTable("b");
    createTable("a");
    createTable("Z");
    storage()
        .create(
            new NewTable(TableId.random(), "0", "z", Spaces.FIXED, text("d")), defaultDeadline());
    assertEquals(
        List.of("0/z", ACCOUNT + "/Z", ACCOUNT + "/a", ACCOUNT + "/b"),
        storage().tables(defaultDeadline()).stream()
            .map(t -> t.account() + "/" + t.name())
            .toList());
  }

  @Test
  void reportsUnknownTableAsMissing() {
    TableId unknown = TableId.random();
    assertEquals(Optional.empty(), storage().describe(unknown, defaultDeadline()));
    assertThrows(TableNotFoundException.class, () -> storage().delete(unknown, defaultDeadline()));
    assertThrows(
        TableNotFoundException.class,
        () -> storage().alter(unknown, 1, text("x"), Spaces.FIXED, defaultDeadline()));
  }

  @Test
  void alterReplacesDocumentAndRaisesRevision() {
    StoredTable table = createTable("Music");
    StoredTable altered =
        storage()
            .alter(table.id(), table.revision(), text("v2"), table.spaces(), defaultDeadline());
    assertTrue(altered.revision() > table.revision());
    assertEquals(text("v2"), altered.document());
    assertEquals(Optional.of(altered), storage().describe(table.id(), defaultDeadline()));
  }

  @Test
  @Tag("COORD-1")
  void rejectsAlterWithStaleRevision() {
    StoredTable table = createTable("Music");
    StoredTable altered =
        storage()
            .alter(table.id(), table.revision(), text("v2"), table.spaces(), defaultDeadline());
    StaleRevisionException thrown =
        assertThrows(
            StaleRevisionException.class,
            () ->
                storage()
                    .alter(
                        table.id(),
                        table.revision(),
                        text("v3"),
                        table.spaces(),
                        defaultDeadline()),
            "[COORD-1/alter] alter rejects a stale revision");
    assertEquals(altered.revision(), thrown.currentRevision());
    assertEquals(Optional.of(altered), storage().describe(table.id(), defaultDeadline()));
  }

  @Test
  @Tag("DDB-5")
  void rejectsBatchWithStaleRevision() {
    StoredTable table = createTable("Music");
    StoredTable altered =
        storage()
            .alter(table.id(), table.revision(), text("v2"), table.spaces(), defaultDeadline());
    assertEquals(
        new CommitOutcome.Stale(table.id(), altered.revision(), TableState.LIVE),
        commit(
            table.at(),
            Change.put(table.id(), Spaces.ITEMS, key("p", "s"), Expectation.any(), text("x"))),
        "[DDB-5/fence] a batch with an old revision is stale");
    assertNull(value(altered.at(), key("p", "s")), "[DDB-5/fence] a stale batch writes nothing");
  }

  @Test
  void alterAddsAndRemovesSpaces() {
    StoredTable table = createTable("Music");
    apply(
        table.at(),
        Change.put(table.id(), Spaces.FIRST_INDEX, key("p", "s"), Expectation.any(), text("old")));
    Set<Integer> spaces = new HashSet<>(Spaces.FIXED);
    spaces.add(Spaces.FIRST_INDEX + 1);
    StoredTable altered =
        storage().alter(table.id(), table.revision(), text("v2"), spaces, defaultDeadline());
    assertEquals(spaces, altered.spaces());
    assertNull(read(altered.at(), Spaces.FIRST_INDEX + 1, key("p", "s")));
    assertThrows(
        RuntimeException.class, () -> read(altered.at(), Spaces.FIRST_INDEX, key("p", "s")));
  }

  /** Protects a table that was put back into use while the deleting process was paused. */
  @Test
  @Tag("COORD-1")
  void rejectsDeleteWithStaleRevision() {
    StoredTable table = createTable("Music");
    StoredTable altered =
        storage()
            .alter(table.id(), table.revision(), text("v2"), table.spaces(), defaultDeadline());
    StaleRevisionException thrown =
        assertThrows(
            StaleRevisionException.class,
            () -> storage().delete(table.at(), defaultDeadline()),
            "[COORD-1/delete] delete rejects a stale revision");
    assertEquals(altered.revision(), thrown.currentRevision());
    assertEquals(Optional.of(altered), storage().describe(table.id(), defaultDeadline()));
    put(altered.at(), key("p", "s"), "x");
    storage().delete(altered.at(), defaultDeadline());
    awaitDeleted(table.id());
  }

  @Test
  @Tag("DROP-6")
  void rejectsCallsOnDeletedTable() {
    StoredTable table = createTable("Music");
    put(table.at(), key("p", "s"), "x");
    Optional<StoredTable> remaining = storage().delete(table.id(), defaultDeadline());
    remaining.ifPresent(deleting -> {
      assertEquals(TableState.DELETING, deleting.state());
      assertEquals(table.name(), deleting.name());
    });
    assertThrows(StaleRevisionException.class, () -> value(table.at(), key("p", "s")));
    assertEquals(
        io.stillpoint.api.storage.CommitOutcome.Stale.class,
        commit(
                table.at(),
                Change.put(table.id(), Spaces.ITEMS, key("p", "s"), Expectation.any(), text("y")))
            .getClass());
    awaitDeleted(table.id());
    StoredTable successor = createTable("Music");
    assertNull(value(successor.at(), key("p", "s")), "a new table with the same name is empty");
  }

  @Test
  void resumesDeletionAfterRestart() throws Exception {
    requireObservable(isDurable(), "a deletion across a restart, which needs a durable backend");
    StoredTable table = createTable("Music");
    for (int i = 0; i < backendUnderTest().repetitions(500); i++) {
      put(table.at(), key("p", "s" + i), "x".repeat(1000));
    }
    storage().delete(table.id(), defaultDeadline());
    reopen();
    awaitDeleted(table.id());
    createTable("Music");
  }

  @Test
  void staysBoundToFirstDeployment() throws Exception {
    assertEquals("deployment-1", storage().join("deployment-1", defaultDeadline()));
    assertEquals("deployment-1", storage().join("deployment-1", defaultDeadline()));
    assertEquals("deployment-1", storage().join("deployment-2", defaultDeadline()));
    if (isDurable()) {
      reopen();
      assertEquals("deployment-1", storage().join("deployment-2", defaultDeadline()));
    }
  }

  private void awaitDeleted(TableId table) {
    Deadline deadline = defaultDeadline();
    while (storage().describe(table, defaultDeadline()).isPresent()) {
      assertFalse(deadline.hasPassed(), "a DELETING table disappears within 10 s");
      LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(5));
    }
  }
}
