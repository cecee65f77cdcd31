package io.stillpoint.launcher;

import io.stillpoint.launcher.error.ExitStatus;
import io.stillpoint.launcher.error.LaunchException;
import io.stillpoint.support.concurrent.Threads;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Stops a server when its standard input ends. A test harness holds the other end of that pipe,
 * which the operating system closes even if the harness is killed.
 */
final class ParentPipe {
  private static final String VARIABLE = "STILLPOINT_STOP_WITH_STDIN";

  private final Consumer<String> onLine;

  /** Passes the parent's lines to a consumer, which must not block. */
  ParentPipe(Consumer<String> onLine) {
    this.onLine = onLine;
  }

  /** Returns a pipe that ignores its lines, if the environment asks for one. */
  static Optional<ParentPipe> requestedBy(Map<String, String> environment) throws LaunchException {
    return switch (environment.getOrDefault(VARIABLE, "")) {
      case "true" -> Optional.of(new ParentPipe(line -> {}));
      case "false", "" -> Optional.empty();
      default -> throw LaunchException.usage(VARIABLE + " takes true or false.");
    };
  }

  /**
   * Reads on a new thread, so that a server also stops during its start. Install the {@link
   * ShutdownHook} first, which cleans up.
   */
  void watch() {
    Threads.start("stillpoint-parent", this::exitAtEnd);
  }

  private void exitAtEnd() {
    var input = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
    try {
      for (String line = input.readLine(); line != null; line = input.readLine()) {
        onLine.accept(line);
      }
    } catch (IOException e) {
      // A broken pipe also means that the parent is gone.
    }
    System.exit(ExitStatus.OK.code());
  }
}
