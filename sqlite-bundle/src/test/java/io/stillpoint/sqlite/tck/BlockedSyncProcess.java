package io.stillpoint.sqlite.tck;

import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.api.storage.Batch;
import io.stillpoint.api.storage.Change;
import io.stillpoint.api.storage.CommitOutcome;
import io.stillpoint.api.storage.Deadline;
import io.stillpoint.api.storage.EntryKey;
import io.stillpoint.api.storage.Expectation;
import io.stillpoint.api.storage.NewTable;
import io.stillpoint.api.storage.ReadKey;
import io.stillpoint.api.storage.Spaces;
import io.stillpoint.api.storage.StorageEngine;
import io.stillpoint.api.storage.StoredTable;
import io.stillpoint.api.storage.TableId;
import io.stillpoint.api.storage.WriteId;
import io.stillpoint.support.concurrent.Stages;
import io.stillpoint.tck.harness.BackendUnderTest;
import io.stillpoint.tck.harness.Commits;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * Commits while syncs are blocked, and prints whether the commit was acknowledged too early. The
 * arguments are the file whose presence blocks syncs, and the file that a blocked sync creates.
 */
final class BlockedSyncProcess {
  static final String SYNCED_FIRST = "not acknowledged while its sync was held; then Applied";

  private static final Duration TIMEOUT = Duration.ofSeconds(20);

  /**
   * How long to watch for an early acknowledgment. The blocked sync may belong to a checkpoint, so
   * on a busy machine the commit may only just have started.
   */
  private static final Duration EARLY_ACK_WINDOW = Duration.ofSeconds(3);

  private BlockedSyncProcess() {}

  public static void main(String[] arguments) throws Exception {
    Path hold = Path.of(arguments[0]);
    Path held = Path.of(arguments[1]);
    try (BackendUnderTest backend = SqliteUnderTest.file();
        BackendUnderTest.Instance instance = backend.open()) {
      StorageEngine storage = instance.storage();
      StoredTable table =
          storage.create(
              new NewTable(TableId.random(), "000000000000", "t", Spaces.FIXED, Bytes.utf8("d")),
              Deadline.after(TIMEOUT));
      CommitOutcome before = commit(storage, table, "before");
      awaitCommitted(storage, table, "before");
      Files.createFile(hold);
      FutureTask<CommitOutcome> committing =
          new FutureTask<>(() -> commit(storage, table, "while syncs are held"));
      Thread thread = new Thread(committing, "commits");
      thread.setDaemon(true);
      thread.start();
      Deadline limit = Deadline.after(TIMEOUT);
      while (!Files.exists(held)
          && !isDone(committing, Duration.ofMillis(1))
          && !limit.hasPassed()) {
        Thread.onSpinWait();
      }
      boolean early = isDone(committing, EARLY_ACK_WINDOW);
      Files.delete(hold);
      CommitOutcome after = committing.get(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
      System.out.println(
          early
              ? "acknowledged before its sync: " + after
              : after instanceof CommitOutcome.Applied ? SYNCED_FIRST : before + ", then " + after);
    }
  }

  /**
   * Waits until a commit is visible. One acknowledged too early could still be running, and its
   * sync would be blocked instead of the next commit's.
   */
  private static void awaitCommitted(StorageEngine storage, StoredTable table, String partition) {
    Deadline limit = Deadline.after(TIMEOUT);
    List<ReadKey> keys = List.of(new ReadKey(table.id(), Spaces.ITEMS, key(partition)));
    while (Stages.await(storage.read(List.of(table.at()), keys, true, limit)).get(0) == null) {
      if (limit.hasPassed()) {
        throw new IllegalStateException("an acknowledged commit never became visible");
      }
    }
  }

  private static EntryKey key(String partition) {
    return new EntryKey(Bytes.utf8(partition), Bytes.EMPTY);
  }

  private static CommitOutcome commit(StorageEngine storage, StoredTable table, String partition) {
    return Commits.commit(
        storage,
        new Batch(
            WriteId.fresh(),
            List.of(table.at()),
            List.of(
                Change.put(
                    table.id(), Spaces.ITEMS, key(partition), Expectation.any(), Bytes.utf8("x")))),
        Deadline.after(TIMEOUT));
  }

  private static boolean isDone(FutureTask<?> task, Duration timeout) throws Exception {
    try {
      task.get(timeout.toMillis(), TimeUnit.MILLISECONDS);
      return true;
    } catch (TimeoutException e) {
      return false;
    }
  }
}
