package io.stillpoint.engine.catalog;

import io.stillpoint.api.error.OutcomeUnknownException;
import io.stillpoint.api.error.StaleRevisionException;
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
import io.stillpoint.protocol.error.ServiceException;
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
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;

/**
 * Records in each instance's database which tables are being written to, so that background work
 * can leave all others alone (OPS-18). See docs/internals/idle-tables.md.
 *
 * <p>A table has an open notice while a write to it runs, and an open or closed one for at least
 * {@link #MAX_READ_GAP} after the commit of every acknowledged write. Only tables with a change log
 * or TTL get notices. Thread-safe.
 */
@Component(service = WriteNotices.class)
public final class WriteNotices {
  /** Whoever reads the notices at least this often misses none. */
  public static final Duration MAX_READ_GAP = Duration.ofSeconds(15);

  /** A write starts only under a notice that outlasts its deadline. */
  static final Duration NEEDED_TO_START = Duration.ofSeconds(6);

  /** Leaves the background enough time to renew a notice before a writer would have to. */
  private static final Duration RENEWED_BELOW = Duration.ofSeconds(15);

  private static final Duration LATE_POST_TIMEOUT = Duration.ofSeconds(1);

  private final EngineClock clock;
  private final Map<String, NoticeBoard> boards = new ConcurrentHashMap<>();
  private final List<Listener> listeners = new CopyOnWriteArrayList<>();

  /** Hears of this server's writes before they are acknowledged. Methods must not block. */
  public interface Listener {
    /** The first write after a pause has ended. Unless more follow, its notice can be closed. */
    void onLoneWrite(String instance, TableId table);

    /** A write has ended, and more can follow without a call for as long as the notice is open. */
    void onWrites(TableId table);
  }

  /**
   * What the notices of an instance say.
   *
   * @param open the tables to which a server may be writing
   * @param newlyClosed the tables to which another server has finished writing since the last read
   */
  public record Activity(Set<TableId> open, Set<TableId> newlyClosed) {
    public static final Activity NONE = new Activity(Set.of(), Set.of());
  }

  @Activate
  public WriteNotices(@Reference EngineClock clock) {
    this.clock = clock;
  }

  public void addListener(Listener listener) {
    listeners.add(listener);
  }

  public void removeListener(Listener listener) {
    listeners.remove(listener);
  }

  /**
   * Reads the notices of all servers on an instance, and renews or closes this server's. Blocks.
   * Calls for one instance must not overlap.
   *
   * @param tables the instance's tables that {@linkplain #needsNotice need notices}
   * @param stamps the instance's {@link SystemTables#STAMPS}
   * @throws StorageException if the notices cannot be read
   */
  public Activity exchange(
      String instance,
      Set<TableId> tables,
      TableRevision stamps,
      StorageEngine storage,
      Deadline deadline) {
    return board(instance).exchange(tables, stamps, storage, deadline);
  }

  /**
   * Closes the notices whose writes have paused, ahead of the next {@link #exchange}. Blocks.
   *
   * @throws StorageException if other servers may still see them as open
   */
  public void closeQuiet(
      String instance, TableRevision stamps, StorageEngine storage, Deadline deadline) {
    board(instance).closeQuiet(stamps, storage, deadline);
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
    List<Notice> notices = noticed.stream().map(board::beginWrite).toList();
    return new NoticedWrite(board, notices, storage, workers).run(write, deadline);
  }

  /** Returns whether writes to a table cause background work. */
  public static boolean needsNotice(TableDefinition table) {
    return ChangeLogSettings.of(table).isRecording()
        || table.setting(TimeToLive.SETTING).isPresent();
  }

  private final class NoticedWrite {
    private final NoticeBoard board;
    private final List<Notice> notices;
    private final StorageEngine storage;
    private final Executor workers;

    NoticedWrite(NoticeBoard board, List<Notice> notices, StorageEngine storage, Executor workers) {
      this.board = board;
      this.notices = notices;
      this.storage = storage;
      this.workers = workers;
    }

    <T> CompletionStage<T> run(Supplier<CompletionStage<T>> write, Deadline deadline) {
      CompletionStage<T> written =
          isCovered(NEEDED_TO_START)
              ? Stages.call(write)
              : cover(deadline).thenCompose(covered -> write.get());
      // A failed write may have been applied too.
      return written
          .whenComplete((result, failure) -> requestRenewal())
          .thenCompose(this::confirm)
          .whenComplete((result, failure) -> end(Stages.unwrap(failure)));
    }

    private void end(@Nullable Throwable failure) {
      if (failure != null && !isRejection(failure)) {
        notices.forEach(Notice::onUnknownOutcome);
      }
      notices.forEach(notice -> notice.endWrite(board.instance(), listeners));
    }

    private static boolean isRejection(Throwable failure) {
      return failure instanceof TransientException
          || failure instanceof StaleRevisionException
          || (failure instanceof ServiceException error && error.type().status() != 500);
    }

    private void requestRenewal() {
      if (!isCovered(RENEWED_BELOW)) {
        notices.forEach(board::want);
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
      for (Notice notice : notices) {
        if (!notice.covers(time)) {
          return false;
        }
      }
      return true;
    }

    private CompletionStage<Void> cover(Deadline deadline) {
      Runnable post = () -> board.cover(notices, NEEDED_TO_START, storage, deadline);
      return Stages.call(() -> CompletableFuture.runAsync(post, workers));
    }
  }
}
