package io.stillpoint.plugins;

/** The life cycle state of an OSGi bundle, in the words that operators see. */
public enum BundleState {
  ACTIVE,
  STARTING,
  STOPPING,
  /** OSGi's RESOLVED: the bundle could be started. */
  STOPPED,
  /** OSGi's INSTALLED: the bundle has not been wired to the packages that it requires. */
  UNRESOLVED,
  UNINSTALLED
}
