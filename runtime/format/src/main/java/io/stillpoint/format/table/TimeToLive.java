package io.stillpoint.format.table;

import io.stillpoint.format.item.AttributeValue;
import java.util.Map;

/**
 * A table's time-to-live (TTL) setting, which is absent while TTL is disabled.
 *
 * @param attribute the top-level attribute that holds an item's expiry time in epoch seconds
 * @param space the space of the expiry index; each enabling takes a new one
 * @param backfilling whether existing items are still being added to the expiry index
 */
public record TimeToLive(String attribute, int space, boolean backfilling) {
  public static final TableSetting<TimeToLive> SETTING =
      new TableSetting<>(TableAttribute.TIME_TO_LIVE, TimeToLive::encode, TimeToLive::decode);

  /** Returns the setting that applies once the backfill is complete. */
  public TimeToLive backfilled() {
    return new TimeToLive(attribute, space, false);
  }

  private Map<String, AttributeValue> encode() {
    return Map.of(
        "attribute",
        AttributeValue.s(attribute),
        "space",
        AttributeValue.n(space),
        "backfilling",
        AttributeValue.bool(backfilling));
  }

  private static TimeToLive decode(DocumentFields fields) {
    return new TimeToLive(
        fields.text("attribute"),
        Math.toIntExact(fields.number("space")),
        fields.bool("backfilling"));
  }
}
