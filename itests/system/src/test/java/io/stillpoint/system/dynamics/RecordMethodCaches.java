package io.stillpoint.system.dynamics;

import java.lang.invoke.MethodHandle;
import java.lang.invoke.MethodHandles;
import java.lang.reflect.Proxy;
import java.lang.runtime.ObjectMethods;
import java.util.List;

/**
 * Evicts bundle classes from the JDK's caches for record methods.
 *
 * <p>The JDK builds a record's {@code equals}, {@code hashCode} and {@code toString} from shared
 * method handles. Each handle remembers the last type to which it was adapted (JDK-8078641), and
 * thus that type's class loader. This is not a leak: the next record to be linked replaces it.
 */
final class RecordMethodCaches {
  private RecordMethodCaches() {}

  /** Links the three methods for a placeholder class. */
  static void evict() {
    // Since Java 18, classes from the built-in loaders have a separate cache.
    Class<?> placeholder =
        Proxy.newProxyInstance(new ClassLoader() {}, new Class<?>[0], (proxy, method, args) -> null)
            .getClass();
    for (String method : List.of("equals", "hashCode", "toString")) {
      try {
        ObjectMethods.bootstrap(
            MethodHandles.lookup(),
            method,
            MethodHandle.class,
            placeholder,
            "self",
            MethodHandles.identity(placeholder));
      } catch (Throwable e) {
        throw new IllegalStateException("Cannot link the record method " + method, e);
      }
    }
  }
}
