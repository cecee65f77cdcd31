package io.stillpoint.engine.admin;

import java.util.List;
import org.osgi.annotation.versioning.ProviderType;

/**
 * Reports instances that violated the storage contract and releases them from quarantine (RT-6).
 * See docs/operating/plugins.md for the policy. Implementations are thread-safe.
 */
@ProviderType
public interface Quarantine {
  /** Returns the instances with recorded violations, ordered by name. */
  List<QuarantineSummary> list();

  /**
   * Clears an instance's violations and ends its quarantine immediately.
   *
   * @throws AdminException if the instance has no recorded violations
   */
  void lift(String instance);
}
