package io.stillpoint.tck.harness;

import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.opentest4j.AssertionFailedError;

/**
 * Assertions that report a stable ID, the violated rule and the observed value. Mutation tests use
 * the ID to check that the intended assertion failed (CONF-5).
 */
public final class ContractAssertions {
  private ContractAssertions() {}

  /**
   * Fails unless a rule holds.
   *
   * @param id the requirement ID and an assertion name, such as {@code CONF-1/no-duplicate}
   * @param rule the behavior that the contract requires
   * @param observed supplies the observed value; called only on failure
   */
  public static void require(String id, String rule, boolean holds, Supplier<?> observed) {
    if (!holds) {
      throw violation(id, rule, observed.get(), null);
    }
  }

  /** Fails unless {@code actual} equals {@code expected}, and reports the first difference. */
  public static void requireEqual(
      String id, String rule, Object expected, @Nullable Object actual) {
    if (!expected.equals(actual)) {
      throw new AssertionFailedError(
          message(id, rule, Difference.of(expected, actual)), expected, actual);
    }
  }

  /** Like {@link #requireEqual}, for lists. */
  public static void requireSameList(
      String id, String rule, List<?> expected, List<? extends @Nullable Object> actual) {
    requireEqual(id, rule, expected, actual);
  }

  /** Fails unless the call throws an exception of the given type, and returns that exception. */
  public static <T extends Exception> T requireThrows(
      String id, String rule, Class<T> type, Runnable call) {
    try {
      call.run();
    } catch (RuntimeException e) {
      if (type.isInstance(e)) {
        return type.cast(e);
      }
      throw violation(id, rule, e, e);
    }
    throw violation(id, rule, "no error", null);
  }

  /** Creates the failure for a violated rule. The cause may be null. */
  public static AssertionError violation(
      String id, String rule, Object observed, @Nullable Throwable cause) {
    return new AssertionError(message(id, rule, observed), cause);
  }

  private static String message(String id, String rule, Object observed) {
    return "[" + id + "] expected: " + rule + "; observed: " + observed;
  }

  /**
   * Returns a value that the backend must have supplied, and otherwise fails the test.
   *
   * @param what completes "the backend did not provide"
   */
  public static <T> T present(@Nullable T value, String what) {
    if (value == null) {
      throw new AssertionError("the backend did not provide " + what);
    }
    return value;
  }
}
