package io.stillpoint.engine.catalog;

import static io.stillpoint.engine.codec.FieldType.BINARY;
import static io.stillpoint.engine.codec.FieldType.EPOCH_MILLIS;
import static io.stillpoint.engine.codec.FieldType.LONG;
import static io.stillpoint.engine.codec.FieldType.TABLE_ID;
import static io.stillpoint.engine.codec.FieldType.TEXT;
import static io.stillpoint.engine.codec.FieldType.enumOf;
import static io.stillpoint.engine.codec.FieldType.listOf;
import static io.stillpoint.engine.codec.FieldType.objectOf;

import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.api.storage.TableId;
import io.stillpoint.engine.admin.SwapPhase;
import io.stillpoint.engine.codec.Layout;
import io.stillpoint.engine.codec.RecordCodec;
import io.stillpoint.engine.codec.UnreadableRecordException;
import java.time.Instant;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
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
 * @param timeline the home's timeline when an operator asked for the move, if it had one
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
    Optional<String> problem,
    Optional<String> waitReason,
    Optional<String> timeline,
    long revision) {
  private static final int FORMAT = 3;

  /** The state of a swap. The constant names are stored, and operators see them. */
  public enum State {
    /** The table is being moved to the target. */
    MOVING,
    /**
     * Cutover is complete. The old copy stays as of cutover, and the serving copy captures dirty
     * keys so that {@code swap:back} can catch the old copy up.
     */
    CUT_OVER,
    /** The move is being canceled. Tables that have already cut over move back. */
    ABORTING,
    /** The old copy is being deleted. */
    FINISHING,
    /** The swap and its cleanup are complete. */
    ENDED;

    /** Returns whether a swap in this state needs no job. */
    public boolean isSettled() {
      return this == CUT_OVER || this == ENDED;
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
    private static final Layout<Member> LAYOUT =
        fields ->
            new Member(
                fields.required("name", TEXT, Member::name),
                fields.required("table", TABLE_ID, Member::table),
                fields.required("source", TEXT, Member::source),
                fields.required("target", TEXT, Member::target),
                fields.required("phase", enumOf(SwapPhase.class), Member::phase),
                fields.required("progress", BINARY, Member::progress));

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
  public SwapRecord withState(State next, Optional<String> reason, Instant now) {
    List<Member> reset =
        members.stream().map(member -> member.with(SwapPhase.PENDING, member.progress())).toList();
    return new SwapRecord(
        id,
        account,
        reset,
        next,
        cutovers,
        startedAt,
        now,
        reason,
        Optional.empty(),
        timeline,
        revision);
  }

  public SwapRecord requestedOn(Optional<String> homeTimeline) {
    return new SwapRecord(
        id,
        account,
        members,
        state,
        cutovers,
        startedAt,
        changedAt,
        problem,
        waitReason,
        homeTimeline,
        revision);
  }

  /** Returns this record with one member replaced. */
  public SwapRecord with(Member changed, Optional<String> newProblem, Optional<String> wait) {
    List<Member> all =
        members.stream().map(old -> old.table().equals(changed.table()) ? changed : old).toList();
    return new SwapRecord(
        id,
        account,
        all,
        state,
        cutovers,
        startedAt,
        changedAt,
        newProblem,
        wait,
        timeline,
        revision);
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
        id,
        account,
        moved,
        State.CUT_OVER,
        cutovers + 1,
        startedAt,
        now,
        Optional.empty(),
        Optional.empty(),
        timeline,
        revision);
  }

  Bytes encode() {
    return codec(revision).encode(this);
  }

  /** Throws {@link UnreadableRecordException} if the row is damaged or has an unknown format. */
  static SwapRecord decode(Bytes value, long revision) {
    return codec(revision).decode(value);
  }

  private static RecordCodec<SwapRecord> codec(long revision) {
    return RecordCodec.json(
        "swap record",
        fields -> {
          fields.format("format", FORMAT);
          return new SwapRecord(
              fields.required("id", TEXT, SwapRecord::id),
              fields.required("account", TEXT, SwapRecord::account),
              fields.required("members", listOf(objectOf(Member.LAYOUT)), SwapRecord::members),
              fields.required("state", enumOf(State.class), SwapRecord::state),
              fields.required("cutovers", LONG, SwapRecord::cutovers),
              fields.required("started", EPOCH_MILLIS, SwapRecord::startedAt),
              fields.required("changed", EPOCH_MILLIS, SwapRecord::changedAt),
              fields.optionalText("problem", SwapRecord::problem),
              fields.optionalText("waitReason", SwapRecord::waitReason),
              fields.optionalText("timeline", SwapRecord::timeline),
              revision);
        });
  }
}
