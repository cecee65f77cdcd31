package io.stillpoint.simulator.kernel;

import java.util.function.BooleanSupplier;

/** A simulated thread. Only the {@link Kernel} and the substitutes use its state. */
public final class Fiber {
  final SimulatedProcess process;
  final Runnable task;

  /** The real thread that holds the fiber's stack; null until the fiber has begun. */
  Carriers.Carrier carrier;

  /** The one event that may run the fiber next. */
  Kernel.Event event;

  /** What the fiber waits for, or null if it only waits for its event. */
  BooleanSupplier condition;

  boolean interrupted;

  Fiber(SimulatedProcess process, Runnable task) {
    this.process = process;
    this.task = task;
  }
}
