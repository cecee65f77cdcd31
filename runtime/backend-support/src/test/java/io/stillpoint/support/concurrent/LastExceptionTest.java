package io.stillpoint.support.concurrent;

import static org.junit.jupiter.api.Assertions.assertFalse;

import io.stillpoint.api.storage.Deadline;
import java.lang.ref.WeakReference;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.function.Supplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("RT-3")
class LastExceptionTest {
  @Test
  void idleThreadDoesNotRetainHandledException() throws Exception {
    ExecutorService pool = Threads.scheduler("idle", 1);
    try {
      // Only a compiled handler's first exception of each class is retained.
      for (Supplier<RuntimeException> type :
          List.<Supplier<RuntimeException>>of(
              IllegalStateException::new,
              ArithmeticException::new,
              SecurityException::new,
              ClassCastException::new)) {
        for (int i = 0; i < 500; i++) {
          pool.submit(() -> handle(new RuntimeException())).get();
        }
        WeakReference<Exception> last = pool.submit(() -> handle(type.get())).get();
        Deadline deadline = Deadline.after(Duration.ofSeconds(10));
        while (!last.refersTo(null)) {
          assertFalse(deadline.hasPassed(), "the idle thread retains its last exception");
          System.gc();
        }
      }
    } finally {
      pool.shutdownNow();
    }
  }

  private static WeakReference<Exception> handle(RuntimeException exception) {
    WeakReference<Exception> reference = new WeakReference<>(exception);
    try {
      throw exception;
    } catch (RuntimeException e) {
      return reference;
    }
  }
}
