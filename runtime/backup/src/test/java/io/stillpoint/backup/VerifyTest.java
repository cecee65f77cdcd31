package io.stillpoint.backup;

import static io.stillpoint.backup.BackupServer.assertContains;
import static io.stillpoint.engine.table.lifecycle.TestEngine.ACCOUNT;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.api.storage.Entry;
import io.stillpoint.api.storage.EntryKey;
import io.stillpoint.api.storage.KeyRange;
import io.stillpoint.api.storage.RangeRequest;
import io.stillpoint.api.storage.Spaces;
import io.stillpoint.backup.admin.TableVerifier;
import io.stillpoint.engine.admin.AdminException;
import io.stillpoint.engine.admin.Problem;
import io.stillpoint.engine.table.lifecycle.TestEngine;
import io.stillpoint.engine.testing.TestBackend;
import io.stillpoint.format.table.IndexDefinition;
import io.stillpoint.format.table.IndexStatus;
import io.stillpoint.format.table.TableDefinition;
import io.stillpoint.format.table.TableDocument;
import io.stillpoint.format.table.TimeToLive;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Verifies a table on SQLite. */
@Tag("OPS-12")
@Tag("ci")
class VerifyTest extends VerifyFixture {
  private TestBackend far;

  @BeforeEach
  void createTable() {
    far = TestBackend.inFile(folder.resolve("far.db"));
    createTable(far.storage(), "KEY");
  }

  @AfterEach
  void closeInstance() {
    far.close();
  }

  @Test
  void findsPlantedMismatchesAndDamagedArchive() throws IOException {
    assertThrows(AdminException.class, () -> verify(true, false));
    findsAndRepairsPlantedEntries();
    for (Path file : server.files()) {
      if (file.toString().contains("/base/")) {
        Files.writeString(file, "damaged");
      }
    }
    assertContains("is missing or damaged", verify(true, false).get(0));
  }

  @Test
  void reportsDamagedIndexEntryOnce() {
    damage(INDEX, 1, derived(INDEX, 1).key(), value -> value.slice(0, value.length() - 1));

    assertEquals(List.of(finding("Stale entry in index byG", 1)), verify(false, false));
  }

  @Test
  void raisesNoFalseAlarmUnderWrites() {
    raisesNoFalseAlarm(4);
  }

  @Test
  void repairKeepsConcurrentWrite() {
    Entry extra = derived(INDEX, 0);
    put(0, "b");
    plant(INDEX, 0, extra.key(), extra.value());
    AtomicBoolean written = new AtomicBoolean();
    beforeCommit =
        batch -> {
          if (batch.changes().stream().anyMatch(change -> change.space() == INDEX)
              && !written.getAndSet(true)) {
            put(0, "a");
          }
        };
    verify(false, true);
    assertTrue(written.get());
    assertEquals(List.of(), verify(false, false));
  }

  @Test
  void ignoresIndexesThatAreBackfilledOrDeleted() {
    TableDefinition table = data().copy().definition();
    IndexDefinition index = table.indexes().get(0);
    plant(INDEX, 0, derived(INDEX, 0).key(), null);
    plant(EXPIRY, 0, derived(EXPIRY, 0).key(), null);
    server.engine.deployment.stopBackgroundWork();
    for (IndexStatus status : List.of(IndexStatus.CREATING, IndexStatus.DELETING)) {
      TableDefinition changed =
          table
              .withIndexes(List.of(index.with(status, false)), table.nextSpace())
              .with(TimeToLive.SETTING, new TimeToLive("t", EXPIRY, true));
      // The definition changes in the middle of the verification.
      beforeRead =
          space -> {
            beforeRead = later -> {};
            alter(changed);
          };
      alter(table);
      assertEquals(List.of(), verify(false, false));
    }
  }

  private void alter(TableDefinition table) {
    far.storage()
        .alter(
            table.id(),
            data().copy().stored().revision(),
            TableDocument.encode(table),
            table.spaces(),
            TestEngine.deadline());
  }

