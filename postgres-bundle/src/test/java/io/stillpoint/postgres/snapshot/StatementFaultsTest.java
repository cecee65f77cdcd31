package io.stillpoint.postgres.snapshot;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.api.error.StorageException;
import io.stillpoint.api.snapshot.TableSnapshot;
import io.stillpoint.api.storage.Deadline;
import io.stillpoint.api.storage.StoredTable;
import io.stillpoint.api.storage.TableId;
import io.stillpoint.api.storage.TableState;
import io.stillpoint.postgres.FaultProxy;
import io.stillpoint.postgres.FaultProxy.Fault;
import java.nio.ByteBuffer;
import java.sql.Connection;
import java.time.Duration;
import java.util.Optional;
import java.util.Random;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Injects a disconnect, crash or stall at each statement of a snapshot open, a delete and a
 * deferred drop. The table must end up intact or fully deleted, with no orphans.
 */
@Tag("DROP-4")
@Tag("kills")
@Tag("ci")
class StatementFaultsTest {
  private static final int ITEMS = 5;

  /** The deadline of a stalled delete. A normal delete finishes well within it. */
  private static final Duration STALL_TIMEOUT = Duration.ofMillis(400);

  private static final Duration CALL_TIMEOUT = Duration.ofSeconds(20);
  private static final Duration TIMEOUT = Duration.ofSeconds(10);

  private static final boolean EXHAUSTIVE = Integer.getInteger("stillpoint.rounds", 1) > 1;

  /** A soak run covers every statement. A normal run samples them from a random offset. */
  private static final int STEP = EXHAUSTIVE ? 1 : 12;

  /** A lower bound on the statements per operation, to verify that faults were injected at all. */
  private static final int MIN_STATEMENTS = 6;

  private final long seed = Long.getLong("stillpoint.seed", System.nanoTime());
  private final Random random = new Random(seed);

  /** The number of the latest statement at which a fault was injected. */
  private int lastFaulted;

  private final FaultProxy proxy = new FaultProxy();
  private final TableFixture fixture = new TableFixture(StepListener.NONE, layout(), proxy.port());
  private final DropFixture drops = new DropFixture(fixture);

  /** Returns the layout to test. A subclass overrides it. */
  TestLayout layout() {
    return TestLayout.SHARED;
  }

  /** Returns bytes that identify the sessions of a snapshot open to the proxy. */
  private byte[] openMarker(StoredTable table) {
    return layout() == TestLayout.SHARED ? Bytes.utf8(table.name()).array() : bytes(table.id());
  }

  /** Returns the number of sessions that one operation uses. */
  private int sessions() {
    return layout() == TestLayout.SHARED ? 1 : 2;
  }

  @BeforeEach
  void printSeed() {
    System.out.println("StatementFaultsTest: -Dstillpoint.seed=" + seed);
  }

  @AfterEach
  void close() {
    fixture.close();
    proxy.close();
  }

  static byte[] bytes(TableId table) {
    UUID id = table.value();
    return ByteBuffer.allocate(16)
        .putLong(id.getMostSignificantBits())
        .putLong(id.getLeastSignificantBits())
        .array();
  }

  private StoredTable table(String name) {
    StoredTable table = fixture.create(name);
    fixture.load(table, 0, ITEMS, 10);
    return table;
  }

  /** Returns the first statement at which to inject a fault. */
  private int first() {
    return random.nextInt(STEP) + 1;
  }

  /**
   * Returns the next statement to test, or 0 when done. Picks an earlier one if the first was
   * beyond the operation's end.
   */
  private int next(int statement, boolean injected) {
    if (injected) {
      lastFaulted = statement;
      return statement + STEP;
    }
    return lastFaulted > 0 || statement == 1 ? 0 : 1 + random.nextInt(statement - 1);
  }

  /**
   * Disarms the proxy, restarts the instance after a simulated crash, and returns whether the fault
   * was injected.
   */
  private boolean recover(Fault fault) {
    boolean injected = proxy.disarm();
    if (injected && fault.kills()) {
      fixture.restart();
    }
    return injected;
  }

