package io.stillpoint.api.backend;

import java.io.IOException;
import java.util.Optional;

/**
 * What a server remembers about its instances outside their databases, where a restore cannot
 * rewind it. The engine registers this service, possibly after a backend has started. Backends need
 * not use it. Thread-safe.
 */
public interface LocalEvidence {
  /**
   * The symbolic name of the bundle that registers this service. If it is installed, wait for the
   * service. If not, as in the TCK's framework, there is no evidence.
   */
  String ENGINE_BUNDLE = "io.stillpoint.engine";

  /** Stands in for an instance's name, to read and write texts that all instances share. */
  String ALL_INSTANCES = "";

  /** Returns why the other methods cannot be trusted now. An instance waits until this is empty. */
  Optional<String> problem();

  /** Returns the text that an instance last wrote under a key. Does not block. */
  Optional<String> read(String instance, String key);

  /**
   * Replaces a short text durably.
   *
   * @param key letters, digits and dots
   */
  void write(String instance, String key, String text) throws IOException;

  /**
   * Returns why an instance must not initialize an empty database, or empty if it may.
   *
   * @param location as in {@link BackendProperties#LOCATION}
   */
  Optional<String> creationRefusal(String instance, String location);

  /** Withdraws that refusal. Call it only when an operator overrules an {@link Objection}. */
  void allowCreation(String instance, String location) throws IOException;
}
