package io.stillpoint.engine.admin;

import java.util.List;
import org.osgi.annotation.versioning.ProviderType;

/**
 * The instances whose code failed against the contract, and those that are put aside for it (RT-6);
 * docs/operating/plugins.md says for what and how long. Any thread.
 */
@ProviderType
public interface Quarantine {
  /** Every instance that has failed since the server's start, by name. */
  List<QuarantineSummary> list();

  /**
   * Forgets what an instance has done, and lets it serve at once if it was put aside.
   *
   * @throws AdminException if it has done nothing
   */
  void lift(String instance);
}
