package io.stillpoint.launcher;

import java.lang.invoke.MethodHandle;
import java.lang.invoke.MethodHandleProxies;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.MethodType;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Replaces the JVM's reaction to SIGTERM. A shutdown hook can neither tell that signal from Ctrl-C
 * nor see a second one.
 *
 * <p>It uses {@code sun.misc.Signal} by reflection, because the compiler's warning about that class
 * cannot be suppressed.
 */
final class TermSignal {
  private static final Logger LOG = LoggerFactory.getLogger(TermSignal.class);

  private TermSignal() {}

  /** Runs the action at each SIGTERM, instead of exiting. */
  static void handle(Runnable action) {
    try {
      Class<?> signal = Class.forName("sun.misc.Signal");
      Class<?> handler = Class.forName("sun.misc.SignalHandler");
      MethodHandle run =
          MethodHandles.publicLookup()
              .findVirtual(Runnable.class, "run", MethodType.methodType(void.class))
              .bindTo(action);
      signal
          .getMethod("handle", signal, handler)
          .invoke(
              null,
              signal.getConstructor(String.class).newInstance("TERM"),
              MethodHandleProxies.asInterfaceInstance(
                  handler, MethodHandles.dropArguments(run, 0, signal)));
    } catch (ReflectiveOperationException e) {
      LOG.warn(
          "SIGTERM will stop this server without a drain. Use a Java runtime with the module jdk.unsupported, and without -Xrs.",
          e);
    }
  }
}
