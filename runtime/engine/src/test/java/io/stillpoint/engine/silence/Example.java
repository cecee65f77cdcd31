package io.stillpoint.engine.silence;

import java.util.function.Consumer;
import java.util.function.Function;

/**
 * One operation during which a server can fall silent.
 *
 * @param setup creates new things to work on, while the network still works
 */
record Example(String name, Function<Scene, Steps> setup) {
  /**
   * What the two servers do.
   *
   * @param operation runs on the server that falls silent
   * @param progress runs on the survivor, again and again until it does not throw
   * @param check verifies the data, given what the silent server has told its caller
   */
  record Steps(Runnable operation, Runnable progress, Consumer<Outcome> check) {
    /** For steps whose {@code progress} verifies all there is. */
    Steps(Runnable operation, Runnable progress) {
      this(operation, progress, outcome -> {});
    }
  }
}
