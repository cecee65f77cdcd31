package io.stillpoint.engine.catalog;

import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.api.storage.TableId;
import io.stillpoint.format.item.AttributeValue;
import io.stillpoint.format.item.CanonicalJson;
import java.time.Instant;
import java.util.Arrays;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The durable state of a swap of one table or a table group. Operators' commands set the state. The
 * swap job carries it out and saves its checkpoints here.
 *
 * @param members the tables, at least one; the set never changes
 * @param cutovers the number of completed moves, including those of {@code swap:back}
 * @param changedAt when the state last changed
 * @param problem why the move was aborted or started again, or empty
 * @param waitReason what is delaying the job, or empty
 * @param revision the revision of this record, or 0 if not yet stored
 */
public record SwapRecord(
    String id,
    String account,
    List<Member> members,
    State state,
    long cutovers,
    Instant startedAt,
    Instant changedAt,
    String problem,
    String waitReason,
    long revision) {
  private static final int FORMAT = 2;

  /** Version 0.1 stored one table per record, with the member's attributes at the top level. */
  private static final int SINGLE_TABLE_FORMAT = 1;

  /** The state of a swap. Operators see the constant names; the stored names are fixed. */
  public enum State {
    /** The table is being moved to the target. */
    MOVING("SWITCH"),
    /**
     * Cutover is complete. The old copy stays as of cutover, and the serving copy captures dirty
     * keys so that {@code swap:back} can catch the old copy up.
     */
    CUT_OVER("HOLD"),
    /** The move is being canceled. Tables that have already cut over move back. */
    ABORTING("ABORT"),
    /** The old copy is being deleted. */
    FINISHING("FINISH"),
    /** The swap and its cleanup are complete. */
    ENDED("ENDED");

    private final String storedName;

    State(String storedName) {
      this.storedName = storedName;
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

  /**
   * One table of a swap.
   *
   * @param source the instance that held the table before the current move; a completed move
   *     exchanges source and target
   * @param progress the job's checkpoint, initially empty
   */
  public record Member(
      String name, TableId table, String source, String target, SwapPhase phase, Bytes progress) {
    public Member with(SwapPhase newPhase, Bytes newProgress) {
      return new Member(name, table, source, target, newPhase, newProgress);
    }

    /** Returns whether an instance is the source or the target. */
    public boolean uses(String instance) {
      return source.equals(instance) || target.equals(instance);
    }

    /** Returns the source if given the target, and otherwise the target. */
    public String peerOf(String instance) {
      return target.equals(instance) ? source : target;
    }

    private Member reversed() {
      return new Member(name, table, target, source, phase, progress);
    }

    private AttributeValue encode() {
      return new AttributeValue.M(
          Map.of(
              "name",
              AttributeValue.s(name),
              "table",
              AttributeValue.s(table.toString()),
              "from",
              AttributeValue.s(source),
              "to",
              AttributeValue.s(target),
              "phase",
              AttributeValue.s(phase.name()),
              "progress",
              AttributeValue.b(progress)));
    }

    private static Member decode(AttributeValue value) {
      Map<String, AttributeValue> item = ((AttributeValue.M) value).values();
      return new Member(
          StoredFields.text(item, "name"),
          TableId.of(StoredFields.text(item, "table")),
          StoredFields.text(item, "from"),
          StoredFields.text(item, "to"),
          item.containsKey("phase")
              ? SwapPhase.valueOf(StoredFields.text(item, "phase"))
              : SwapPhase.PENDING,
          item.get("progress") instanceof AttributeValue.B b ? b.value() : Bytes.EMPTY);
    }
  }

  public SwapRecord {
    members = List.copyOf(members);
  }

  /** Returns the record's key. A later swap with the same first table replaces the record. */
  public String key() {
    return account + "/" + members.get(0).name();
  }

  public Optional<Member> member(String name) {
    return members.stream().filter(member -> member.name().equals(name)).findFirst();
  }

  /** Returns the table that the job works on: the first one in the earliest phase. */
  public Member currentMember() {
    return Collections.min(members, Comparator.comparing(Member::phase));
  }

  /** Returns this record in another state, with every table PENDING. */
  public SwapRecord withState(State next, String reason, Instant now) {
    List<Member> reset =
        members.stream().map(member -> member.with(SwapPhase.PENDING, member.progress())).toList();
    return new SwapRecord(id, account, reset, next, cutovers, startedAt, now, reason, "", revision);
  }

  /** Returns this record with one member replaced. */
  public SwapRecord with(Member changed, String newProblem, String wait) {
    List<Member> all =
        members.stream().map(old -> old.table().equals(changed.table()) ? changed : old).toList();
    return new SwapRecord(
        id, account, all, state, cutovers, startedAt, changedAt, newProblem, wait, revision);
  }

  /** Returns whether this aborts a {@code swap:back}, which returns the swap to CUT_OVER. */
  public boolean keepsBothCopies() {
    return state == State.ABORTING && cutovers > 0;
  }

  /** Returns the record that follows once every table is DONE. */
  public SwapRecord settled(Instant now) {
    if (state != State.MOVING) {
      return withState(keepsBothCopies() ? State.CUT_OVER : State.ENDED, problem, now);
    }
    List<Member> moved = members.stream().map(Member::reversed).toList();

    return new SwapRecord(
        id, account, moved, State.CUT_OVER, cutovers + 1, startedAt, now, "", "", revision);
  }

  Bytes encode() {
    return CanonicalJson.encode(
        Map.of(
            "format",
            AttributeValue.n(FORMAT),
            "id",
            AttributeValue.s(id),
            "account",
            AttributeValue.s(account),
            "members",
            new AttributeValue.L(members.stream().map(Member::encode).toList()),
            "wish",
            AttributeValue.s(state.storedName),
            "switches",
            AttributeValue.n(cutovers),
            "began",
            AttributeValue.n(startedAt.toEpochMilli()),
            "changed",
            AttributeValue.n(changedAt.toEpochMilli()),
            "problem",
            AttributeValue.s(problem),
            "waitReason",
            AttributeValue.s(waitReason)));
  }

  /**
   * Decodes a stored record.
   *
   * @throws IllegalArgumentException if the format is unsupported
   */
  static SwapRecord decode(Bytes value, long revision) {
    Map<String, AttributeValue> item = CanonicalJson.decodeItem(value);
    long format = StoredFields.number(item, "format");
    if (format > FORMAT) {
      throw new IllegalArgumentException(
          "Cannot read a swap record in format " + format + "; this version reads " + FORMAT);
    }
    List<AttributeValue> members =
        format == SINGLE_TABLE_FORMAT
            ? List.of(new AttributeValue.M(item))
            : StoredFields.list(item, "members");
    return new SwapRecord(
        StoredFields.text(item, "id"),
        StoredFields.text(item, "account"),
        members.stream().map(Member::decode).toList(),
        State.decode(StoredFields.text(item, "wish")),
        StoredFields.number(item, "switches"),
        Instant.ofEpochMilli(StoredFields.number(item, "began")),
        Instant.ofEpochMilli(StoredFields.number(item, "changed")),
        StoredFields.text(item, "problem"),
        format == SINGLE_TABLE_FORMAT ? "" : StoredFields.text(item, "waitReason"),
        revision);
  }
}
