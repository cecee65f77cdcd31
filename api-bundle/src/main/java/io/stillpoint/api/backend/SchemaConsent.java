package io.stillpoint.api.backend;

import java.util.Optional;

/**
 * Tells a backend whether an operator has confirmed the upgrade of a database's schema (RT-14). An
 * upgrade locks out the servers that run an older version, so an {@link UpdateMode#OVERLAPPING}
 * backend must ask before its first write to a database with a lower schema version than its own.
 * That also holds after a reconnect. An empty database needs no consent.
 *
 * <p>The server registers this service, possibly after a backend has started. Get it through the
 * backend's own bundle context, and take its absence for a refusal. Thread-safe.
 */
public interface SchemaConsent {
  /**
   * Asks for one attempt to upgrade a database. Does not block.
   *
   * <p>After a refusal, the instance leaves the database unchanged, and reports {@link
   * InstanceStatus#CONNECTING} with the returned text as its reason. It reads the schema version
   * and asks again at least once a minute.
   *
   * @param location as in {@link BackendProperties#LOCATION}
   * @param stored the database's schema version
   * @param target the {@code schema} of the bundle's {@link BackendProperties#CAPABILITY}
   * @return the refusal, which tells the operator how to confirm; empty if the upgrade may begin
   */
  Optional<String> upgradeRefusal(String location, int stored, int target);
}
