package io.stillpoint.engine.table.swap;

import static io.stillpoint.engine.codec.FieldType.HEX_KEY;
import static io.stillpoint.engine.codec.FieldType.INT;
import static io.stillpoint.engine.codec.FieldType.LONG;
import static io.stillpoint.engine.codec.FieldType.TEXT;

import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.engine.catalog.SwapRecord.Member;
import io.stillpoint.engine.codec.Fields;
import io.stillpoint.engine.codec.Layout;
import io.stillpoint.engine.codec.RecordCodec;
import io.stillpoint.engine.job.transfer.Cursor;

/** The checkpoint and statistics of one table, stored in the swap record. Not thread-safe. */
public final class SwapProgress {

  private static final Layout<Cursor> CURSOR =
      fields ->
          new Cursor(
              fields.required("scan", INT, Cursor::scan),
              fields.optional("from", HEX_KEY, Cursor::from));

  private static final RecordCodec<SwapProgress> CODEC =
      RecordCodec.json("swap progress", SwapProgress::layout);

  /** Identifies the attempt that prepared the target; empty before the first one. */
  String run = "";

  /** The value that the watermarks of both copies had reached at this checkpoint. */
  long watermark;

  /** Where the copy or the verification resumes. */
  Cursor cursor = Cursor.START;

  /** The number of time slices that have paused writes without completing the cutover. */
  int failedCutovers;

  /** The number of entries processed in the current phase. */
  public long done;

  /** The estimated number of entries in the current phase, or 0 if unknown. */
  public long total;

  /** The time worked in the current phase. */
  public long millis;

  /** The number of items that the bulk copy has transferred. */
  public long items;

  /** The DynamoDB size of those items. */
  public long bytes;

  /** The number of dirty keys replicated. */
  public long replicated;

  public long pauses;

  /** The duration of the last write pause. */
  public long pauseMillis;

  Bytes encode() {
    return CODEC.encode(this);
  }

  /** Decodes a member's progress into a new object. */
  public static SwapProgress of(Member member) {
    return member.progress().isEmpty() ? new SwapProgress() : CODEC.decode(member.progress());
  }

  private static SwapProgress layout(Fields<SwapProgress> fields) {
    SwapProgress progress = new SwapProgress();
    progress.run = fields.required("run", TEXT, p -> p.run);
    progress.watermark = fields.required("watermark", LONG, p -> p.watermark);
    progress.cursor = fields.inline(CURSOR, p -> p.cursor);
    progress.failedCutovers = fields.required("failedCutovers", INT, p -> p.failedCutovers);
    progress.done = fields.required("done", LONG, p -> p.done);
    progress.total = fields.required("total", LONG, p -> p.total);
    progress.millis = fields.required("millis", LONG, p -> p.millis);
    progress.items = fields.required("items", LONG, p -> p.items);
    progress.bytes = fields.required("bytes", LONG, p -> p.bytes);
    progress.replicated = fields.required("replicated", LONG, p -> p.replicated);
    progress.pauses = fields.required("pauses", LONG, p -> p.pauses);
    progress.pauseMillis = fields.required("pauseMillis", LONG, p -> p.pauseMillis);
    return progress;
  }
}
