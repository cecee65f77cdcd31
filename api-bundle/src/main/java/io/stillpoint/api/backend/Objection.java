package io.stillpoint.api.backend;

import java.io.IOException;
import org.osgi.annotation.versioning.ConsumerType;

/**
 * An instance's refusal of a database that it can reach, but that seems to have lost writes. An
 * example is a former primary. The instance publishes the objection as {@link
 * BackendProperties#OBJECTION}, with its reason in the status, and the command {@code recover}
 * offers to overrule it.
 */
@ConsumerType
@FunctionalInterface
public interface Objection {
  /**
   * Forgets the evidence against the database, so that the instance's next attempt opens it. Called
   * on any thread, after an operator has agreed to discard writes. Must not wait for the database.
   */
  void overrule() throws IOException;
}
