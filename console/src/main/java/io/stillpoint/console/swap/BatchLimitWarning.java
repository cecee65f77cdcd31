package io.stillpoint.console.swap;

import io.stillpoint.console.command.ProgressReporter;
import io.stillpoint.console.output.Formats;
import io.stillpoint.engine.admin.AdminException;
import io.stillpoint.engine.admin.BackendDetails;
import io.stillpoint.engine.admin.Backends;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.stream.Stream;

/** Warns that a swap's target accepts smaller transactions than its source. */
public final class BatchLimitWarning {
  private BatchLimitWarning() {}

  /**
   * Prints a line to the session's error stream for each source with a higher limit than the
   * target.
   */
  static void print(Optional<Backends> service, Stream<String> sources, String target) {
    list(service, sources, target).forEach(ProgressReporter::printToSession);
  }

  /** Returns a warning for each source with a higher limit than the target. */
  public static List<String> list(
      Optional<Backends> service, Stream<String> sources, String target) {
    return service
        .map(backends ->
            sources.distinct().flatMap(source -> compare(backends, source, target)).toList())
        .orElse(List.of());
  }

  private static Stream<String> compare(Backends backends, String source, String target) {
    try {
      BackendDetails from = backends.describe(source);
      BackendDetails to = backends.describe(target);
      if (isLower(to.maxBatchEntries(), from.maxBatchEntries())
          || isLower(to.maxBatchBytes(), from.maxBatchBytes())) {
        return Stream.of(
            "Warning: '%s' has lower batch limits (%s) than '%s' (%s). After the swap, a larger write fails with ValidationException."
                .formatted(target, limits(to), source, limits(from)));
      }
    } catch (AdminException e) {
      // The swap itself reports an instance that is not running.
    }
    return Stream.empty();
  }

  private static boolean isLower(OptionalLong limit, OptionalLong other) {
    return limit.isPresent() && other.isPresent() && limit.getAsLong() < other.getAsLong();
  }

  private static String limits(BackendDetails instance) {
    return Formats.count(instance.maxBatchEntries())
        + " entries, "
        + Formats.bytes(instance.maxBatchBytes());
  }
}
