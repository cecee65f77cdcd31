package io.stillpoint.engine.feature;

import io.stillpoint.engine.dynamodb.Operation;
import io.stillpoint.engine.table.lifecycle.TableListener;
import java.util.Map;

/**
 * A part of the server that builds on the engine, and that the engine does not know.
 *
 * <p>This interface holds all that the engine calls. A feature publishes its operator's services,
 * health checks and metrics as components of its own.
 */
public interface Feature extends TableListener {
  /**
   * Returns the feature's operations by API name. Each needs an access rule in {@code
   * ApiOperation}. They may also fail with a {@link io.stillpoint.engine.request.FeatureException}.
   */
  default Map<String, Operation> operations() {
    return Map.of();
  }
}
