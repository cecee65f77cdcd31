package io.stillpoint.engine;

import io.stillpoint.api.storage.StorageEngine;
import io.stillpoint.format.table.TableDefinition;
import java.net.URL;
import java.util.Collections;
import org.osgi.framework.Bundle;
import org.osgi.framework.FrameworkUtil;

/**
 * Loads shared classes eagerly to avoid a class loader leak.
 *
 * <p>When two threads race to load a class, Felix 7.0.5 retains the losing thread in {@code
 * BundleClassLoader.m_classLocks}. A terminated thread still references its task. The loaders of
 * the API and format bundles outlive updates of the engine and backends, so they would keep their
 * old classes in memory.
 */
final class ClassPreloader {
  private ClassPreloader() {}

  /** Loads all classes of those two bundles. Does nothing outside an OSGi framework. */
  static void load() {
    loadBundleOf(StorageEngine.class);
    loadBundleOf(TableDefinition.class);
  }

  private static void loadBundleOf(Class<?> member) {
    Bundle bundle;
    try {
      bundle = FrameworkUtil.getBundle(member);
    } catch (NoClassDefFoundError e) {
      // On the module path, the OSGi classes may be absent (RT-9).
      return;
    }
    if (bundle == null) {
      return;
    }
    for (URL file : Collections.list(bundle.findEntries("io", "*.class", true))) {
      String name = file.getPath().replaceFirst("^/", "").replaceFirst("\\.class$", "");
      try {
        bundle.loadClass(name.replace('/', '.'));
      } catch (ClassNotFoundException e) {
        throw new IllegalStateException("Cannot load " + name + " from " + bundle, e);
      }
    }
  }
}
