package io.stillpoint.support.lifecycle;

import io.stillpoint.api.backend.InstanceStatus;
import io.stillpoint.support.config.Note;
import java.io.IOException;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Connects a backend instance to its server. Any of the instance's threads may call it. */
public interface StatusListener {
  /**
   * Reports the current status. The same status may be reported repeatedly.
   *
   * @param reason a sentence for the operator; null if the instance is fully operational
   */
  void changed(InstanceStatus status, @Nullable String reason);

  /** Reports that another server changed the coordination store, so the engine should poll it. */
  default void coordinationChanged() {}

  /**
   * Returns whether the instance only tests new settings next to the running one. The server logs
   * the outcome, so a trial does not log its status.
   */
  default boolean isTrial() {
    return false;
  }

  /** Returns false if the server only wants the configuration validated. */
  default boolean mayOpen() {
    return true;
  }

  /**
   * Returns why the instance must not initialize an empty database, or empty if it may. The server
   * refuses that if it expects to find data.
   *
   * @param location the configured database
   */
  default Optional<String> creationRefusal(String location) {
    return Optional.empty();
  }

  /** Withdraws the {@link #creationRefusal}, because an operator has given up the data. */
  default void allowCreation(String location) throws IOException {}

  /**
   * Asks for one attempt to upgrade a shared database, as {@link
   * io.stillpoint.api.backend.SchemaConsent} specifies. Outside an OSGi framework, as in a unit
   * test, nothing is refused.
   */
  default Optional<String> upgradeRefusal(String location, int stored, int target) {
    return Optional.empty();
  }

  /** Returns why the instance must not open its database yet, or empty if it may. */
  default Optional<String> reasonToWait() {
    return Optional.empty();
  }

  /**
   * Returns a place in the server's local state. Ask once for each key.
   *
   * @param key letters, digits and dots
   */
  default Note note(String key) {
    return Note.inMemory();
  }

  /**
   * Like {@link #note}, but all instances on this server share the place. Begin the key with the
   * backend's name.
   */
  default Note sharedNote(String key) {
    return Note.inMemory();
  }
}
