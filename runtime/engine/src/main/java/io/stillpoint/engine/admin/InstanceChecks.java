package io.stillpoint.engine.admin;

import java.util.Optional;
import org.osgi.annotation.versioning.ProviderType;

/** Tells whether a backend really works. Problems are sentences for the operator. Thread-safe. */
@ProviderType
public interface InstanceChecks {
  /**
   * Writes an entry to a hidden table, reads it, and finds it in a snapshot if the instance has
   * them. Works while requests are suspended. Blocks for some seconds at most.
   *
   * @return what has failed, or empty
   */
  Optional<String> probe(String instance);
}
