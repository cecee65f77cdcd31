package io.stillpoint.engine.admin;

import java.util.List;
import org.osgi.annotation.versioning.ProviderType;

/**
 * Reports on this server's backend instances (OPS-1). Implementations are thread-safe and never
 * wait for a database.
 */
@ProviderType
public interface Backends {
  /**
   * Returns all registered instances, ordered by name. An instance that cannot serve is included,
   * with the cause in {@link BackendSummary#reason()}.
   */
  List<BackendSummary> list();

  /**
   * Returns the details of an instance. If two services registered the same name, describes the one
   * that was accepted.
   *
   * @throws AdminException if the instance is not registered
   */
  BackendDetails describe(String instance);
}