  /**
   * Asserts that the table is intact or being deleted, and that its deletion leaves nothing behind.
   */
  private void assertIntactOrDeleted(StoredTable table, String context) throws Exception {
    Optional<StoredTable> now =
        fixture.storage().describe(table.id(), TableFixture.defaultDeadline());
    if (now.isPresent() && now.get().state() == TableState.LIVE) {
      assertEquals(table, now.get(), context);
      assertEquals(
          3,
          drops.count(
              "SELECT count(*) FROM pg_tables WHERE schemaname = 'stillpoint'"
                  + " AND tablename LIKE 't\\_%'"),
          "[DROP-4/relations] an ACTIVE table has all of its relations, " + context);
      try (TableSnapshot snapshot = fixture.open(table.name())) {
        assertEquals(
            ITEMS,
            TableFixture.drain(snapshot.items()).size(),
            "[DROP-4/items] an ACTIVE table has all of its items, " + context);
      }
      drops.delete(table);
    }
    drops.awaitDeleted(
        table.id(),
        TIMEOUT,
        "[DROP-4/continues] a deletion that has started completes, " + context);
    drops.assertNothingLeft();
  }

  private void assertCoverage(String scenario) {
    System.out.println(
        scenario + ": tested one in " + STEP + " of up to " + lastFaulted + " statements");
    assertTrue(
        lastFaulted >= (EXHAUSTIVE ? MIN_STATEMENTS : 1),
        () -> scenario + " was tested at " + lastFaulted + " statements only");
  }

  @ParameterizedTest
  @EnumSource(names = "HOLD", mode = EnumSource.Mode.EXCLUDE)
  void survivesFaultDuringDelete(Fault fault) throws Exception {
    Duration timeout = fault == Fault.STALL ? STALL_TIMEOUT : CALL_TIMEOUT;
    int n = first();
    while (n > 0) {
      String context = fault + " at statement " + n + " of a delete";
      StoredTable table = table("t" + n);
      proxy.arm(bytes(table.id()), sessions(), n, fault);
      try {
        Optional<StoredTable> unused =
            fixture.storage().delete(table.id(), Deadline.after(timeout));
      } catch (StorageException e) {
        // The delete may or may not have been applied. The assertions below accept both.
      }
      n = next(n, recover(fault));
      assertIntactOrDeleted(table, context);
    }
    assertCoverage(fault + " of a delete");
  }

  @ParameterizedTest
  @EnumSource(
      names = {"STALL", "HOLD"},
      mode = EnumSource.Mode.EXCLUDE)
  void survivesFaultDuringSnapshotOpen(Fault fault) throws Exception {
    int free = fixture.freePermits();
    int n = first();
    while (n > 0) {
      String context = fault + " at statement " + n + " of an open";
      StoredTable table = table("a table that is opened " + n);
      proxy.arm(openMarker(table), sessions(), n, fault);
      try (TableSnapshot snapshot = fixture.open(table.name())) {
        assertEquals(ITEMS, TableFixture.drain(snapshot.items()).size(), context);
      } catch (StorageException e) {
        // The fault interrupted the snapshot.
      }
      n = next(n, recover(fault));
      assertEquals(free, fixture.freePermits(), "[SNAP-2/permit] every permit is free, " + context);
      assertIntactOrDeleted(table, context);
    }
    assertCoverage(fault + " of an open");
  }

  @ParameterizedTest
  @EnumSource(
      names = {"STALL", "HOLD"},
      mode = EnumSource.Mode.EXCLUDE)
  void survivesFaultDuringDeferredDrop(Fault fault) throws Exception {
    int n = first();
    while (n > 0) {
      String context = fault + " at statement " + n + " of a deferred drop";
      StoredTable table = table("t" + n);
      try (Connection reader =
          drops.lockRelation(TableFixture.relation(table, 0), "ACCESS SHARE")) {
        assertEquals(TableState.DELETING, drops.delete(table).orElseThrow().state());
        drops.awaitPoller(
            state -> state.deferred().stream().anyMatch(d -> d.table().equals(table.id())),
            "the poller has found the drop blocked");
        proxy.arm(bytes(table.id()), sessions(), n, fault);
        reader.rollback();
      }
      fixture.wakePoller();
      Deadline deadline = TableFixture.defaultDeadline();
      while (!proxy.hasFired() && hasCatalogRow(table)) {
        assertFalse(
            deadline.hasPassed(),
            "neither the fault nor the drop occurred within 20 s, " + context);
        LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(20));
      }
      n = next(n, recover(fault));
      assertIntactOrDeleted(table, context);
    }
    assertCoverage(fault + " of a deferred drop");
  }

  /** Queries the catalog directly, bypassing the proxy. */
  private boolean hasCatalogRow(StoredTable table) throws Exception {
    return drops.countInCatalog(
            "SELECT count(*) FROM stillpoint.tables WHERE id = '" + table.id() + "'")
        > 0;
  }

  @Test
  void deletesCleanlyWithoutFault() throws Exception {
    assertIntactOrDeleted(table("Cities"), "without a fault");
  }
}
