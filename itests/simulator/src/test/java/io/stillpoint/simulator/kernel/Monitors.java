package io.stillpoint.simulator.kernel;

import java.util.ArrayList;
import java.util.List;

/** Implements {@code synchronized}, so that a fiber can block while it holds a monitor. */
final class Monitors {
  private final Kernel kernel;

  /** One element for each entry. There are few, since most fibers leave before they block. */
  private final List<Hold> holds = new ArrayList<>();

  private record Hold(Object monitor, Fiber owner) {}

  Monitors(Kernel kernel) {
    this.kernel = kernel;
  }

  void enter(Object monitor) {
    Fiber self = kernel.running();
    int last = lastHoldOf(monitor);
    if (last >= 0 && holds.get(last).owner() != self) {
      kernel.await(() -> lastHoldOf(monitor) < 0, Kernel.FOREVER);
    }
    holds.add(new Hold(monitor, self));
  }

  void exit(Object monitor) {
    int last = lastHoldOf(monitor);
    // There is none if the run has ended during a wait on the monitor.
    if (last >= 0) {
      holds.remove(last);
    }
  }

  private int lastHoldOf(Object monitor) {
    int index = holds.size() - 1;
    while (index >= 0 && holds.get(index).monitor() != monitor) {
      index--;
    }
    return index;
  }
}
