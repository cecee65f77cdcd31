package io.stillpoint.engine.table.swap;

import io.stillpoint.engine.admin.SwapPhase;
import io.stillpoint.engine.catalog.SwapRecord;
import io.stillpoint.engine.catalog.SwapRecord.Member;
import io.stillpoint.engine.catalog.SwapRecord.State;

/**
 * Chooses the next action for one table of a swap, as a pure function of the swap record and the
 * states of the two copies.
 *
 * <p>The <em>source</em> is always the copy that the name registry points to, and the
 * <em>target</em> is the other one. Moving back after an abort or a {@code swap:back} is therefore
 * an ordinary move.
 */
final class SwapTransitions {
  /** What the swap record asks for. */
  enum Goal {
    /** The table belongs on the target. */
    MOVE,
    /** The table has cut over to its destination. */
    STAY,
    /** The table stays, and capture continues for a later {@code swap:back}. */
    KEEP_BOTH,
    /** The table stays, and the target is to be deleted. */
    CLEAN_UP
  }

  /** The state of the registered copy. */
  enum Source {
    /** The table was deleted or forgotten, or is registered on a third instance. */
    UNREGISTERED,
    /** The instance does not have the table. */
    MISSING,
    /** The copy is older than its registration, or has the role COPY. */
    OUTDATED,
    /** The copy belongs to another open swap. */
    FOREIGN,
    /** The copy serves without capturing dirty keys for this swap. */
    PLAIN,
    CAPTURING,
    PAUSED,
    MOVED
  }

  /** The state of the other copy. */
  enum Target {
    UNREACHABLE,
    ABSENT,
    /** The backend has deferred the drop. */
    DROPPING,
    /** A cutover to this copy has committed. */
    SUCCESSOR,
    /** The copy may hold writes that exist nowhere else. */
    PROTECTED,
    /** The copy has no checkpoint, or one of the copies has fallen behind that checkpoint. */
    UNUSABLE,
    /** An old copy that differs from the source only under dirty keys. */
    REUSABLE,
    /** The checkpoint is valid, but an earlier job owner could still write to the copy. */
    UNFENCED,
    /** The checkpoint is valid, and only this job owner can write to the copy. */
    OWNED
  }

  /** One idempotent unit of work. */
  enum Action {
    START_CAPTURE,
    CREATE_TARGET,
    REUSE_TARGET,
    FENCE_TARGET,
    COPY,
    CATCH_UP,
    VERIFY,
    CUT_OVER,
    REGISTER,
    RESUME_WRITES,
    RELEASE,
    DELETE_TARGET,
    CLEAR_DIRTY_KEYS,
    AWAIT_TARGET,
    AWAIT_RECOVERY,
    ABORT,
    COMPLETE
  }

  private SwapTransitions() {}

  /** Returns the goal for a table that is registered on the given instance. */
  static Goal goal(SwapRecord record, Member member, String instance) {
    boolean moved = instance.equals(member.target());
    if (record.state() == State.MOVING) {
      return moved ? Goal.STAY : Goal.MOVE;
    }
    if (record.state() == State.ABORTING && moved) {
      return Goal.MOVE;
    }
    return record.keepsBothCopies() ? Goal.KEEP_BOTH : Goal.CLEAN_UP;
  }

  static Action next(Goal goal, SwapPhase phase, Source source, Target target) {
    return switch (source) {
      case MOVED, MISSING ->
          switch (target) {
            case SUCCESSOR -> Action.REGISTER;
            case UNREACHABLE -> Action.AWAIT_TARGET;
            default -> Action.AWAIT_RECOVERY;
          };
      case OUTDATED -> Action.AWAIT_RECOVERY;
      case FOREIGN -> goal == Goal.MOVE ? Action.ABORT : Action.COMPLETE;
      case UNREGISTERED ->
          goal == Goal.MOVE ? Action.ABORT : withoutTarget(target, Action.COMPLETE);
      case PLAIN, CAPTURING, PAUSED -> whileServing(goal, phase, source, target);
    };
  }

  private static Action whileServing(Goal goal, SwapPhase phase, Source source, Target target) {
    if (target == Target.PROTECTED || target == Target.SUCCESSOR) {
      return Action.AWAIT_RECOVERY;
    }
    if (source == Source.PAUSED) {
      // The previous owner stopped during a write pause. Ending the pause fences off its cutover.
      return Action.RESUME_WRITES;
    }
    boolean released = phase == SwapPhase.CLEANING_UP;
    return switch (goal) {
      // A target that existed while capture was off has missed writes.
      case MOVE ->
          source == Source.PLAIN
              ? withoutTarget(target, Action.START_CAPTURE)
              : move(phase, target);
      case STAY -> Action.COMPLETE;
      case KEEP_BOTH -> released ? Action.COMPLETE : Action.RELEASE;
      case CLEAN_UP ->
          released && source == Source.PLAIN
              ? withoutTarget(target, Action.CLEAR_DIRTY_KEYS)
              : Action.RELEASE;
    };
  }

  private static Action move(SwapPhase phase, Target target) {
    return switch (target) {
      case REUSABLE -> Action.REUSE_TARGET;
      case UNFENCED -> Action.FENCE_TARGET;
      case OWNED ->
          switch (phase) {
            case COPYING -> Action.COPY;
            case CATCHING_UP, FINAL_CATCH_UP -> Action.CATCH_UP;
            case VERIFYING -> Action.VERIFY;
            case CUTTING_OVER -> Action.CUT_OVER;
            case PENDING, CLEANING_UP, DONE -> Action.DELETE_TARGET;
          };
      default -> withoutTarget(target, Action.CREATE_TARGET);
    };
  }

  /** Returns {@code then} once no deletable target remains. */
  private static Action withoutTarget(Target target, Action then) {
    return switch (target) {
      case ABSENT, PROTECTED, SUCCESSOR -> then;
      case UNREACHABLE, DROPPING -> Action.AWAIT_TARGET;
      case UNUSABLE, REUSABLE, UNFENCED, OWNED -> Action.DELETE_TARGET;
    };
  }
}
