package io.stillpoint.engine.dynamodb.query;

import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.engine.dynamodb.capacity.CapacityReport;
import io.stillpoint.engine.item.read.ItemPage;
import io.stillpoint.engine.item.read.ReadItem;
import io.stillpoint.protocol.json.JsonWriter;
import java.util.List;

/** Builds the response to a Query or Scan. */
final class PageResponse {
  /** Initial buffer space for the members other than the items. */
  private static final int ENVELOPE_BYTES = 4096;

  private PageResponse() {}

  static Bytes of(ItemPage page, CapacityReport capacity) {
    List<ReadItem> items = page.items();
    int itemBytes = items == null ? 0 : items.stream().mapToInt(i -> i.jsonLength() + 1).sum();
    JsonWriter out = new JsonWriter(itemBytes + ENVELOPE_BYTES).object();
    if (items != null) {
      out.name("Items").array();
      items.forEach(item -> out.raw(item.requireJson()));
      out.endArray();
    }
    out.member("Count", page.count()).member("ScannedCount", page.scannedCount());
    if (page.lastKey() != null) {
      out.name("LastEvaluatedKey").value(page.lastKey());
    }
    capacity.writeObject(out);
    return out.endObject().toBytes();
  }
}
