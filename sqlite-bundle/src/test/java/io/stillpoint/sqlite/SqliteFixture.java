package io.stillpoint.sqlite;

import io.stillpoint.api.backend.BackendProperties;
import io.stillpoint.api.backend.InstanceStatus;
import io.stillpoint.api.backend.Objection;
import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.api.storage.Batch;
import io.stillpoint.api.storage.CommitOutcome;
import io.stillpoint.api.storage.Deadline;
import io.stillpoint.api.storage.Entry;
import io.stillpoint.api.storage.EntryHeader;
import io.stillpoint.api.storage.EntryKey;
import io.stillpoint.api.storage.NewTable;
import io.stillpoint.api.storage.ReadKey;
import io.stillpoint.api.storage.StorageEngine;
import io.stillpoint.api.storage.StoredTable;
import io.stillpoint.api.storage.TableId;
import io.stillpoint.sqlite.snapshot.StepListener;
import io.stillpoint.support.concurrent.Stages;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;

/** A running SQLite instance for tests, which records its status reports. */
public final class SqliteFixture implements AutoCloseable {
  /** One status report. */
  public record Status(InstanceStatus status, String reason) {}

  private final BlockingQueue<Status> statuses = new LinkedBlockingQueue<>();
  public final SqliteInstance instance;

  private SqliteFixture(Settings settings, StepListener steps) {
    instance = SqliteInstance.start(settings, (s, r) -> statuses.add(new Status(s, r)), steps);
  }

  /** Starts an instance without waiting for its status. */
  public static SqliteFixture start(Settings settings) {
    return new SqliteFixture(settings, StepListener.NONE);
  }

  /** Starts an instance and waits until it serves. */
  public static SqliteFixture serving(Settings settings) {
    return serving(settings, StepListener.NONE);
  }

  /** Starts an instance with a step listener and waits until it serves. */
  public static SqliteFixture serving(Settings settings, StepListener steps) {
    SqliteFixture started = new SqliteFixture(settings, steps);
    started.await(InstanceStatus.SERVING);
    return started;
  }

  /** Starts an instance that refuses its file, and does what {@code recover} would. */
  public static void overrule(Settings settings) throws IOException {
    try (SqliteFixture refusing = start(settings)) {
      refusing.await(InstanceStatus.FAILED);
      ((Objection) refusing.instance.serviceProperties().get(BackendProperties.OBJECTION))
          .overrule();
      refusing.await(InstanceStatus.SERVING);
    }
  }

  /** Waits for a status; returns its reason. */
  public String await(InstanceStatus wanted) {
    Deadline deadline = inSeconds(20);
    String seen = "";
    while (!deadline.hasPassed()) {
      try {
        Status status = statuses.poll(deadline.remainingNanos(), TimeUnit.NANOSECONDS);
        if (status != null && status.status() == wanted) {
          return status.reason();
        }
        seen += status == null ? "" : status;
      } catch (InterruptedException e) {
        throw new AssertionError("interrupted while waiting for " + wanted, e);
      }
    }
    throw new AssertionError("waited 20 s for " + wanted + ", saw: " + seen);
  }

  public StorageEngine storage() {
    return instance.storage();
  }

  /** Commits and waits for the outcome. */
  public static CommitOutcome commit(StorageEngine storage, Batch batch, Deadline deadline) {
    return storage
        .commit(batch, deadline)
        .toCompletableFuture()
        .orTimeout(30, TimeUnit.SECONDS)
        .join();
  }

  /** Creates a table without indexes. */
  public StoredTable table(String name) {
    return storage()
        .create(
            new NewTable(TableId.random(), "000000000000", name, Set.of(), Bytes.utf8("{}")),
            inSeconds(10));
  }

  /** Reads an item, or returns null. */
  public Entry read(StoredTable table, EntryKey key) {
    return Stages.await(
            storage()
                .read(
                    List.of(table.at()),
                    List.of(new ReadKey(table.id(), 0, key)),
                    true,
                    inSeconds(10)))
        .get(0);
  }

  public static Deadline inSeconds(int seconds) {
    return Deadline.after(Duration.ofSeconds(seconds));
  }

  public static EntryKey key(String partition) {
    return new EntryKey(Bytes.utf8(partition), Bytes.EMPTY);
  }

  /** Returns a value with a valid item header followed by {@code length} bytes. */
  public static Bytes value(EntryKey key, int length) {
    ByteBuffer buffer = ByteBuffer.allocate(EntryHeader.LENGTH + length);
    buffer.put((byte) EntryHeader.FORMAT).putInt(length);
    buffer.putInt(EntryHeader.segmentHash(key.partition()));
    for (int i = 0; i < length; i++) {
      buffer.put((byte) (i * 31 + length));
    }
    return Bytes.wrap(buffer.array());
  }

  @Override
  public void close() {
    instance.close();
  }
}
