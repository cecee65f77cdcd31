package io.stillpoint.support.concurrent;

/**
 * Keeps an idle thread from retaining the class loader of an updated bundle.
 *
 * <p>When code from HotSpot's C1 compiler first handles an exception of some class, the JVM keeps a
 * reference to the exception until the thread next asks the runtime for an object. The stack trace
 * refers to every class that was on the stack. A running thread soon overwrites the reference, but
 * an idle thread does not.
 */
public final class LastException {
  private LastException() {}

  /**
   * Releases the current thread's last exception. A pool that calls other bundles should do so
   * after each task.
   */
  public static void release() {
    // Allocating a multidimensional array always calls the runtime, which overwrites the reference.
    var _ = new byte[0][0];
  }
}
