package io.stillpoint.engine;

import io.stillpoint.api.storage.StorageEngine;
import java.net.URL;
import java.util.Collections;
import org.osgi.framework.Bundle;
import org.osgi.framework.FrameworkUtil;

/**
 * Loads shared classes eagerly to avoid a class loader leak.
 *
 * <p>When two threads race to load a class, Felix 7.0.5 retains the losing thread in {@code
 * BundleClassLoader.m_classLocks}. Since Java 21, a terminated thread still references its task.
 * The API bundle's loader outlives updates of the engine and backends, so it would keep their old
 * classes in memory.
 */
final class ClassPreloader {
  private ClassPreloader() {}

  /** Loads all classes of the API bundle. Does nothing outside an OSGi framework. */
  static void load() {
    Bundle api;
    try {
      api = FrameworkUtil.getBundle(StorageEngine.class);
    } catch (NoClassDefFoundError e) {
      // On the module path, the OSGi classes may be absent (RT-9).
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
        throw new IllegalStateException("Cannot load a class listed in the API bundle: " + name, e);
      }
    }
  }
}
