package io.stillpoint.console.command;

import java.util.Optional;

/**
 * Reports the absence of a service that comes and goes, such as those of the engine.
 *
 * <p>The console must keep answering while the engine is stopped or updated. Its components
 * therefore declare such a service as {@code @Reference volatile Optional<Tables> tableService},
 * which is an optional, dynamic reference: the component stays registered, and Declarative Services
 * keeps the field current.
 */
public final class Services {
  /** The part of the server that registers a service. */
  public enum Provider {
    /** Also stands for backups and migration, which are in the engine's bundle. */
    ENGINE("The engine"),
    PLUGIN_MANAGER("The plugin manager"),
    ADMIN_LISTENER("The admin listener"),
    HEALTH_MONITOR("The health monitor"),
    METRICS_COLLECTOR("The metrics collector");

    private final String subject;

    Provider(String subject) {
      this.subject = subject;
    }
  }

  private Services() {}

  /** Like {@link #require(Optional, Provider)}, for a service of the engine. */
  public static <S> S require(Optional<S> reference) {
    return require(reference, Provider.ENGINE);
  }

  /**
   * Returns the service that a reference holds now.
   *
   * @throws CommandException if the service is not registered; the message names the provider
   */
  public static <S> S require(Optional<S> reference, Provider provider) {
    return reference.orElseThrow(() ->
        CommandException.failed(
            provider.subject + " is not running. See log/stillpoint.log in the data folder."));
  }
}
