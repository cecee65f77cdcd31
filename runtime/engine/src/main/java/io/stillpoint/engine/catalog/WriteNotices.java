package io.stillpoint.engine.catalog;

import io.stillpoint.api.error.OutcomeUnknownException;
import io.stillpoint.api.error.StorageException;
import io.stillpoint.api.error.TransientException;
import io.stillpoint.api.storage.Deadline;
import io.stillpoint.api.storage.StorageEngine;
import io.stillpoint.api.storage.TableId;
import io.stillpoint.api.storage.TableRevision;
import io.stillpoint.engine.time.EngineClock;
import io.stillpoint.format.table.ChangeLogSettings;
import io.stillpoint.format.table.SystemTables;
import io.stillpoint.format.table.TableDefinition;
import io.stillpoint.format.table.TimeToLive;
import io.stillpoint.support.concurrent.Stages;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Records in each instance's database which tables are being written to, so that background work
 * can leave all others alone (OPS-18). See docs/internals/idle-tables.md.
 *
 * <p>A table has a notice before a write to it starts, and for at least {@link #MAX_READ_GAP} after
 * the commit of every acknowledged write. Only tables with a change log or TTL get notices.
 * Thread-safe.
 */
public final class WriteNotices {
  /** Whoever reads the notices at least this often misses none. */
  public static final Duration MAX_READ_GAP = Duration.ofSeconds(15);

  /** A write starts only under a notice that outlasts its deadline. */
  private static final Duration NEEDED_TO_START = Duration.ofSeconds(6);

  /** Leaves the background enough time to renew a notice before a writer would have to. */
  private static final Duration RENEWED_BELOW = Duration.ofSeconds(15);

  private static final Duration LATE_POST_TIMEOUT = Duration.ofSeconds(1);

  private final EngineClock clock;
  private final Map<String, NoticeBoard> boards = new ConcurrentHashMap<>();
  private final List<Consumer<TableId>> listeners = new CopyOnWriteArrayList<>();

  WriteNotices(EngineClock clock) {
    this.clock = clock;
  }

  /** Passes on each table that this server starts writing to. The listener must not block. */
  public void addListener(Consumer<TableId> listener) {
    listeners.add(listener);
  }

  public void removeListener(Consumer<TableId> listener) {
    listeners.remove(listener);
  }

  /**
   * Renews this server's notices on an instance, and returns the tables that have one of any
   * server. Blocks. Calls for one instance must not overlap.
   *
   * @param stamps the instance's {@link SystemTables#STAMPS}
   * @throws StorageException if the notices cannot be read
   */
  public Set<TableId> exchange(
      String instance, TableRevision stamps, StorageEngine storage, Deadline deadline) {
    return board(instance).exchange(stamps, storage, deadline);
  }

  private NoticeBoard board(String instance) {
    NoticeBoard known = boards.get(instance);
    return known != null
        ? known
        : boards.computeIfAbsent(instance, name -> new NoticeBoard(name, clock));
  }

  /**
   * Runs a write to tables of one instance under their notices. Does not block.
   *
   * @param workers posts the notices that are missing
   * @return the write's result. Fails with {@link TransientException} if the write could not start,
   *     and with {@link OutcomeUnknownException} if it outlasted a notice that cannot be renewed
   */
  <T> CompletionStage<T> around(
      Collection<TableHandle> tables,
      StorageEngine storage,
      Executor workers,
      Deadline deadline,
      Supplier<CompletionStage<T>> write) {
    List<TableId> noticed = new ArrayList<>();
    for (TableHandle table : tables) {
      if (needsNotice(table.definition())) {
        noticed.add(table.id());
      }
    }
    if (noticed.isEmpty()) {
      return write.get();
    }
    NoticeBoard board = board(tables.iterator().next().instance());
    return new NoticedWrite(board, noticed, storage, workers).run(write, deadline);
  }

  /** Returns whether writes to a table cause background work. */
  public static boolean needsNotice(TableDefinition table) {
    return ChangeLogSettings.of(table).isRecording()
        || table.setting(TimeToLive.SETTING).isPresent();
  }

  private final class NoticedWrite {
    private final NoticeBoard board;
    private final List<TableId> tables;
    private final StorageEngine storage;
    private final Executor workers;

    NoticedWrite(NoticeBoard board, List<TableId> tables, StorageEngine storage, Executor workers) {
      this.board = board;
      this.tables = tables;
      this.storage = storage;
      this.workers = workers;
    }

    <T> CompletionStage<T> run(Supplier<CompletionStage<T>> write, Deadline deadline) {
      CompletionStage<T> written =
          isCovered(NEEDED_TO_START)
              ? write.get()
              : cover(deadline).thenCompose(covered -> write.get());
      // A failed write may have been applied too.
      return written.whenComplete((result, failure) -> requestRenewal()).thenCompose(this::confirm);
    }

    private void requestRenewal() {
      if (!isCovered(RENEWED_BELOW)) {
        tables.forEach(board::want);
      }
    }

    /** A server that was paused may have committed after its notice had gone. */
    private <T> CompletionStage<T> confirm(T result) {
      if (isCovered(Duration.ZERO)) {
        return Stages.completed(result);
      }
      return Stages.recover(
          cover(Deadline.after(LATE_POST_TIMEOUT)).thenApply(covered -> result),
          failure -> {
            throw new OutcomeUnknownException(
                "The write has outlasted its notice. " + failure.getMessage());
          });
    }

    private boolean isCovered(Duration time) {
      for (TableId table : tables) {
        if (!board.covers(table, time)) {
          return false;
        }
      }
      return true;
    }

    private CompletionStage<Void> cover(Deadline deadline) {
      Runnable post =
          () -> {
            board.cover(tables, NEEDED_TO_START, storage, deadline);
            for (Consumer<TableId> listener : listeners) {
              tables.forEach(listener);
            }
          };
      return Stages.call(() -> CompletableFuture.runAsync(post, workers));
    }
  }
}
