package io.stillpoint.bench.load;

import java.util.BitSet;
import java.util.OptionalInt;

/** Tracks which versions of a {@link ProductionTable}'s items a trigger has delivered. */
public final class Deliveries {
  private static final String VERSION = "\"v\":{\"S\":\"";

  private final BitSet written = new BitSet();
  private final BitSet removed = new BitSet();
  private int outOfOrder;

  /** Takes a trigger's event. Records may repeat. */
  public synchronized void accept(String event) {
    for (String record : event.split("\"dynamodb\":", -1)) {
      OptionalInt before = version(record, "\"OldImage\"");
      if (before.isPresent() && !written.get(before.getAsInt())) {
        outOfOrder++;
      }
      version(record, "\"NewImage\"")
          .ifPresentOrElse(written::set, () -> before.ifPresent(removed::set));
    }
  }

  private static OptionalInt version(String record, String image) {
    int imageStart = record.indexOf(image);
    if (imageStart < 0) {
      return OptionalInt.empty();
    }
    int start = record.indexOf(VERSION, imageStart) + VERSION.length();
    return OptionalInt.of(Integer.parseInt(record, start, record.indexOf('"', start), 10));
  }

  public synchronized BitSet written() {
    return (BitSet) written.clone();
  }

  public synchronized BitSet removed() {
    return (BitSet) removed.clone();
  }

  /** Returns how many records arrived before the record that wrote their old image. */
  public synchronized int outOfOrder() {
    return outOfOrder;
  }
}