  @Test
  void namesItemsWithWrongChecksumOrContent() throws Exception {
    plant(Spaces.ITEMS, 1, key(1), data().salvage(Spaces.ITEMS, key(2)).value());
    plant(INDEX, 0, new EntryKey(Bytes.utf8("zzz"), Bytes.utf8("z")), Bytes.utf8("garbage"));
    try (Connection sql = DriverManager.getConnection("jdbc:sqlite:" + folder.resolve("far.db"));
        Statement statement = sql.createStatement()) {
      List<String> relations = new ArrayList<>();
      try (ResultSet rows =
          statement.executeQuery(
              "SELECT m.name FROM sqlite_master m, pragma_table_info(m.name) c WHERE c.name = 'h'")) {
        while (rows.next()) {
          relations.add(rows.getString(1));
        }
      }
      for (String relation : relations) {
        statement.execute(
            "UPDATE "
                + relation
                + " SET v = CAST(substr(v, 1, length(v) - 4) || '1\"}}' AS BLOB) WHERE k = x'"
                + key(7).joined().hex()
                + "'");
      }
    }
    assertEquals(
        List.of(
            finding("Damaged item", 1),
            finding("Damaged item", 7),
            "Extra entry in index byG: no item (repaired)"),
        verify(false, true));
    assertWarns(2);
  }

  @Test
  void holdsSlotKeepsRateAndResumesAfterRestart() {
    plant(INDEX, 0, derived(INDEX, 0).key(), null);
    String id = admin().start(ACCOUNT, TABLE, Set.of(), 2);
    LongSupplier items =
        () -> server.service.jobs().find(id).orElseThrow().report().progress().done();
    AtomicLong previous = new AtomicLong();
    // The count starts again with the second pass, which is the one that can be resumed.
    server.engine.clock.advanceUntil(
        "the second pass has begun",
        () -> {
          long done = items.getAsLong();
          return done < previous.getAndSet(done);
        });
    // A pass that has read nothing yet rightly resumes at the start.
    server.engine.clock.advanceUntil("it has read an item", () -> items.getAsLong() > 0);
    assertEquals(List.of("verification of Far"), server.engine.backends.budget().holders("far"));
    assertTrue(
        server
            .service
            .now()
            .isAfter(
                server.service.jobs().find(id).orElseThrow().job().requested().plusSeconds(ITEMS)));
    server.close();
    server = new BackupServer(folder, backend);
    List<KeyRange> ranges = Collections.synchronizedList(new ArrayList<>());
    server.engine.addAndAwait(
        "far",
        far.around(
            "range",
            (arguments, real) -> {
              if (arguments[0] instanceof RangeRequest request && request.space() == Spaces.ITEMS) {
                ranges.add(request.range());
              }
              return real.get();
            }));
    TableVerifier.Summary last = finish(id).get(0);
    assertEquals(List.of(finding("Missing entry in index byG", 0)), last.findings());
    assertEquals(ITEMS, last.items());
    assertEquals(Problem.Code.MISMATCHES, server.expect(id, "COMPLETED").problemCode());
    assertFalse(ranges.contains(new KeyRange.OfSpace(null, null)), "the scan has started again");
  }

  @Test
  void verifiesOncePerScheduledPeriod() {
    server.service.maintenance().close();
    server
        .context
        .stores()
        .configure(Map.of("schedule.a.every", "9999d", "schedule.a.job", "verify"));
    for (int hours = 0; hours < 4; hours += 2) {
      assertEquals(
          List.of(),
          new BackupScheduler(server.context, server.service)
              .run(server.service.now().plus(Duration.ofHours(hours))));
      server.awaitIdle();
    }
    assertEquals(1, server.jobs.list().stream().filter(job -> job.kind().equals("verify")).count());
    assertEquals(ITEMS, admin().list().get(0).items());
  }
}
