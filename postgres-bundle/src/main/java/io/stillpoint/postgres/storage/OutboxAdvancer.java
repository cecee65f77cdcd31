package io.stillpoint.postgres.storage;

import io.stillpoint.api.error.StorageException;
import io.stillpoint.api.storage.Batch;
import io.stillpoint.api.storage.Change;
import io.stillpoint.api.storage.CommitOutcome;
import io.stillpoint.api.storage.Deadline;
import io.stillpoint.api.storage.Spaces;
import io.stillpoint.api.storage.TableId;
import io.stillpoint.postgres.catalog.Relation;
import io.stillpoint.postgres.catalog.StoredKey;
import io.stillpoint.postgres.database.Database;
import io.stillpoint.postgres.database.PinnedConnection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Advances a table's {@link OutboxStart} in the background whenever this server has deleted enough
 * of the outbox's rows. Only the cost of reads depends on it. Thread-safe.
 */
final class OutboxAdvancer {
  static final int ROWS_PER_ADVANCE = 1_000;

  private static final Logger LOG = LoggerFactory.getLogger(OutboxAdvancer.class);
  private static final Duration TIMEOUT = Duration.ofSeconds(30);

  /** Short, because writers queue behind an advance that waits for a slow commit. */
  private static final long LOCK_TIMEOUT_MILLIS = 50;

  /** Each failure doubles the rows until the next attempt, and that attempt's lock timeout. */
  private static final int MAX_DOUBLINGS = 4;

  /** Bounds the counts that deleted tables leave behind. */
  private static final int MAX_TABLES = 50_000;

  private static final class Progress {
    long deletedRows;
    int doublings;
    boolean advancing;
  }

  private final Supplier<Database> database;
  private final Executor executor;
  private final Map<TableId, Progress> tables = new HashMap<>();

  OutboxAdvancer(Supplier<Database> database, Executor executor) {
    this.database = database;
    this.executor = executor;
  }

  /** Counts the outbox rows that a batch deletes, and passes on its outcome. Does not block. */
  CompletionStage<CommitOutcome> observe(Batch batch, CompletionStage<CommitOutcome> commit) {
    for (Change change : batch.changes()) {
      if (consumes(change)) {
        return commit.whenComplete((outcome, failure) -> {
          if (outcome instanceof CommitOutcome.Applied) {
            count(batch.changes().stream().filter(OutboxAdvancer::consumes).toList());
          }
        });
      }
    }
    return commit;
  }

  private static boolean consumes(Change change) {
    return change.space() == Spaces.PENDING && change.kind() == Change.Kind.DELETE;
  }

  /** The sequencer deletes the rows of one table, in key order. */
  private synchronized void count(List<Change> deletes) {
    if (tables.size() > MAX_TABLES) {
      tables.clear();
    }
    Change last = deletes.getLast();
    Progress progress = tables.computeIfAbsent(last.table(), table -> new Progress());
    progress.deletedRows += deletes.size();
    if (!progress.advancing && progress.deletedRows >= ROWS_PER_ADVANCE << progress.doublings) {
      progress.deletedRows = 0;
      progress.advancing = true;
      long lockTimeoutMillis = LOCK_TIMEOUT_MILLIS << progress.doublings;
      executor.execute(() -> finish(progress, advance(last, lockTimeoutMillis)));
    }
  }

  private synchronized void finish(Progress progress, boolean advanced) {
    progress.advancing = false;
    progress.doublings = advanced ? 0 : Math.min(MAX_DOUBLINGS, progress.doublings + 1);
  }

  private boolean advance(Change consumed, long lockTimeoutMillis) {
    StoredKey key = Relation.of(consumed.table(), Spaces.PENDING).key(consumed.key());
    String sql = new OutboxStart(consumed.table()).advanceSql(key, lockTimeoutMillis);
    try (PinnedConnection connection = database.get().pin(Deadline.after(TIMEOUT))) {
      connection.session().execute(sql);
      return true;
    } catch (StorageException | SQLException e) {
      LOG.debug("Cannot advance the outbox of table {}: {}", consumed.table(), e.getMessage());
      return false;
    }
  }
}
