package io.stillpoint.mongodb.database;

import java.lang.reflect.Method;

/**
 * Takes over the pruning of the driver's static buffer pool. The driver's own pruning thread never
 * exits, so each bundle update would leak it along with the old class loader. The driver has no
 * public API for this.
 */
final class DriverBuffers {
  private static final String POOL = "com.mongodb.internal.connection.PowerOfTwoBufferPool";

  private DriverBuffers() {}

  static void stopPruningThread() {
    invoke("disablePruning");
  }

  /** Releases buffers that have been idle for a minute. */
  static void prune() {
    invoke("prune");
  }

  private static void invoke(String name) {
    try {
      Class<?> pool = Class.forName(POOL);
      Method method = pool.getDeclaredMethod(name);
      method.setAccessible(true);
      method.invoke(pool.getField("DEFAULT").get(null));
    } catch (ReflectiveOperationException e) {
      throw new LinkageError("The embedded MongoDB driver has no " + POOL + "." + name, e);
    }
  }
}
