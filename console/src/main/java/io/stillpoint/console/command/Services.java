package io.stillpoint.console.command;

import java.util.Optional;

/**
 * Reports the absence of a service that comes and goes with the engine.
 *
 * <p>The console must keep answering while the engine is stopped or updated. Its components
 * therefore declare such a service as {@code @Reference volatile Optional<Tables> tableService},
 * which is an optional, dynamic reference: the component stays registered, and Declarative Services
 * keeps the field current.
 */
public final class Services {
  private Services() {}

  /**
   * Returns the service that a reference holds now.
   *
   * @throws CommandException if the service is not registered
   */
  public static <S> S require(Optional<S> reference) {
    return reference.orElseThrow(
        () ->
            CommandException.failed(
                "The engine is not running. See log/stillpoint.log in the data folder."));
  }
}
