package io.stillpoint.engine.dispatch;

import io.stillpoint.api.storage.StorageEngine;
import java.net.URL;
import java.util.Collections;
import org.osgi.framework.Bundle;
import org.osgi.framework.FrameworkUtil;

/**
 * Loads the API's classes before threads race for them.
 *
 * <p>Felix 7.0.5 leaves the thread that lost such a race in the class loader that it raced for
 * ({@code BundleClassLoader.m_classLocks}), and since Java 21 a thread that has ended still refers
 * to what it ran. The API's loader outlives an update of engine or backends, so their old classes
 * would stay in memory.
 */
final class SharedClasses {
  private SharedClasses() {}

  /** Does nothing where no framework runs. */
  static void load() {
    Bundle api;
    try {
      api = FrameworkUtil.getBundle(StorageEngine.class);
    } catch (NoClassDefFoundError e) {
      // On a module path its classes need not even be there (RT-9).
      return;
    }
    if (api == null) {
      return;
    }
    for (URL file : Collections.list(api.findEntries("io", "*.class", true))) {
      String name = file.getPath().replaceFirst("^/", "").replaceFirst("\\.class$", "");
      try {
        api.loadClass(name.replace('/', '.'));
      } catch (ClassNotFoundException e) {
        throw new IllegalStateException("the API's bundle has no class " + name, e);
      }
    }
  }
}
