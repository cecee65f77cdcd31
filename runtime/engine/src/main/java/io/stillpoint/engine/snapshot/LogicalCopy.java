package io.stillpoint.engine.snapshot;

import io.stillpoint.api.error.SnapshotExpiredException;
import io.stillpoint.api.error.StaleRevisionException;
import io.stillpoint.api.error.TableInUseException;
import io.stillpoint.api.error.TransientException;
import io.stillpoint.api.snapshot.SnapshotMarker;
import io.stillpoint.api.storage.Deadline;
import io.stillpoint.api.storage.EntryKey;
import io.stillpoint.api.storage.StorageEngine;
import io.stillpoint.engine.backend.BackendDirectory;
import io.stillpoint.engine.backend.JobBudget;
import io.stillpoint.engine.backend.Lease;
import io.stillpoint.engine.catalog.LocatedTable;
import io.stillpoint.engine.job.transfer.TableData;
import io.stillpoint.protocol.error.ServiceException;
import io.stillpoint.protocol.error.Throwables;
import io.stillpoint.support.concurrent.Backoff;
import io.stillpoint.support.concurrent.Retry;
import io.stillpoint.support.snapshot.PagedSnapshot;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * Reads a table page by page, on any backend, <em>without</em> fixing an instant (CASS-1).
 *
 * <p>An item that exists throughout the copy is returned once, in a version that was current at
 * some time during the copy. Other items may be missing, and a transaction may be included in part.
 * Use a logical copy only where the user has asked for one, and label the result.
 *
 * <p>The copy holds one page in memory and takes no permit. It survives definition changes and
 * short outages, and expires if the table is deleted or cuts over to another instance.
 */
public final class LogicalCopy extends PagedSnapshot {
  /** The marker kind that distinguishes a logical copy from a snapshot. */
  public static final String MARKER = "logical copy";

  private static final int PAGE_ENTRIES = 2_000;
  private static final Duration RETRY_TIMEOUT = Duration.ofSeconds(30);
  private static final Backoff BACKOFF = new Backoff(Duration.ofMillis(10), Duration.ofMillis(500));

  private final BackendDirectory backends;
  private final JobBudget budget;
  private final LocatedTable opened;
  private final AtomicReference<String> endReason = new AtomicReference<>();

  /**
   * Starts a copy. Does not block.
   *
   * @throws TableInUseException if the table does not serve requests
   */
  public LogicalCopy(BackendDirectory backends, JobBudget budget, LocatedTable table) {
    super(
        table.stored(),
        /* keyOrdered= */ false,
        new SnapshotMarker(MARKER, "(not of one instant)"));
    if (!table.serves()) {
      throw new TableInUseException(
          "Table " + table.stored().name() + " is being created or deleted.");
    }
    this.backends = backends;
    this.budget = budget;
    this.opened = table;
  }

  @Override
  protected PageReader openReader(int space, boolean anyOrder) {
    return new SpaceReader(space);
  }

  @Override
  protected @Nullable String endReason() {
    return endReason.get();
  }

  @Override
  protected void end(End how, String reason) {
    endReason.compareAndSet(null, reason);
  }

  private final class SpaceReader implements PageReader {
    private final int space;
    private LocatedTable current = opened;
    private @Nullable EntryKey from;

    SpaceReader(int space) {
      this.space = space;
    }

    @Override
    public Page next() {
      try {
        return Retry.on(RuntimeException.class, e -> isTemporary(e) && endReason() == null)
            .withBackoff(BACKOFF)
            .beforeRetry(() -> current = reload())
            .call(Deadline.after(RETRY_TIMEOUT), this::readPage);
      } catch (RuntimeException e) {
        throw isTemporary(e) ? new SnapshotExpiredException(Throwables.message(e), e) : e;
      }
    }

    private static boolean isTemporary(RuntimeException failure) {
      return failure instanceof StaleRevisionException
          || failure instanceof TransientException
          || failure instanceof ServiceException;
    }

    private Page readPage() {
      var page = new TableData(backends, budget, current).sizedPage(space, from, PAGE_ENTRIES);
      if (page.more()) {
        from = page.entries().getLast().key().next();
      }
      return new Page(new ArrayDeque<>(page.entries()), !page.more());
    }

    private LocatedTable reload() {
      try (Lease<StorageEngine> lease = backends.lease(opened.instance())) {
        return lease
            .service()
            .describe(opened.stored().id(), TableData.defaultDeadline())
            .map(stored -> LocatedTable.of(opened.instance(), stored))
            .filter(table -> table.serves() && table.cutoverNumber() == opened.cutoverNumber())
            .orElseThrow(() ->
                new SnapshotExpiredException(
                    "the table was deleted or moved to another instance during the logical copy"));
      }
    }
  }
}
