package io.stillpoint.simulator.step;

/** What a step of a {@link Plan} can be. */
public sealed interface StepKind permits Action, Fault {
  String name();

  /** Returns how often it is chosen, relative to the others of its sort. */
  int weight();
}
