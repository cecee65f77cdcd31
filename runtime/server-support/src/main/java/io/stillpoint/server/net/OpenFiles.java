package io.stillpoint.server.net;

import io.stillpoint.support.config.Platform;
import java.io.IOException;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Derives a connection limit from the process's file descriptor limit. The endpoint may use half of
 * the descriptors; the rest are reserved for the admin listener, databases, logs and the shell.
 */
public final class OpenFiles {
  private static final Pattern SOFT_LIMIT = Pattern.compile("(?m)^Max open files +(\\d{1,9}) ");

  private OpenFiles() {}

  /**
   * Returns the connection limit, or {@link Integer#MAX_VALUE} if the descriptor limit is unknown.
   */
  public static int connectionLimit() {
    try {
      return connectionLimit(String.join("\n", Platform.proc("self/limits")));
    } catch (IOException e) {
      return Integer.MAX_VALUE;
    }
  }

  /** Computes the connection limit from the contents of {@code /proc/self/limits}. */
  static int connectionLimit(String limits) {
    Matcher softLimit = SOFT_LIMIT.matcher(limits);
    return softLimit.find()
        ? Math.max(1, Integer.parseInt(softLimit.group(1)) / 2)
        : Integer.MAX_VALUE;
  }
}
