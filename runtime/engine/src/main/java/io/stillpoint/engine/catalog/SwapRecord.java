package io.stillpoint.engine.catalog;

import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.api.storage.TableId;
import io.stillpoint.format.item.AttributeValue;
import io.stillpoint.format.item.CanonicalJson;
import java.time.Instant;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;

/**
 * The durable state of a table's swap. The metadata store holds one record per table name.
 * Operators' commands set the state, and the swap job carries it out.
 *
 * @param id the swap ID
 * @param source the instance last recorded as serving; each cutover exchanges source and target
 * @param target the instance with the inactive copy
 * @param cutovers the number of cutovers in this swap, including those of {@code swap:back}
 * @param allowVolatile whether the operator accepted a non-durable target
 * @param readyRound 0 unless the table is ready for cutover; otherwise the round number that
 *     synchronizes it with tables written in the same transactions
 * @param changedAt when the state last changed
 * @param problem why the swap was aborted or needs attention, or empty
 * @param revision the revision of this record, or 0 if not yet stored
 */
public record SwapRecord(
    String id,
    String account,
    String name,
    TableId table,
    String source,
    String target,
    State state,
    long cutovers,
    boolean allowVolatile,
    long readyRound,
    Instant startedAt,
    Instant changedAt,
    String problem,
    long revision) {
  private static final int FORMAT = 1;

  /** The state of a swap. Operators see the constant names; the stored names are fixed. */
  public enum State {
    /** The table is being moved to the target. */
    MOVING("SWITCH"),
    /**
     * Cutover is complete. The old copy stays as of cutover, and the serving copy captures dirty
     * keys so that {@code swap:back} can catch the old copy up.
     */
    CUT_OVER("HOLD"),
    /** The move is being canceled, unless its cutover has already committed. */
    ABORTING("ABORT"),
    /** The old copy is being deleted. */
    FINISHING("FINISH"),
    /** The swap and its cleanup are complete. */
    ENDED("ENDED");

    private final String storedName;

    State(String storedName) {
      this.storedName = storedName;
    }

    public String storedName() {
      return storedName;
    }

    /** Returns whether a swap in this state needs no job. */
    public boolean isSettled() {
      return this == CUT_OVER || this == ENDED;
    }

    private static State decode(String name) {
      return Arrays.stream(values())
          .filter(state -> state.storedName.equals(name))
          .findFirst()
          .orElseThrow(() -> new IllegalArgumentException("Unknown swap state " + name));
    }
  }

  public SwapRecord {
    Objects.requireNonNull(id, "id");
    Objects.requireNonNull(account, "account");
    Objects.requireNonNull(name, "name");
    Objects.requireNonNull(table, "table");
    Objects.requireNonNull(source, "from");
    Objects.requireNonNull(target, "to");
    Objects.requireNonNull(state, "wish");
    Objects.requireNonNull(startedAt, "began");
    Objects.requireNonNull(changedAt, "changed");
    Objects.requireNonNull(problem, "problem");
  }

  public SwapRecord withState(State newState, String newProblem) {
    return with(source, target, newState, cutovers, 0, Instant.now(), newProblem);
  }

  /** Returns this record in the state CUT_OVER, with source and target exchanged. */
  public SwapRecord afterCutover() {
    return with(target, source, State.CUT_OVER, cutovers + 1, 0, Instant.now(), "");
  }

  public SwapRecord withReadyRound(long round) {
    return with(source, target, state, cutovers, round, changedAt, problem);
  }

  private SwapRecord with(
      String newSource,
      String newTarget,
      State newState,
      long newCutovers,
      long round,
      Instant newChangedAt,
      String newProblem) {
    return new SwapRecord(
        id,
        account,
        name,
        table,
        newSource,
        newTarget,
        newState,
        newCutovers,
        allowVolatile,
        round,
        startedAt,
        newChangedAt,
        newProblem,
        revision);
  }

  /** Returns the instance that will serve the table once the job has finished its work. */
  public String finalInstance() {
    return state == State.MOVING ? target : source;
  }

  Bytes encode() {
    Map<String, AttributeValue> item = new LinkedHashMap<>();
    item.put("format", AttributeValue.n(FORMAT));
    item.put("id", AttributeValue.s(id));
    item.put("account", AttributeValue.s(account));
    item.put("name", AttributeValue.s(name));
    item.put("table", AttributeValue.s(table.toString()));
    item.put("from", AttributeValue.s(source));
    item.put("to", AttributeValue.s(target));
    item.put("wish", AttributeValue.s(state.storedName));
    item.put("switches", AttributeValue.n(cutovers));
    item.put("volatile", AttributeValue.bool(allowVolatile));
    item.put("ready", AttributeValue.n(readyRound));
    item.put("began", AttributeValue.n(startedAt.toEpochMilli()));
    item.put("changed", AttributeValue.n(changedAt.toEpochMilli()));
    item.put("problem", AttributeValue.s(problem));
    return CanonicalJson.encode(item);
  }

  /**
   * Decodes a stored record.
   *
   * @throws IllegalArgumentException if the format is unsupported
   */
  static SwapRecord decode(Bytes value, long revision) {
    Map<String, AttributeValue> item = CanonicalJson.decodeItem(value);
    if (!AttributeValue.n(FORMAT).equals(item.get("format"))) {
      throw new IllegalArgumentException(
          "Cannot read a swap record in format "
              + item.get("format")
              + "; this version reads "
              + FORMAT);
    }
    return new SwapRecord(
        text(item, "id"),
        text(item, "account"),
        text(item, "name"),
        TableId.of(text(item, "table")),
        text(item, "from"),
        text(item, "to"),
        State.decode(text(item, "wish")),
        number(item, "switches"),
        ((AttributeValue.Bool) item.get("volatile")).value(),
        // Earlier versions did not store a round number.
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
