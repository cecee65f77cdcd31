package io.stillpoint.engine.admin;

import org.osgi.annotation.versioning.ProviderType;

/**
 * Collects the findings of every {@link FindingSource} (OPS-21). Implementations are thread-safe.
 */
@ProviderType
public interface RecoveryPlanner {
  /**
   * Examines the deployment, and applies no remedy. Blocks. Just after a restore, it first waits up
   * to 20 seconds for this server to decide whether the database may serve. An unavailable database
   * causes no exception, but sections that state their failure.
   */
  RecoveryPlan plan();
}
