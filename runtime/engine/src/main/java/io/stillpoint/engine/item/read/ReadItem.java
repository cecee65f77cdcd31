package io.stillpoint.engine.item.read;

import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.api.storage.Deadline;
import io.stillpoint.protocol.expression.Projection;
import io.stillpoint.protocol.model.StoredItem;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * An item returned by a read. Without a projection, its stored JSON is passed through unparsed.
 *
 * @param json the projected attributes as canonical JSON; null if the item does not exist, or a
 *     filter rejects it
 * @param size the DynamoDB size in bytes before projection, on which capacity is charged; 0 if the
 *     item does not exist
 * @param storedSize the same with vectors counted as lists, to which the limits on responses apply
 */
public record ReadItem(@Nullable Bytes json, long size, long storedSize) {
  ReadItem(@Nullable Bytes json, long size) {
    this(json, size, size);
  }

  /** Projects an item. A null item is absent, and a null projection selects all attributes. */
  static ReadItem of(
      @Nullable StoredItem item, @Nullable Projection projection, Deadline deadline) {
    if (item == null) {
      return new ReadItem(null, 0);
    }
    Bytes json = projection == null ? item.json() : projection.apply(item.json(), deadline);
    return new ReadItem(json, item.size());
  }

  ReadItem chargedAs(long billedSize) {
    return new ReadItem(json, billedSize, storedSize);
  }

  /** Returns the JSON of an item that {@link #exists}. */
  public Bytes requireJson() {
    return Objects.requireNonNull(json, "json");
  }

  public boolean exists() {
    return json != null;
  }

  /** Returns whether the item exists and the projection selected at least one attribute. */
  public boolean hasAttributes() {
    return jsonLength() > "{}".length();
  }

  /** Returns the length of the JSON in bytes, or 0 if the item does not exist. */
  public int jsonLength() {
    return json == null ? 0 : json.length();
  }
}
