package io.stillpoint.api.backend;

import java.io.IOException;
import java.util.Optional;
import org.osgi.annotation.versioning.ConsumerType;

/**
 * An instance's refusal of a database that it can reach, but that may have lost writes. An example
 * is a former primary. The instance publishes the objection as {@link BackendProperties#OBJECTION},
 * with its reason in the status, and the command {@code recover} offers to overrule it.
 */
@ConsumerType
@FunctionalInterface
public interface Objection {
  /**
   * Forgets the evidence against the database, so that the instance's next attempt opens it. Called
   * on any thread, after an operator has agreed. Must not wait for the database.
   */
  void overrule() throws IOException;

  /**
   * Returns what overruling endangers, if nothing shows that the database lacks writes. {@code
   * recover} then shows these sentences, and does not ask for {@code --discard-writes}. They are
   * part of what the operator confirms, so they must not change by themselves, or contain secrets.
   * Called on any thread. Must not block.
   *
   * @return never null; empty, as by default, if overruling gives up writes
   */
  default Optional<String> risk() {
    return Optional.empty();
  }
}
