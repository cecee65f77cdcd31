package io.stillpoint.engine.swap;

import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.api.storage.TableId;
import io.stillpoint.format.item.AttributeValue;
import io.stillpoint.format.item.CanonicalJson;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;

/**
 * What is wanted of a table's swap, as the home instance has it: one row for a table's name.
 *
 * @param id the swap's
 * @param from the instance that serves, as far as the row knows
 * @param to the other one
 * @param switches how often the table has changed sides in this swap
 * @param toVolatile whether the target may lose what it holds when it stops
 * @param ready 0 unless the table could change sides now; else the number by which those that go
 *     with it see that somebody works on it yet
 * @param changed when the wish was
 * @param problem why it ended without having been done; empty if it did not
 * @param revision the row's; 0 before it is stored
 */
record SwapRow(
    String id,
    String account,
    String name,
    TableId table,
    String from,
    String to,
    Wish wish,
    long switches,
    boolean toVolatile,
    long ready,
    Instant began,
    Instant changed,
    String problem,
    long revision) {
  private static final int FORMAT = 1;

  /** What is to become of the swap. */
  enum Wish {
    /** The table is to change sides. */
    SWITCH,
    /** It has; both sides are kept alike, so that it can go back. */
    HOLD,
    /** The swap is to end where the table is, unless it has just changed sides. */
    ABORT,
    /** It is to end where the table is. */
    FINISH,
    /** Nothing is left of it. */
    ENDED
  }

  SwapRow {
    Objects.requireNonNull(id, "id");
    Objects.requireNonNull(account, "account");
    Objects.requireNonNull(name, "name");
    Objects.requireNonNull(table, "table");
    Objects.requireNonNull(from, "from");
    Objects.requireNonNull(to, "to");
    Objects.requireNonNull(wish, "wish");
    Objects.requireNonNull(began, "began");
    Objects.requireNonNull(changed, "changed");
    Objects.requireNonNull(problem, "problem");
  }

  SwapRow wishing(Wish wanted, String why) {
    return with(from, to, wanted, switches, 0, Instant.now(), why);
  }

  /** After the table has changed sides. */
  SwapRow switched() {
    return with(to, from, Wish.HOLD, switches + 1, 0, Instant.now(), "");
  }

  SwapRow withReady(long number) {
    return with(from, to, wish, switches, number, changed, problem);
  }

  /** The same swap of the same table. */
  private SwapRow with(
      String serving,
      String other,
      Wish wanted,
      long times,
      long number,
      Instant wished,
      String why) {
    return new SwapRow(
        id,
        account,
        name,
        table,
        serving,
        other,
        wanted,
        times,
        toVolatile,
        number,
        began,
        wished,
        why,
        revision);
  }

  /** The instance that has the table once all that is wanted is done. */
  String end() {
    return wish == Wish.SWITCH ? to : from;
  }

  Bytes encode() {
    Map<String, AttributeValue> item = new LinkedHashMap<>();
    item.put("format", AttributeValue.n(FORMAT));
    item.put("id", AttributeValue.s(id));
    item.put("account", AttributeValue.s(account));
    item.put("name", AttributeValue.s(name));
    item.put("table", AttributeValue.s(table.toString()));
    item.put("from", AttributeValue.s(from));
    item.put("to", AttributeValue.s(to));
    item.put("wish", AttributeValue.s(wish.name()));
    item.put("switches", AttributeValue.n(switches));
    item.put("volatile", AttributeValue.bool(toVolatile));
    item.put("ready", AttributeValue.n(ready));
    item.put("began", AttributeValue.n(began.toEpochMilli()));
    item.put("changed", AttributeValue.n(changed.toEpochMilli()));
    item.put("problem", AttributeValue.s(problem));
    return CanonicalJson.encode(item);
  }

  /**
   * @throws IllegalArgumentException if it is none, or of a newer format
   */
  static SwapRow decode(Bytes value, long revision) {
    Map<String, AttributeValue> item = CanonicalJson.decodeItem(value);
    if (!AttributeValue.n(FORMAT).equals(item.get("format"))) {
      throw new IllegalArgumentException(
          "a swap's row of format " + item.get("format") + "; this version reads " + FORMAT);
    }
    return new SwapRow(
        text(item, "id"),
        text(item, "account"),
        text(item, "name"),
        TableId.of(text(item, "table")),
        text(item, "from"),
        text(item, "to"),
        Wish.valueOf(text(item, "wish")),
        number(item, "switches"),
        ((AttributeValue.Bool) item.get("volatile")).value(),
        // Rows of earlier versions have no number.
        item.get("ready") instanceof AttributeValue.N ? number(item, "ready") : 0,
        Instant.ofEpochMilli(number(item, "began")),
        Instant.ofEpochMilli(number(item, "changed")),
        text(item, "problem"),
        revision);
  }

  private static String text(Map<String, AttributeValue> item, String name) {
    return ((AttributeValue.S) item.get(name)).value();
  }

  private static long number(Map<String, AttributeValue> item, String name) {
    return ((AttributeValue.N) item.get(name)).value().longValueExact();
  }
}
