package io.stillpoint.plugins.lifecycle;

import io.stillpoint.engine.admin.InstanceControl;
import io.stillpoint.plugins.BackendBundles;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.BooleanSupplier;
import org.osgi.framework.Bundle;
import org.osgi.framework.BundleException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Remembers the bundles that can be neither used nor replaced, and keeps requests away from them.
 * Changes to such a bundle are only saved; see {@link DeferredChanges}. Thread safe.
 */
final class StuckBundles {
  /** For a bundle that only a restart frees. */
  static final BooleanSupplier NEVER_RELEASED = () -> false;

  private static final Logger LOG = LoggerFactory.getLogger(StuckBundles.class);

  /**
   * A stuck bundle.
   *
   * @param reason a sentence that names the version at fault
   * @param released tells whether the bundle has let go after all
   */
  record Stuck(Bundle bundle, String reason, BooleanSupplier released) {}

  private final Map<String, Stuck> bySymbolicName = new ConcurrentSkipListMap<>();
  private final InstanceControl engine;
  private final BackendBundles bundles;

  StuckBundles(InstanceControl engine, BackendBundles bundles) {
    this.engine = engine;
    this.bundles = bundles;
  }

  /** Gives a bundle up, and returns the exception that says so. */
  BundleException add(Bundle bundle, String fault, BooleanSupplier released) {
    String reason = "%s %s %s.".formatted(bundle.getSymbolicName(), bundle.getVersion(), fault);
    LOG.error("{} For a thread dump, run kill -QUIT.", reason);
    bySymbolicName.put(bundle.getSymbolicName(), new Stuck(bundle, reason, released));
    engine.excludeBundle(bundle.getBundleId(), bundles.instanceNames(bundle));
    return new BundleException(reason);
  }

  /** Distrusts the late return of a stuck bundle, which an interrupt may have cut short. */
  void keepUntilRestart(Bundle bundle) {
    bySymbolicName.computeIfPresent(
        bundle.getSymbolicName(),
        (name, stuck) -> new Stuck(bundle, stuck.reason(), NEVER_RELEASED));
  }

  void remove(Bundle bundle) {
    bySymbolicName.remove(bundle.getSymbolicName());
    engine.includeBundle(bundle.getBundleId());
  }

  Optional<String> reason(String symbolicName) {
    return Optional.ofNullable(bySymbolicName.get(symbolicName)).map(Stuck::reason);
  }

  boolean contains(Bundle bundle) {
    return bySymbolicName.containsKey(bundle.getSymbolicName());
  }

  void requireAbsent(Bundle bundle) throws BundleException {
    Optional<String> reason = reason(bundle.getSymbolicName());
    if (reason.isPresent()) {
      throw new BundleException(reason.get());
    }
  }

  List<Stuck> all() {
    return List.copyOf(bySymbolicName.values());
  }
}
