package io.stillpoint.engine.table.backfill;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.api.storage.Entry;
import io.stillpoint.api.storage.EntryKey;
import io.stillpoint.api.storage.NewTable;
import io.stillpoint.api.storage.Spaces;
import io.stillpoint.api.storage.StoredTable;
import io.stillpoint.api.storage.TableId;
import io.stillpoint.api.storage.WriteId;
import io.stillpoint.engine.catalog.LocatedTable;
import io.stillpoint.engine.catalog.TableDirectory;
import io.stillpoint.engine.catalog.TableSizes;
import io.stillpoint.engine.deployment.TestDeployment;
import io.stillpoint.engine.job.AttemptAbortedException;
import io.stillpoint.engine.job.JobResult;
import io.stillpoint.engine.job.TestAttempt;
import io.stillpoint.engine.job.transfer.TableData;
import io.stillpoint.engine.job.transfer.Watermark;
import io.stillpoint.engine.table.lifecycle.TestEngine;
import io.stillpoint.engine.testing.TestBackend;
import io.stillpoint.engine.testing.TestDirectory;
import io.stillpoint.format.entry.ItemEntry;
import io.stillpoint.format.item.AttributeValue;
import io.stillpoint.format.table.IndexDefinition;
import io.stillpoint.format.table.IndexStatus;
import io.stillpoint.format.table.KeyAttribute;
import io.stillpoint.format.table.KeySchema;
import io.stillpoint.format.table.Projection;
import io.stillpoint.format.table.TableDefinition;
import io.stillpoint.format.table.TableDocument;
import io.stillpoint.format.table.TableStatus;
import io.stillpoint.format.table.Throughput;
import io.stillpoint.protocol.model.StoredItem;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests a backfill whose database is restored while its checkpoint survives in the metadata store.
 */
@Tag("DDB-5")
@Tag("COORD-7")
@Timeout(120)
class BackfillJobHandlerTest {
  private static final int ITEMS = 450;
  private static final int INDEX = Spaces.FIRST_INDEX;

  @TempDir Path folder;
  private final TableId table = TableId.random();
  private final TestDirectory backends = new TestDirectory(true);
  private final TestDeployment deployment = TestDeployment.on(backends, () -> "local");
  private final TableDirectory tables = deployment.get(TableDirectory.class);
  private TestBackend far;

  @BeforeEach
  void create() throws IOException {
    start();
    KeySchema id = new KeySchema(new KeyAttribute("id", AttributeValue.Type.S), null);
    IndexDefinition index =
        new IndexDefinition(
            "again",
            IndexDefinition.Kind.GLOBAL,
            INDEX,
            id,
            new Projection(Projection.Type.ALL, List.of()),
            IndexStatus.CREATING,
            true,
            Throughput.NONE);
    TableDefinition definition =
        new TableDefinition(
            table,
            TestEngine.ACCOUNT,
            "Things",
            TableStatus.ACTIVE,
            Instant.EPOCH,
            id,
            TableDefinition.PAY_PER_REQUEST,
            Throughput.NONE,
            "STANDARD",
            false,
            List.of(index),
            INDEX + 1,
            null);
    StoredTable stored =
        far.storage()
            .create(
                new NewTable(
                    table,
                    definition.account(),
                    definition.name(),
                    definition.spaces(),
                    TableDocument.encode(definition)),
                TestEngine.deadline());
    List<Entry> items = new ArrayList<>();
    for (int i = 0; i < ITEMS; i++) {
      StoredItem image = StoredItem.of(Map.of("id", AttributeValue.s("id-" + i)));
      EntryKey key = ItemEntry.key(id, image.attributes());
      items.add(new Entry(key, WriteId.fresh(), image.entryValue(key)));
    }
    far.storage().load(stored.at(), Spaces.ITEMS, items, TestEngine.deadline());
    stop();
    Files.copy(file(), folder.resolve("earlier"));
    start();
  }

  @AfterEach
  void close() {
    stop();
    backends.close();
  }

