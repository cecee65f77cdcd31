package io.stillpoint.engine.table.swap;

import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.api.storage.EntryKey;
import io.stillpoint.engine.catalog.StoredFields;
import io.stillpoint.engine.catalog.SwapRecord.Member;
import io.stillpoint.engine.job.transfer.Cursor;
import io.stillpoint.format.item.AttributeValue;
import io.stillpoint.format.item.CanonicalJson;
import java.util.LinkedHashMap;
import java.util.Map;

/** The checkpoint and statistics of one table, stored in the swap record. Not thread-safe. */
public final class SwapProgress {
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
    Map<String, AttributeValue> item = new LinkedHashMap<>();
    item.put("run", AttributeValue.s(run));
    item.put("scan", AttributeValue.n(cursor.scan()));
    if (cursor.from() != null) {
      item.put("from", AttributeValue.b(cursor.from().joined()));
    }
    item.put("watermark", AttributeValue.n(watermark));
    item.put("done", AttributeValue.n(done));
    item.put("total", AttributeValue.n(total));
    item.put("millis", AttributeValue.n(millis));
    item.put("items", AttributeValue.n(items));
    item.put("bytes", AttributeValue.n(bytes));
    item.put("replicated", AttributeValue.n(replicated));
    item.put("failedCutovers", AttributeValue.n(failedCutovers));
    item.put("pauses", AttributeValue.n(pauses));
    item.put("pauseMillis", AttributeValue.n(pauseMillis));
    return CanonicalJson.encode(item);
  }

  /** Decodes a member's progress into a new object. */
  public static SwapProgress of(Member member) {
    SwapProgress progress = new SwapProgress();
    if (member.progress().isEmpty()) {
      return progress;
    }
    Map<String, AttributeValue> item = CanonicalJson.decodeItem(member.progress());
    EntryKey from =
        item.get("from") instanceof AttributeValue.B b ? EntryKey.split(b.value()) : null;
    progress.run = StoredFields.text(item, "run");
    progress.cursor = new Cursor((int) StoredFields.number(item, "scan"), from);
    progress.watermark = StoredFields.number(item, "watermark");
    progress.done = StoredFields.number(item, "done");
    progress.total = StoredFields.number(item, "total");
    progress.millis = StoredFields.number(item, "millis");
    progress.items = StoredFields.number(item, "items");
    progress.bytes = StoredFields.number(item, "bytes");
    progress.replicated = StoredFields.number(item, "replicated");
    progress.failedCutovers =
        item.containsKey("failedCutovers") ? (int) StoredFields.number(item, "failedCutovers") : 0;
    progress.pauses = StoredFields.number(item, "pauses");
    progress.pauseMillis = StoredFields.number(item, "pauseMillis");
    return progress;
  }
}
