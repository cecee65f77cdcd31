package io.stillpoint.tck.harness;

import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_INT;

import io.stillpoint.support.concurrent.Stages;
import java.io.IOException;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemoryLayout;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.SymbolLookup;
import java.lang.invoke.MethodHandle;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;

/**
 * A thread that another thread can pause at an arbitrary instruction, as a scheduler may do.
 *
 * <p>Java has no method for that. Instead, the thread is sent real-time signals whose handler is
 * the C library's {@code usleep}, which takes the signal's number for microseconds. Such signals
 * queue up (see signal(7)), so the thread runs none of its own code until it has slept through all.
 * No other thread has to end a pause, so the paused one may hold any lock.
 *
 * @param id the kernel's ID of the thread
 */
record PausableThread(Thread thread, int id) {
  private static final SymbolLookup LIBC = Linker.nativeLinker().defaultLookup();

  /** Whether this is Linux with glibc 2.30 or newer. Otherwise no method may be called. */
  static final boolean SUPPORTED =
      Stream.of("gettid", "tgkill").allMatch(name -> LIBC.find(name).isPresent());

  /** A real-time signal that neither the JVM nor glibc uses. */
  private static final int SIGNAL = 60;

  /** The kernel extends each sleep by the timer slack, which is 50 microseconds by default. */
  private static final long NANOS_PER_SIGNAL = (SIGNAL + 50) * 1000L;

  private static final ThreadLocal<PausableThread> CURRENT =
      ThreadLocal.withInitial(
          () -> new PausableThread(Thread.currentThread(), call(Functions.GETTID)));

  static PausableThread current() {
    return CURRENT.get();
  }

  /**
   * Pauses the thread for about this long, or longer on a busy machine, and waits for the pause to
   * end. Does nothing to a thread that has ended.
   */
  void pause(long nanos) {
    int process = (int) ProcessHandle.current().pid();
    for (long left = nanos; left > 0; left -= NANOS_PER_SIGNAL) {
      call(Functions.TGKILL, process, id, SIGNAL);
    }
    LockSupport.parkNanos(nanos);
    while (isSignalPending()) {
      LockSupport.parkNanos(NANOS_PER_SIGNAL);
    }
  }

  /** Reads the thread's mask of pending signals; see proc_pid_status(5). */
  private boolean isSignalPending() {
    String field = "SigPnd:\t";
    try {
      return Files.readAllLines(Path.of("/proc/self/task/" + id + "/status")).stream()
          .filter(line -> line.startsWith(field))
          .mapToLong(line -> Long.parseUnsignedLong(line.substring(field.length()), 16))
          .anyMatch(mask -> (mask & 1L << (SIGNAL - 1)) != 0);
    } catch (IOException _) {
      return false; // The thread has ended.
    }
  }

  private static int call(MethodHandle function, Object... arguments) {
    try {
      return (int) function.invokeWithArguments(arguments);
    } catch (Throwable e) {
      throw Stages.unchecked(e);
    }
  }

  /** Links the functions and installs the handler, on first use. */
  private static final class Functions {
    static final MethodHandle GETTID = link("gettid");
    static final MethodHandle TGKILL = link("tgkill", JAVA_INT, JAVA_INT, JAVA_INT);

    static {
      MemorySegment handler = LIBC.findOrThrow("usleep");
      call(link("signal", JAVA_INT, ADDRESS), SIGNAL, handler);
    }

    /** Links a function whose result is an {@code int}, or is ignored. */
    @SuppressWarnings("restricted")
    private static MethodHandle link(String name, MemoryLayout... parameters) {
      return Linker.nativeLinker()
          .downcallHandle(LIBC.findOrThrow(name), FunctionDescriptor.of(JAVA_INT, parameters));
    }
  }
}
