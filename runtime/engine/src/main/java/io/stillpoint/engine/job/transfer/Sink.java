package io.stillpoint.engine.job.transfer;

import io.stillpoint.api.storage.Entry;
import io.stillpoint.support.concurrent.BatchSizer;
import java.util.List;

/** Receives the batches of a {@link Pipeline}. Must be thread-safe. */
public interface Sink {
  /** Returns the sizer that limits the batches. The sink reports its writes to it. */
  BatchSizer sizer();

  /**
   * Returns how many batches of one range the sink should get at once, if the range allows that.
   */
  default int parallelism() {
    return 1;
  }

  /**
   * Writes entries with distinct keys, and returns once the backend has acknowledged all of them. A
   * failure may leave any of them written, so a later attempt must be able to write them again.
   */
  void write(int space, List<Entry> entries);

  /** Returns a sink that also runs an action after each write, on the writing thread. */
  default Sink andThen(Runnable action) {
    Sink first = this;
    return new Sink() {
      @Override
      public BatchSizer sizer() {
        return first.sizer();
      }

      @Override
      public int parallelism() {
        return first.parallelism();
      }

      @Override
      public void write(int space, List<Entry> entries) {
        first.write(space, entries);
        action.run();
      }
    };
  }
}
