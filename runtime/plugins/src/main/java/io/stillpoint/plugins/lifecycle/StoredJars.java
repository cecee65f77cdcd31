package io.stillpoint.plugins.lifecycle;

import io.stillpoint.engine.admin.LocalJars;
import io.stillpoint.plugins.jar.PluginStore;
import io.stillpoint.plugins.jar.Source;
import java.io.IOException;
import java.io.InputStream;
import java.util.Set;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Shares the jars of the {@link PluginStore} with the engine, and deletes those that neither this
 * server nor the deployment needs. Thread safe.
 */
public final class StoredJars implements LocalJars {
  private static final Logger LOG = LoggerFactory.getLogger(StoredJars.class);

  private final PluginStore store;
  private final Supplier<Set<String>> neededByDeployment;

  /** Guarded by this. */
  private int runningChanges;

  StoredJars(PluginStore store, Supplier<Set<String>> neededByDeployment) {
    this.store = store;
    this.neededByDeployment = neededByDeployment;
  }

  /**
   * Runs a change, and deletes no jar meanwhile: a change stores its jar before anything names it.
   */
  public <T> T keepDuring(Supplier<T> change) {
    beginChange();
    try {
      return change.get();
    } finally {
      endChange();
    }
  }

  @Override
  public boolean has(String sha256) throws IOException {
    return store.isIntact(new Source.Stored(sha256));
  }

  @Override
  public InputStream open(String sha256) throws IOException {
    return store.open(new Source.Stored(sha256));
  }

  @Override
  public String add(Content content) throws IOException {
    beginChange();
    try {
      return store.add(content::writeTo).sha256();
    } finally {
      endChange();
    }
  }

  private synchronized void beginChange() {
    runningChanges++;
  }

  private synchronized void endChange() {
    if (--runningChanges == 0) {
      try {
        store.deleteUnused(neededByDeployment.get());
      } catch (IOException e) {
        LOG.warn("Unused jars cannot be deleted: {}", e.getMessage());
      }
    }
  }
}
