package io.stillpoint.engine.migration;

import io.stillpoint.api.storage.Deadline;
import io.stillpoint.engine.backend.Slots;
import io.stillpoint.engine.backup.BatchLoader;
import io.stillpoint.engine.backup.files.SourceCursor;
import io.stillpoint.engine.backup.store.BackupException;
import io.stillpoint.engine.job.transfer.Flush;
import io.stillpoint.engine.job.transfer.TableData;
import io.stillpoint.engine.migration.Checkpoint.Phase;
import io.stillpoint.format.table.TableDefinition;
import io.stillpoint.format.table.TableMigration;
import io.stillpoint.protocol.error.Throwables;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Advances a migration from one {@link Checkpoint}, which the caller saves after each step. */
final class MigrationWorker implements AutoCloseable {
  private static final Duration SLICE = Duration.ofSeconds(1);
  private static final Duration POLL_INTERVAL = Duration.ofMillis(250);
  private static final Duration FINISH_POLL_INTERVAL = Duration.ofMillis(100);

  /** How long after the request to finish the application's last changes may still arrive. */
  private static final Duration LAST_CHANGES = Duration.ofSeconds(10);

  final Checkpoint state;

  /** The definition that ends the migration, once the last step has found the source quiet. */
  @Nullable TableDefinition writable;

  private final MigrationContext context;
  private final TableData copy;
  private final TableDefinition table;
  private final SourceTable source;
  private final Slots.Slot slot;
  private final StreamFollower stream;
  private final ItemTransfer transfer;
  private final ChangedKeys changes;
  private final Instant started;

  /** Whether an earlier worker may have loaded items beyond its checkpoint. */
  private final boolean resumed;

  private @Nullable SourceCursor export;
  private @Nullable SourceComparison comparison;
  private @Nullable SourceSettings finalSettings;

  MigrationWorker(MigrationContext context, TableData copy, Checkpoint state) {
    this.context = context;
    this.copy = copy;
    this.state = state;
    table = copy.copy().definition();
    source =
        new SourceTable(context.transport(), table.setting(TableMigration.SETTING).orElseThrow());
    slot = context.backends().slots().forJob(() -> "migration of " + table.name());
    stream = new StreamFollower(context, source, state);
    transfer = new ItemTransfer(context, source, copy, state);
    changes = new ChangedKeys(copy, transfer, state);
    started = context.now();
    resumed = !state.sourceId.isEmpty();
    if (!resumed) {
      state.source = source.migration().endpoint() + "/" + source.migration().table();
      state.beginScan(started);
    }
  }

  /**
   * Works for a few seconds at most, and returns the delay before the next step.
   *
   * @throws SourceException after which the checkpoint is still valid. After any other failure, the
   *     caller must discard it and fence this worker's loads
   */
  Duration step() {
    if (state.quietSeconds > 0 && context.now().isAfter(state.finishExpires)) {
      refuseToFinish("The stream could not be drained in time. " + state.problem);
    }
    if (state.stopped) {
      close();
      return SLICE;
    }
    // The stream's position must be saved before the first item is read.
    boolean anchored = stream.isAnchored();
    stream.poll(
        table.key(), Deadline.after(SLICE), keys -> changes.add(keys, Deadline.after(SLICE)));
    state.problem = stream.problem();
    if (!anchored) {
      return Duration.ZERO;
    }
    Deadline until = Deadline.after(SLICE);
    if (state.phase != Phase.COPYING) {
      changes.drain(stream.readTo(), until);
    }
    if (state.phase == Phase.COPYING || state.comparing) {
      // A comparison takes short turns, so that the lag stays low.
      until = Deadline.after(state.phase == Phase.COPYING ? SLICE : SLICE.dividedBy(2));
      scan(until);
    } else if (!state.dirty && !stream.isBehind()) {
      state.phase = Phase.FOLLOWING;
      if (state.quietSeconds > 0) {
        finish();
        return FINISH_POLL_INTERVAL;
      }
    }
    return until.hasPassed() || stream.isBehind() ? Duration.ZERO : POLL_INTERVAL;
  }

  private void scan(Deadline until) {
    if (!slot.tryAcquire(copy.copy().instance())) {
      state.problem = Slots.waitReason(copy.copy().instance());
    } else if (state.phase != Phase.COPYING) {
      comparison = comparison == null ? new SourceComparison(copy, transfer, state) : comparison;
      if (comparison.step(until)) {
        state.comparing = false;
        state.compared = context.now();
        close();
      }
    } else if (source.migration().export().isEmpty()
        ? transfer.scan(until, items -> transfer.write(items, resumed))
        : loadExport(until)) {
      state.phase = Phase.CATCHING_UP;
      if (state.comparing) {
        state.beginComparison(context.now());
      }
      context.control().sizes().invalidate(table.id());
      close();
    }
  }

  private boolean loadExport(Deadline until) {
    try {
      if (export == null) {
        export =
            new SourceCursor(
                new ExportFolder(source.migration().export()).open(table), state.export);
      }
      if (export.seek(until)) {
        new BatchLoader(copy, resumed, context.pages(), state.export).load(export, until, () -> {});
        state.export = export.checkpoint();
        state.scanned = state.export.items();
      }
      return export.isExhausted();
    } catch (BackupException e) {
      throw e.isRetryable() ? e : SourceException.fatal(Throwables.message(e));
    }
  }

  private void finish() {
    if (finalSettings == null) {
      finalSettings =
          new SourceSettings(
              source, context.operations(), table.account(), table.name(), context.now());
      source.requireStream(finalSettings.description);
    }
    if (stream.lastChange.isAfter(started.plus(LAST_CHANGES))) {
      refuseToFinish("The source is still being written to. Stop or fence its writers.");
    } else if (stream.isQuiet(state.quietSeconds)) {
      // A disabled stream, or a shard that is not known yet, would look quiet too.
      stream.list();
      if (stream.isQuiet(state.quietSeconds) && context.now().isBefore(state.finishExpires)) {
        Flush flush = copy.flush();
        writable = finalSettings.toWritable(table, context.now());
        state.notes = Stream.concat(finalSettings.notes.stream(), flush.note().stream()).toList();
      }
    }
  }

  private void refuseToFinish(String reason) {
    state.quietSeconds = 0;
    state.notes = List.of(("The last migration:finish was refused. " + reason).strip());
  }

  /** Releases what a scan holds. Another step may follow. */
  @Override
  public void close() {
    slot.close();
    comparison = null;
    if (export != null) {
      export.close();
      export = null;
    }
  }
}
