package io.stillpoint.server.config;

/** Names the services through which the launcher and the bundles start and stop a server (HA-5). */
public final class Lifecycle {
  /** The ID of the OSGi Condition that exists until the launcher has found the server ready. */
  public static final String STARTING = "stillpoint.starting";

  /** The ID of the OSGi Condition that the launcher registers when the drain begins. */
  public static final String DRAINING = "stillpoint.draining";

  /**
   * The property of the {@link Runnable} service that acts as SIGTERM does, without blocking. Only
   * a server that may need a drain has this service.
   */
  public static final String STOP_REQUEST = "stillpoint.stopRequest";

  private Lifecycle() {}
}
