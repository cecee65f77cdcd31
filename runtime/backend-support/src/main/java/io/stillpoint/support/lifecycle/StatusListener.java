package io.stillpoint.support.lifecycle;

import io.stillpoint.api.backend.InstanceStatus;

/** Receives the events of a backend instance, on the thread that detects them. */
public interface StatusListener {
  /**
   * Reports the current status. The same status may be reported repeatedly.
   *
   * @param reason a sentence for the operator; null if the instance is fully operational
   */
  void changed(InstanceStatus status, String reason);

  /** Reports that another server changed the coordination store, so the engine should poll it. */
  default void coordinationChanged() {}
}
