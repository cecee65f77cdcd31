package io.stillpoint.engine.deployment.timeline;

import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.api.error.OutcomeUnknownException;
import io.stillpoint.api.error.StaleRevisionException;
import io.stillpoint.api.error.TransientException;
import io.stillpoint.api.storage.Batch;
import io.stillpoint.api.storage.Change;
import io.stillpoint.api.storage.CommitOutcome;
import io.stillpoint.api.storage.Deadline;
import io.stillpoint.api.storage.Entry;
import io.stillpoint.api.storage.EntryKey;
import io.stillpoint.api.storage.Expectation;
import io.stillpoint.api.storage.ReadKey;
import io.stillpoint.api.storage.Spaces;
import io.stillpoint.api.storage.StorageEngine;
import io.stillpoint.api.storage.StoredTable;
import io.stillpoint.api.storage.TableId;
import io.stillpoint.api.storage.TableRevision;
import io.stillpoint.api.storage.TableState;
import io.stillpoint.api.storage.WriteId;
import io.stillpoint.engine.backend.guard.CommitPurpose;
import io.stillpoint.format.table.SystemTables;
import io.stillpoint.support.concurrent.Stages;
import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * An instance's history as it was read from its database. It is an ordinary entry of a hidden
 * table, so it needs no support from the backend, and is copied and rolled back with the data.
 *
 * <p>The key is the instance's name, so that a clone can be attached under another name. Methods
 * block, and throw the backend's {@code StorageException}.
 */
public final class StampEntry {
  private static final TableId TABLE = SystemTables.STAMPS.id();

  private final StorageEngine storage;
  private final EntryKey key;

  /** Null if the database has no table of stamps. */
  private final @Nullable TableRevision table;

  private final @Nullable Entry entry;

  private StampEntry(
      StorageEngine storage, EntryKey key, @Nullable TableRevision table, @Nullable Entry entry) {
    this.storage = CommitPurpose.METADATA.on(storage);
    this.key = key;
    this.table = table;
    this.entry = entry;
  }

  public static StampEntry read(StorageEngine storage, String instance, Deadline deadline) {
    EntryKey key = new EntryKey(Bytes.utf8(instance), Bytes.EMPTY);
    TableRevision table =
        storage
            .describe(TABLE, deadline)
            .filter(found -> found.state() == TableState.LIVE)
            .map(StoredTable::at)
            .orElse(null);
    if (table == null) {
      return new StampEntry(storage, key, null, null);
    }
    List<ReadKey> keys = List.of(new ReadKey(TABLE, Spaces.ITEMS, key));
    Entry entry = Stages.await(storage.read(List.of(table), keys, true, deadline)).get(0);
    return new StampEntry(storage, key, table, entry);
  }

  /** Returns null if the database has never been stamped as this instance. */
  public @Nullable History history() {
    return entry == null ? null : History.CODEC.decode(entry.value());
  }

  /**
   * Replaces the history that was read.
   *
   * @throws StaleRevisionException if another server has replaced it first
   */
  public void replace(History next, Instant now, Deadline deadline) {
    TableRevision at =
        table != null
            ? table
            : storage.create(SystemTables.creation(SystemTables.STAMPS, now), deadline).at();
    Expectation unchanged = entry == null ? Expectation.absent() : Expectation.unchanged(entry);
    Change put = Change.put(TABLE, Spaces.ITEMS, key, unchanged, History.CODEC.encode(next));
    CommitOutcome outcome =
        Stages.await(
            storage.commit(new Batch(WriteId.fresh(), List.of(at), List.of(put)), deadline));
    if (outcome instanceof CommitOutcome.Transient rejected) {
      throw new TransientException(rejected.reason());
    } else if (outcome instanceof CommitOutcome.Unknown unknown) {
      throw new OutcomeUnknownException(unknown.reason());
    } else if (!(outcome instanceof CommitOutcome.Applied)) {
      throw new StaleRevisionException("Another server has stamped the database.", 0);
    }
  }
}
