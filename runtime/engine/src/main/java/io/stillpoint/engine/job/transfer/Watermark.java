package io.stillpoint.engine.job.transfer;

import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.api.storage.Change;
import io.stillpoint.api.storage.Deadline;
import io.stillpoint.api.storage.Entry;
import io.stillpoint.api.storage.EntryKey;
import io.stillpoint.api.storage.Expectation;
import io.stillpoint.api.storage.ReadKey;
import io.stillpoint.api.storage.Spaces;
import io.stillpoint.api.storage.StorageEngine;
import io.stillpoint.api.storage.TableRevision;
import io.stillpoint.support.concurrent.Stages;
import java.util.List;

/**
 * A counter that a job stores with a table's data, to detect that the database has lost commits.
 *
 * <p>A job's checkpoint lives in the metadata store and survives a restore of the table's database.
 * The job therefore raises the watermark after its work and saves the new value in the checkpoint.
 * A lower stored value means that work was lost. Restarts and lossless failovers do not affect it.
 *
 * @param run identifies one attempt of the job; the watermark of another run counts as 0
 * @param stored the entry as it was read, or null if there is none
 */
public record Watermark(ReadKey key, String run, Entry stored) {
  /** Reads the watermark of the named job. Blocks. */
  public static Watermark read(
      StorageEngine storage, TableRevision table, String job, String run, Deadline deadline) {
    ReadKey key =
        new ReadKey(table.table(), Spaces.WATERMARKS, new EntryKey(Bytes.utf8(job), Bytes.EMPTY));
    return new Watermark(
        key, run, Stages.await(storage.read(List.of(table), List.of(key), true, deadline)).get(0));
  }

  public long value() {
    String text = stored == null ? "" : stored.value().utf8();
    return text.startsWith(run + "=") ? Long.parseLong(text.substring(run.length() + 1)) : 0;
  }

  /** Returns a change that sets the value, provided that the watermark is still as it was read. */
  public Change raiseTo(long value) {
    return Change.put(
        key.table(),
        key.space(),
        key.key(),
        Expectation.unchanged(stored),
        Bytes.utf8(run + "=" + value));
  }
}
