package io.stillpoint.simulator.step;

import java.time.Duration;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.StringJoiner;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Counts, over many runs, the faults and the operators' commands that they overlapped. */
public final class Coverage {
  private final Map<Pair, Integer> overlaps = new HashMap<>();
  private final Map<Action, Integer> successes = new EnumMap<>(Action.class);
  private long faults;
  private Duration simulated = Duration.ZERO;

  private record Pair(Action action, Fault fault) {}

  void addCommand(Action action, boolean succeeded, Set<Fault> overlapping) {
    successes.merge(action, succeeded ? 1 : 0, Integer::sum);
    overlapping.forEach(fault -> overlaps.merge(new Pair(action, fault), 1, Integer::sum));
  }

  void addRun(int faultCount, Duration length) {
    faults += faultCount;
    simulated = simulated.plus(length);
  }

  public String summary() {
    int pairs = Action.of(Action.Actor.OPERATOR).size() * Fault.values().length;
    return "The others had %d faults in %d simulated days; %d of %d pairs of a command and a fault overlapped"
        .formatted(faults, simulated.toDays(), overlaps.size(), pairs);
  }

  /** Returns a Markdown table with a row for each command and a column for each fault. */
  public String table() {
    StringJoiner table = new StringJoiner("\n");
    table.add(row("Command", "Succeeded", Fault::name));
    table.add(row("---", "---:", fault -> "---:"));
    for (Action action : Action.of(Action.Actor.OPERATOR)) {
      table.add(
          row(
              action.name(),
              successes.getOrDefault(action, 0),
              fault -> overlaps.getOrDefault(new Pair(action, fault), 0)));
    }
    return table.toString();
  }

  private static String row(String command, Object succeeded, Function<Fault, Object> cell) {
    return Stream.concat(Stream.of(command, succeeded), Stream.of(Fault.values()).map(cell))
        .map(String::valueOf)
        .collect(Collectors.joining(" | ", "| ", " |"));
  }
}