  private Path file() {
    return folder.resolve("far.db");
  }

  private void start() {
    far = TestBackend.inFile(file());
    backends.services().addStorage(far.storage(), TestEngine.properties("far"));
  }

  private void stop() {
    backends.services().removeStorage(far.storage());

    far.close();
  }

  /** Restores the database to before the backfill. */
  private void restoreBackup() {
    stop();
    try {
      for (String suffix : List.of("-wal", "-shm")) {
        Files.deleteIfExists(folder.resolve("far.db" + suffix));
      }
      Files.copy(folder.resolve("earlier"), file(), StandardCopyOption.REPLACE_EXISTING);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    start();
  }

  private BackfillJobHandler handler() {
    BackfillJobHandler.Payload payload =
        new BackfillJobHandler.Payload(
            "far",
            table,
            INDEX,
            new BackfillJobHandler.Names(TestEngine.ACCOUNT, "Things", "again"));
    return new BackfillJobHandler(
        backends,
        backends.budget(),
        deployment.metadata,
        tables,
        deployment.create(TableSizes.class, (Executor) task -> {}, Duration.ZERO),
        payload,
        backends.clock().after(Duration.ZERO));
  }

  /** Runs a new backfill up to its first checkpoint, and returns that. */
  private Bytes firstCheckpoint() {
    TestAttempt attempt = new TestAttempt(Bytes.EMPTY, TestAttempt::abort);
    assertThrows(AttemptAbortedException.class, () -> handler().run(attempt));
    return attempt.lastCheckpoint();
  }

  private void finish(Bytes progress) {
    finish(new TestAttempt(progress, _ -> {}));
  }

  private void finish(TestAttempt attempt) {
    JobResult result = handler().run(attempt);
    assertEquals("filled", assertInstanceOf(JobResult.Done.class, result).result().utf8());
    StoredTable stored = far.storage().describe(table, TestEngine.deadline()).orElseThrow();
    assertEquals(
        IndexStatus.ACTIVE,
        TableDocument.decode(stored.document()).index("again").orElseThrow().status());
    assertEquals(
        ITEMS,
        far.storage().measure(stored.at(), INDEX, TestEngine.deadline()).entries(),
        "an ACTIVE index has every item");
  }

  @Test
  void restartsAfterDatabaseRestore() {
    Bytes progress = firstCheckpoint();
    restoreBackup();
    finish(progress);
  }

  @Test
  void doesNotActivateIndexAfterRestore() {
    AtomicBoolean restored = new AtomicBoolean();
    finish(
        new TestAttempt(
            Bytes.EMPTY,
            attempt -> {
              if (attempt.work().done() == ITEMS && !restored.getAndSet(true)) {
                restoreBackup();
              }
            }));
    assertTrue(restored.get(), "the database was restored after the scan");
  }

  @Test
  void resumesFromCheckpointAfterRestart() {
    Bytes progress = firstCheckpoint();
    stop();
    start();
    long resumedAt = BackfillJobHandler.Checkpoint.CODEC.decode(progress).items();
    assertTrue(resumedAt >= 25 && resumedAt < ITEMS, "the first step has read some pages");
    TestAttempt next =
        new TestAttempt(
            progress,
            attempt ->
                assertTrue(
                    attempt.work().done() > resumedAt, "the first pages are not read again"));
    finish(next);
    assertEquals(ITEMS, next.work().done());
  }

  @Test
  void restartsAlthoughAnotherWriterHasGoneOnAfterRestore() {
    Bytes progress = firstCheckpoint();
    restoreBackup();
    StoredTable stored = far.storage().describe(table, TestEngine.deadline()).orElseThrow();
    Watermark other = IndexSink.readWatermarks(far.storage(), stored.at(), INDEX).get(1);
    new TableData(backends, backends.budget(), LocatedTable.of("far", stored))
        .commit(List.of(other.raiseTo(1_000)));
    finish(progress);
  }
}
