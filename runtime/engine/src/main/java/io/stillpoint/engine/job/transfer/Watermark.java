package io.stillpoint.engine.job.transfer;

import static io.stillpoint.engine.codec.FieldType.LONG;
import static io.stillpoint.engine.codec.FieldType.TEXT;
import static java.util.Objects.requireNonNull;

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
import io.stillpoint.api.storage.WriteId;
import io.stillpoint.engine.codec.RecordCodec;
import io.stillpoint.engine.codec.UnreadableRecordException;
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
  /** The value of the entry. */
  record Mark(String run, long value) {
    static final RecordCodec<Mark> CODEC =
        RecordCodec.json(
            "watermark",
            fields ->
                new Mark(
                    fields.required("run", TEXT, Mark::run),
                    fields.required("value", LONG, Mark::value)));
  }

  /** Reads the watermark of the named job. Blocks. */
  public static Watermark read(
      StorageEngine storage, TableRevision table, String job, String run, Deadline deadline) {
    ReadKey key =
        new ReadKey(table.table(), Spaces.WATERMARKS, new EntryKey(Bytes.utf8(job), Bytes.EMPTY));
    return new Watermark(
        key, run, Stages.await(storage.read(List.of(table), List.of(key), true, deadline)).get(0));
  }

  /** Returns this watermark as a batch with a change from {@link #raiseTo} has stored it. */
  public Watermark after(Change raise, WriteId batch) {
    return new Watermark(key, run, new Entry(key.key(), batch, requireNonNull(raise.value())));
  }

  /** Returns 0 if the entry is absent or damaged, which makes the job repeat its work. */
  public long value() {
    if (stored == null) {
      return 0;
    }
    try {
      Mark mark = Mark.CODEC.decode(stored.value());
      return mark.run().equals(run) ? mark.value() : 0;
    } catch (UnreadableRecordException e) {
      return 0;
    }
  }

  /** Returns a change that sets the value, provided that the watermark is still as it was read. */
  public Change raiseTo(long value) {
    return Change.put(
        key.table(),
        key.space(),
        key.key(),
        Expectation.unchanged(stored),
        Mark.CODEC.encode(new Mark(run, value)));
  }
}
