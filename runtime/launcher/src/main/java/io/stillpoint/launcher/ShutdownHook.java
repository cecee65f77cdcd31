package io.stillpoint.launcher;

import io.stillpoint.support.concurrent.Threads;
import java.util.function.IntSupplier;

/**
 * Stops the server gracefully on a signal. The hook halts the JVM with its own status, because the
 * default (143 for SIGTERM) would make a clean shutdown look like a failure.
 */
final class ShutdownHook {
  private final Thread hook;

  private ShutdownHook(Thread hook) {
    this.hook = hook;
  }

  /**
   * Registers the hook.
   *
   * @param shutdown stops the server and returns the exit status
   */
  static ShutdownHook install(IntSupplier shutdown) {
    Thread hook =
        Threads.create("stillpoint-stop", () -> Runtime.getRuntime().halt(shutdown.getAsInt()));
    Runtime.getRuntime().addShutdownHook(hook);
    return new ShutdownHook(hook);
  }

  /** Unregisters the hook, or waits for it if it is already running. */
  void remove() {
    try {
      Runtime.getRuntime().removeShutdownHook(hook);
    } catch (IllegalStateException e) {
      // The hook is running and will halt the JVM; do not release resources that it still uses.
      try {
        hook.join();
      } catch (InterruptedException interrupted) {
        Thread.currentThread().interrupt();
      }
    }
  }
}
