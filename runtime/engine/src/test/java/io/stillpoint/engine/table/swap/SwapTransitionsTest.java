package io.stillpoint.engine.table.swap;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stillpoint.engine.admin.SwapPhase;
import io.stillpoint.engine.table.swap.SwapTransitions.Action;
import io.stillpoint.engine.table.swap.SwapTransitions.Goal;
import io.stillpoint.engine.table.swap.SwapTransitions.Source;
import io.stillpoint.engine.table.swap.SwapTransitions.Target;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Checks the safety and progress of the transition function for every combination of inputs. */
@Tag("RT-5")
class SwapTransitionsTest {
  private static final Set<Source> SERVING =
      EnumSet.of(Source.PLAIN, Source.CAPTURING, Source.PAUSED);
  private static final Set<Target> IRREPLACEABLE = EnumSet.of(Target.SUCCESSOR, Target.PROTECTED);

  private record Input(Goal goal, SwapPhase phase, Source source, Target target) {
    Action action() {
      return SwapTransitions.next(goal, phase, source, target);
    }

    Input with(SwapPhase newPhase, Source newSource, Target newTarget) {
      return new Input(goal, newPhase, newSource, newTarget);
    }
  }

  private static List<Input> all() {
    List<Input> all = new ArrayList<>();
    for (Goal goal : Goal.values()) {
      for (SwapPhase phase : SwapPhase.values()) {
        for (Source source : Source.values()) {
          for (Target target : Target.values()) {
            all.add(new Input(goal, phase, source, target));
          }
        }
      }
    }
    return all;
  }

  @Test
  void choosesOnlySafeActions() {
    all()
        .forEach(input ->
            assertTrue(isSafe(input), () -> "[RT-5/transition] " + input + ": " + input.action()));
    assertEquals(
        EnumSet.allOf(Action.class), all().stream().map(Input::action).collect(Collectors.toSet()));
  }

  private static boolean isSafe(Input in) {
    boolean undisputed = SERVING.contains(in.source) && !IRREPLACEABLE.contains(in.target);
    boolean moving = in.goal == Goal.MOVE && in.source == Source.CAPTURING;
    return switch (in.action()) {
      case START_CAPTURE ->
          in.goal == Goal.MOVE && in.source == Source.PLAIN && in.target == Target.ABSENT;
      case CREATE_TARGET -> moving && in.target == Target.ABSENT;
      case REUSE_TARGET -> moving && in.target == Target.REUSABLE;
      case FENCE_TARGET -> moving && in.target == Target.UNFENCED;
      case COPY, CATCH_UP, VERIFY -> moving && in.target == Target.OWNED;
      case CUT_OVER -> moving && in.target == Target.OWNED && in.phase == SwapPhase.CUTTING_OVER;
      case REGISTER ->
          in.target == Target.SUCCESSOR
              && (in.source == Source.MOVED || in.source == Source.MISSING);
      case RESUME_WRITES -> undisputed && in.source == Source.PAUSED;
      case RELEASE -> undisputed && (in.goal == Goal.CLEAN_UP || in.goal == Goal.KEEP_BOTH);
      case DELETE_TARGET ->
          in.source == Source.UNREGISTERED
              ? !IRREPLACEABLE.contains(in.target)
              : undisputed
                  && in.source != Source.PAUSED
                  && (in.goal == Goal.MOVE || in.goal == Goal.CLEAN_UP);
      case CLEAR_DIRTY_KEYS ->
          in.goal == Goal.CLEAN_UP && in.source == Source.PLAIN && in.target == Target.ABSENT;
      case AWAIT_TARGET -> in.target == Target.UNREACHABLE || in.target == Target.DROPPING;
      case AWAIT_RECOVERY -> !undisputed;
      case ABORT -> in.goal == Goal.MOVE && !SERVING.contains(in.source);
      case COMPLETE ->
          in.goal != Goal.MOVE && in.source != Source.MOVED && in.source != Source.PAUSED;
    };
  }

  @Test
  void endsOrAwaitsOperatorFromEveryState() {
    for (Input start : all()) {
      Set<Input> seen = new HashSet<>();
      for (Input input = start; input != null; input = apply(input)) {
        assertTrue(seen.add(input), () -> "loops from " + start);
      }
    }
  }

  /** Models a successful action. Returns null if the job has nothing more to do. */
  private static Input apply(Input in) {
    return switch (in.action()) {
      case START_CAPTURE, RESUME_WRITES -> in.with(in.phase, Source.CAPTURING, in.target);
      case CREATE_TARGET -> in.with(SwapPhase.COPYING, in.source, Target.OWNED);
      case REUSE_TARGET -> in.with(SwapPhase.CATCHING_UP, in.source, Target.UNFENCED);
      case FENCE_TARGET -> in.with(in.phase, in.source, Target.OWNED);
      case COPY, CATCH_UP, VERIFY ->
          in.with(
              new TreeSet<>(EnumSet.allOf(SwapPhase.class)).higher(in.phase), in.source, in.target);
      case CUT_OVER -> in.with(in.phase, Source.MOVED, Target.SUCCESSOR);
      case REGISTER ->
          new Input(
              in.goal == Goal.MOVE ? Goal.STAY : Goal.MOVE,
              in.phase,
              Source.CAPTURING,
              Target.REUSABLE);
      case RELEASE ->
          in.with(
              SwapPhase.CLEANING_UP,
              in.goal == Goal.CLEAN_UP ? Source.PLAIN : in.source,
              in.target);
      case DELETE_TARGET -> in.with(in.phase, in.source, Target.DROPPING);
      case AWAIT_TARGET -> in.with(in.phase, in.source, Target.ABSENT);
      case ABORT -> new Input(Goal.CLEAN_UP, SwapPhase.PENDING, in.source, in.target);
      case CLEAR_DIRTY_KEYS, COMPLETE, AWAIT_RECOVERY -> null;
    };
  }
}
