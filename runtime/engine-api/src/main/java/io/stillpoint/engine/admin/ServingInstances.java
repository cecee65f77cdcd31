package io.stillpoint.engine.admin;

import org.osgi.annotation.versioning.ProviderType;

/**
 * Marker service whose properties list the instances that accept requests. It has no methods, so
 * the launcher can read it without loading an engine class. An instance is listed only after the
 * engine has verified that it belongs to this deployment.
 */
@ProviderType
public interface ServingInstances {
  /** Service property that holds the instance names as a {@code String[]}. */
  String INSTANCES = "stillpoint.engine.serving";

  /**
   * Service property that holds {@code NAME: REASON} for each instance that the engine has
   * rejected, and for which {@code recover} has no remedy, as a {@code String[]}.
   */
  String REJECTIONS = "stillpoint.engine.rejections";

  /**
   * Service property that holds {@code NAME: REASON} for each instance that is not serving, as a
   * {@code String[]}.
   */
  String PROBLEMS = "stillpoint.engine.problems";
}
