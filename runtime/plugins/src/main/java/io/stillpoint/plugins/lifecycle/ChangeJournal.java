package io.stillpoint.plugins.lifecycle;

import io.stillpoint.plugins.PluginActivity;
import io.stillpoint.plugins.PluginActivity.Outcome;
import io.stillpoint.plugins.PluginActivity.Step;
import io.stillpoint.plugins.PluginChange;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/**
 * Remembers the steps and outcomes of the latest changes. Thread safe; one change runs at a time.
 */
final class ChangeJournal {
  private static final int MAX_ENTRIES = 20;
  private static final int MAX_MESSAGE_LENGTH = 2_000;

  private final Deque<Entry> entries = new ArrayDeque<>();
  private long begun;

  private static final class Entry {
    final Instant startedAt = Instant.now();
    final List<Step> steps = new ArrayList<>(List.of(Step.VERIFY));
    final String title;
    Outcome outcome = Outcome.RUNNING;
    String message = "";
    boolean rolledBack;
    Duration pause = Duration.ZERO;
    int parked;
    int aborted;

    Entry(String title) {
      this.title = title;
    }

    PluginActivity view() {
      return new PluginActivity(
          title, startedAt, List.copyOf(steps), outcome, message, pause, parked, aborted);
    }
  }

  synchronized void begin(String title) {
    if (entries.size() == MAX_ENTRIES) {
      entries.removeLast();
    }
    begun++;
    entries.addFirst(new Entry(title));
  }

  /** Records that a step begins. A rollback counts as one step, whatever it repeats. */
  synchronized void step(Step step) {
    List<Step> steps = entries.getFirst().steps;
    if (step == Step.RESUME || !steps.contains(Step.ROLL_BACK)) {
      steps.add(step);
    }
  }

  synchronized void paused(Duration pause, int parked, int aborted) {
    Entry entry = entries.getFirst();
    entry.pause = pause;
    entry.parked = parked;
    entry.aborted = aborted;
  }

  /** Records that the rollback has restored the previous state. */
  synchronized void rolledBack() {
    entries.getFirst().rolledBack = true;
  }

  /** Ends the change, or forgets it if it did nothing but check. The result may be null. */
  synchronized void succeed(@Nullable PluginChange change) {
    if (entries.getFirst().steps.size() == 1) {
      entries.removeFirst();
    } else if (change == null) {
      end(Outcome.COMPLETED, "");
    } else {
      end(
          change.notServing().isEmpty() && change.kind() != PluginChange.Kind.DEFERRED
              ? Outcome.COMPLETED
              : Outcome.DEGRADED,
          (change.headline() + " " + change.note()).strip());
    }
  }

  synchronized void fail(String message) {
    Entry entry = entries.getFirst();
    boolean untouched = List.of(Step.VERIFY, Step.STAGE).containsAll(entry.steps);
    Outcome touched = entry.rolledBack ? Outcome.ROLLED_BACK : Outcome.FAILED;
    end(untouched ? Outcome.REJECTED : touched, message);
  }

  private void end(Outcome outcome, String message) {
    entries.getFirst().outcome = outcome;
    // A message may quote a manifest of any size.
    entries.getFirst().message =
        message.substring(0, Math.min(message.length(), MAX_MESSAGE_LENGTH));
  }

  /** Returns the number of changes so far, or empty while one runs. */
  synchronized OptionalLong idleAfter() {
    boolean running = !entries.isEmpty() && entries.getFirst().outcome == Outcome.RUNNING;
    return running ? OptionalLong.empty() : OptionalLong.of(begun);
  }

  synchronized List<PluginActivity> list() {
    return entries.stream().map(Entry::view).toList();
  }
}
