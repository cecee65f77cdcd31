package io.stillpoint.mongodb;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.mongodb.client.model.Filters;
import com.mongodb.client.model.Updates;
import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.api.error.TableInUseException;
import io.stillpoint.api.error.TransientException;
import io.stillpoint.api.storage.Change;
import io.stillpoint.api.storage.CommitOutcome;
import io.stillpoint.api.storage.Orphan;
import io.stillpoint.api.storage.SpaceSize;
import io.stillpoint.api.storage.Spaces;
import io.stillpoint.api.storage.StorageEngine;
import io.stillpoint.api.storage.TableState;
import io.stillpoint.fixtures.mongodb.MongoProcess;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.bson.BsonDateTime;
import org.bson.conversions.Bson;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests interrupted deletes, removed spaces, orphans and tables too large for one reply. */
@Tag("ci")
class CatalogTest extends TableFixture {
  @ParameterizedTest
  @ValueSource(strings = {"drop", "delete"})
  @Tag("DROP-3")
  void otherServerFinishesInterruptedDelete(String interruptedCommand) {
    beforeNext(
        interruptedCommand,
        () -> {
          storage.abort();
          throw new TransientException("crashed");
        });
    assertEquals(TableState.DELETING, storage.delete(table.at(), deadline()).orElseThrow().state());
    StorageEngine other = otherServer();
    MongoProcess.await("the table is gone", () -> other.tables(deadline()).isEmpty());
    assertEquals(List.of(), tableCollections());
  }

  @Test
  void reusesIdOnlyAtHigherRevision() {
    commit(storage, insert("a"));
    storage.delete(table.at(), deadline());
    MongoProcess.await("the table is gone", () -> storage.tables(deadline()).isEmpty());
    assertThrows(
        TableInUseException.class, () -> storage.create(newTable(table.id(), 1), deadline()));
    table = storage.create(newTable(table.id(), 3), deadline());
    assertNull(read("a"));
  }

  @Test
  void deletesOnlyEntriesOfRemovedSpace() {
    commit(storage, insert("a"));
    long before = collection().countDocuments();
    load(Spaces.FIRST_INDEX, 1_200, 20);
    table = storage.alter(table.id(), 1, Bytes.EMPTY, Spaces.FIXED, deadline());
    MongoProcess.await("the entries are gone", () -> collection().countDocuments() == before);
    assertNotNull(read("a"));
  }

  @Test
  @Tag("DROP-11")
  void reclaimsOnlyOrphanedTableCollections() {
    String live = tableCollections().get(0);
    String orphan = "t_" + "0".repeat(32) + "_" + "0".repeat(16);
    direct().createCollection(orphan);
    assertEquals(
        List.of(orphan),
        storage.diagnostics().orphans(deadline()).stream().map(Orphan::name).toList());
    assertEquals(
        List.of(orphan),
        storage.diagnostics().reclaim(List.of(live, orphan, "catalog"), deadline()));
    assertEquals(List.of(live), tableCollections());
  }

  @Test
  void failsClosedIfCollectionIsMissing() {
    commit(storage, insert("a"));
    collection().drop();
    assertInstanceOf(CommitOutcome.Transient.class, commit(storage, insert("a")));
    assertContains(
        "does not match the catalog",
        assertThrows(TransientException.class, () -> read("a")).getMessage());
    assertThrows(TransientException.class, this::snapshot);
    storage.delete(table.at(), deadline());
    MongoProcess.await("the table is gone", () -> storage.tables(deadline()).isEmpty());
  }

  @Test
  void evaluatesEntriesBeyondOneReply() {
    load(Spaces.ITEMS, 45, 400_000);
    CommitOutcome outcome =
        commit(
            storage, IntStream.range(0, 45).mapToObj(i -> insert("" + i)).toArray(Change[]::new));
    assertEquals(45, assertInstanceOf(CommitOutcome.Mismatch.class, outcome).failed().size());
  }

  @Test
  void estimatesSizeOfLargeSpace() {
    load(Spaces.ITEMS, 15_000, 20);
    SpaceSize size = storage.measure(table.at(), Spaces.ITEMS, deadline());
    assertEquals(15_000, (double) size.entries(), 1_000);
    assertEquals(1_500_000, (double) size.bytes(), 100_000);
  }

  /**
   * Writers that moved on to the stripes without a pause would keep the pause from reaching those.
   */
  @Test
  void writerWaitsAtTheStripeThatHasPausedIt() throws InterruptedException {
    Bson fence = Filters.regex("_id", "^!fence");
    collection().updateMany(fence, Updates.set("pausedUntil", new BsonDateTime(Long.MAX_VALUE)));
    Set<String> stripes = ConcurrentHashMap.newKeySet();
    CountDownLatch attempts = new CountDownLatch(4);
    onCommand =
        command -> {
          Matcher stripe = Pattern.compile("!fence\\d+").matcher(command.toJson());
          if (command.containsKey("update") && stripe.find()) {
            stripes.add(stripe.group());
            attempts.countDown();
          }
        };

    CompletableFuture<CommitOutcome> commit = begin(storage, deadline(), insert("a"));
    assertTrue(attempts.await(20, TimeUnit.SECONDS));
    assertEquals(1, stripes.size(), stripes::toString);

    collection().updateMany(fence, Updates.unset("pausedUntil"));
    assertInstanceOf(CommitOutcome.Applied.class, commit.join());
  }
}
