package io.stillpoint.engine.silence;

import static io.stillpoint.engine.silence.Peer.deadline;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.api.error.TableInUseException;
import io.stillpoint.api.snapshot.TableSnapshot;
import io.stillpoint.api.storage.Batch;
import io.stillpoint.api.storage.Change;
import io.stillpoint.api.storage.CommitOutcome;
import io.stillpoint.api.storage.Entry;
import io.stillpoint.api.storage.EntryKey;
import io.stillpoint.api.storage.Expectation;
import io.stillpoint.api.storage.NewTable;
import io.stillpoint.api.storage.Spaces;
import io.stillpoint.api.storage.StoredTable;
import io.stillpoint.api.storage.TableId;
import io.stillpoint.api.storage.TableState;
import io.stillpoint.api.storage.WriteId;
import io.stillpoint.engine.silence.Example.Steps;
import io.stillpoint.engine.silence.SampleTable.Shape;
import io.stillpoint.support.concurrent.Stages;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.stream.Stream;

/**
 * Operations on a whole table. The survivor must then write to it, change its definition and delete
 * it, which between them need every lock that the table has.
 */
final class TableExamples {
  private static final int INDEX = Spaces.FIRST_INDEX;
  private static final EntryKey KEY = new EntryKey(Bytes.utf8("loaded"), Bytes.EMPTY);
  private static final Bytes VALUE = Bytes.utf8("{}");

  static final Example SNAPSHOT = onTable("snapshot", TableExamples::readSnapshot);

  static final List<Example> ALL =
      List.of(
          new Example("create table", TableExamples::create),
          onTable("update table", (victim, table) -> alter(victim, table, table.spaces())),
          onTable("add index", (victim, table) -> alter(victim, table, Set.of(INDEX, INDEX + 1))),
          onTable("drop index", (victim, table) -> alter(victim, table, Set.of())),
          onTable("delete table", (victim, table) -> victim.storage.delete(table.at(), deadline())),
          onTable("bulk load", TableExamples::load),
          new Example("large scan", TableExamples::scanLargeItems),
          SNAPSHOT);

  private TableExamples() {}

  private static Example onTable(String name, BiConsumer<Peer, StoredTable> operation) {
    return new Example(
        name,
        scene -> {
          Peer victim = scene.startVictim();
          SampleTable table = new SampleTable(scene.survivor, Shape.INDEXED);
          List<Entry> items = table.entries(Spaces.ITEMS);
          return new Steps(
              () -> operation.accept(victim, table.stored),
              () -> useAndDelete(scene.survivor, table.stored.id(), items));
        });
  }

  /** The survivor repeats the creation, as it does when it takes over the intent. */
  private static Steps create(Scene scene) {
    Peer victim = scene.startVictim();
    NewTable table = SampleTable.define(Shape.INDEXED);
    return new Steps(
        () -> victim.storage.create(table, deadline()),
        () -> use(scene.survivor, createAgain(scene.survivor, table), List.of()));
  }

  /** Like the engine, uses a higher revision if the backend has rolled the first attempt back. */
  private static StoredTable createAgain(Peer server, NewTable table) {
    try {
      return server.storage.create(table, deadline());
    } catch (TableInUseException e) {
      NewTable later =
          new NewTable(
              table.id(),
              table.account(),
              table.name(),
              table.spaces(),
              table.document(),
              System.currentTimeMillis());
      return server.storage.create(later, deadline());
    }
  }

  /** The reply exceeds the sockets' buffers, so the database cannot finish sending it. */
  private static Steps scanLargeItems(Scene scene) {
    Peer victim = scene.startVictim();
    StoredTable table = new SampleTable(scene.survivor, Shape.INDEXED).stored;
    Bytes large = Bytes.wrap(new byte[400_000]);
    for (int i = 0; i < 16; i++) {
      Entry entry =
          new Entry(new EntryKey(Bytes.utf8("large" + i), Bytes.EMPTY), WriteId.fresh(), large);
      scene.survivor.storage.load(table.at(), Spaces.ITEMS, List.of(entry), deadline());
    }
    return new Steps(
        () -> SampleTable.entries(victim, table, Spaces.ITEMS),
        () -> useAndDelete(scene.survivor, table.id(), List.of()));
  }

  private static StoredTable alter(Peer server, StoredTable table, Set<Integer> spaces) {
    return server.storage.alter(table.id(), table.revision(), table.document(), spaces, deadline());
  }

  private static void load(Peer server, StoredTable table) {
    server.storage.load(
        table.at(), Spaces.ITEMS, List.of(new Entry(KEY, WriteId.fresh(), VALUE)), deadline());
  }

  private static void readSnapshot(Peer server, StoredTable table) {
    try (TableSnapshot snapshot =
        server.snapshots.openTableSnapshot(table.account(), table.name(), deadline())) {
      assertEquals(
          SampleTable.KEYS.size(),
          Stream.generate(snapshot.items()::next)
              .takeWhile(Objects::nonNull)
              .filter(entry -> !entry.key().equals(KEY))
              .count());
    }
  }

  private static void use(Peer server, StoredTable table, List<Entry> items) {
    Batch put =
        new Batch(
            WriteId.fresh(),
            List.of(table.at()),
            List.of(Change.put(table.id(), Spaces.ITEMS, KEY, Expectation.any(), VALUE)));
    CommitOutcome outcome = Stages.await(server.storage.commit(put, deadline()));
    assertInstanceOf(CommitOutcome.Applied.class, outcome, outcome.toString());
    StoredTable altered = alter(server, table, Set.of(INDEX + 2));
    assertTrue(
        SampleTable.entries(server, altered, Spaces.ITEMS).containsAll(items), "items are lost");
  }

  private static void useAndDelete(Peer server, TableId id, List<Entry> items) {
    server
        .storage
        .describe(id, deadline())
        .ifPresent(table -> {
          if (table.state() == TableState.LIVE) {
            use(server, table, items);
          }
          server.storage.delete(id, deadline());
        });
    assertEquals(Optional.empty(), server.storage.describe(id, deadline()).map(StoredTable::state));
  }
}
