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
import io.stillpoint.postgres.Wire;
import io.stillpoint.postgres.Wire.Fault;
import java.nio.ByteBuffer;
import java.sql.Connection;
import java.time.Duration;
import java.util.Optional;
import java.util.Random;
import java.util.UUID;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Every statement of an open, of a delete and of a deferred drop is the last that its session
 * sends, or the last whose answer it has; the session alone is cut, or the server is killed, or the
 * call is cancelled while the statement is on its way. Nothing is orphaned, and what is left goes
 * on.
 */
@Tag("DROP-4")
@Tag("kills")
class BoundariesTest {
  private static final int ITEMS = 5;

  /** A delete that is not cut ends long before; one that stalls is cancelled then. */
  private static final Duration CANCELLED = Duration.ofMillis(400);

  private static final Duration PATIENT = Duration.ofSeconds(20);
  private static final Duration SOON = Duration.ofSeconds(10);

  private static final boolean ALL = Integer.getInteger("stillpoint.rounds", 1) > 1;

  /** A soak meets every statement, a usual run one in so many, and other ones each time. */
  private static final int STEP = ALL ? 1 : 12;

  /** Fewer than there are: the enumeration has met them all when one was not reached. */
  private static final int LEAST_STATEMENTS = 6;

  private final long seed = Long.getLong("stillpoint.seed", System.nanoTime());
  private final Random random = new Random(seed);

  /** The last statement at which a fault happened. */
  private int met;

  private final Wire wire = new Wire();
  private final Cities cities = new Cities(StepListener.NONE, layout(), wire.port());
  private final Deletes deletes = new Deletes(cities);

  /** Where the instance keeps its catalog. */
  TestLayout layout() {
    return TestLayout.SHARED;
  }

  /** What the sessions send that an open uses. */
  private byte[] opening(StoredTable table) {
    return layout() == TestLayout.SHARED ? Bytes.utf8(table.name()).array() : bytes(table.id());
  }

  /** How many sessions a call uses that are met one after the other. */
  private int sessions() {
    return layout() == TestLayout.SHARED ? 1 : 2;
  }

  @BeforeEach
  void printSeed() {
    System.out.println("BoundariesTest: -Dstillpoint.seed=" + seed);
  }

  @AfterEach
  void close() {
    cities.close();
    wire.close();
  }

  static byte[] bytes(TableId table) {
    UUID id = table.value();
    return ByteBuffer.allocate(16)
        .putLong(id.getMostSignificantBits())
        .putLong(id.getLeastSignificantBits())
        .array();
  }

  private StoredTable table(String name) {
    StoredTable table = cities.create(name);
    cities.load(table, 0, ITEMS, 10);
    return table;
  }

  /** Where an enumeration begins. */
  private int first() {
    return random.nextInt(STEP) + 1;
  }

  /** The statement after one, or 0 at the end; if the first was past it, one that is before. */
  private int next(int statement, boolean happened) {
    if (happened) {
      met = statement;
      return statement + STEP;
    }
    return met > 0 || statement == 1 ? 0 : 1 + random.nextInt(statement - 1);
  }

  /** Ends a fault; says whether it happened. */
  private boolean settle(Fault fault) {
    boolean happened = wire.disarm();
    if (happened && fault.kills()) {
      cities.restart();
    }
    return happened;
  }

  /** The table is as it was, or it is gone, or goes. */
  private void requireWholeOrGone(StoredTable table, String at) throws Exception {
    Optional<StoredTable> now = cities.storage().describe(table.id(), Cities.soon());
    if (now.isPresent() && now.get().state() == TableState.LIVE) {
      assertEquals(table, now.get(), at);
      assertEquals(
          3,
          deletes.count(
              "SELECT count(*) FROM pg_tables WHERE schemaname = 'stillpoint'"
                  + " AND tablename LIKE 't\\_%'"),
          "[DROP-4/relations] an ACTIVE table has all of its relations, " + at);
      try (TableSnapshot snapshot = cities.open(table.name())) {
        assertEquals(
            ITEMS,
            Cities.drain(snapshot.items()).size(),
            "[DROP-4/items] an ACTIVE table has all of its items, " + at);
      }
      deletes.delete(table);
    }
    deletes.awaitGone(table.id(), SOON, "[DROP-4/goes-on] what began to be deleted goes, " + at);
    deletes.requireNothingLeft();
  }

  private void requireAllMet(String what) {
    System.out.println(what + ": every " + STEP + ". of up to " + met + " statements");
    assertTrue(
        met >= (ALL ? LEAST_STATEMENTS : 1),
        () -> what + " was judged at " + met + " statements only");
  }

  @ParameterizedTest
  @EnumSource(names = "HOLD", mode = EnumSource.Mode.EXCLUDE)
  void aDelete(Fault fault) throws Exception {
    Duration time = fault == Fault.STALL ? CANCELLED : PATIENT;
    int n = first();
    while (n > 0) {
      String at = fault + " at statement " + n + " of a delete";
      StoredTable table = table("t" + n);
      wire.arm(bytes(table.id()), sessions(), n, fault);
      try {
        Optional<StoredTable> unused = cities.storage().delete(table.id(), Deadline.after(time));
      } catch (StorageException e) {
        // Not applied, or unknown; what is there says which.
      }
      n = next(n, settle(fault));
      requireWholeOrGone(table, at);
    }
    requireAllMet(fault + " of a delete");
  }

  @ParameterizedTest
  @EnumSource(
      names = {"STALL", "HOLD"},
      mode = EnumSource.Mode.EXCLUDE)
  void anOpen(Fault fault) throws Exception {
    int free = cities.freePermits();
    int n = first();
    while (n > 0) {
      String at = fault + " at statement " + n + " of an open";
      StoredTable table = table("a table that is opened " + n);
      wire.arm(opening(table), sessions(), n, fault);
      try (TableSnapshot snapshot = cities.open(table.name())) {
        assertEquals(ITEMS, Cities.drain(snapshot.items()).size(), at);
      } catch (StorageException e) {
        // Cut off.
      }
      n = next(n, settle(fault));
      assertEquals(free, cities.freePermits(), "[SNAP-2/permit] every permit is free, " + at);
      requireWholeOrGone(table, at);
    }
    requireAllMet(fault + " of an open");
  }

  @ParameterizedTest
  @EnumSource(
      names = {"STALL", "HOLD"},
      mode = EnumSource.Mode.EXCLUDE)
  void aDeferredDrop(Fault fault) throws Exception {
    int n = first();
    while (n > 0) {
      String at = fault + " at statement " + n + " of a deferred drop";
      StoredTable table = table("t" + n);
      try (Connection reader = deletes.holding(Cities.relation(table, 0), "ACCESS SHARE")) {
        assertEquals(TableState.DELETING, deletes.delete(table).orElseThrow().state());
        deletes.awaitPoller(
            state -> state.deferred().stream().anyMatch(d -> d.table().equals(table.id())),
            "the poller has seen that it is held");
        wire.arm(bytes(table.id()), sessions(), n, fault);
        reader.rollback();
      }
      cities.wake();
      Deadline deadline = Cities.soon();
      while (!wire.hasFired() && isThere(table)) {
        assertFalse(deadline.hasPassed(), "neither cut nor dropped within 20 s, " + at);
        Thread.onSpinWait();
      }
      n = next(n, settle(fault));
      requireWholeOrGone(table, at);
    }
    requireAllMet(fault + " of a deferred drop");
  }

  /** By the superuser's own way, which no fault cuts. */
  private boolean isThere(StoredTable table) throws Exception {
    return deletes.countInCatalog(
            "SELECT count(*) FROM stillpoint.tables WHERE id = '" + table.id() + "'")
        > 0;
  }

  @Test
  void theWayAddsNothing() throws Exception {
    requireWholeOrGone(table("Cities"), "without a fault");
  }
}
