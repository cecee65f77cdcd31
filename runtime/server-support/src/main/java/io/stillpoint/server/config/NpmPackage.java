package io.stillpoint.server.config;

/** Explains the failures that come from what the npm package leaves out (DEV-4). */
public final class NpmPackage {
  /** The system property that the package's {@code bin/stillpoint} sets. */
  private static final String RUNNING = "stillpoint.npm";

  private NpmPackage() {}

  /**
   * Returns a remark to put after the report of a missing part, before its period. Empty unless
   * this server runs from the npm package.
   *
   * @param part for example, "the TCK"
   */
  public static String leavesOut(String part) {
    return Boolean.getBoolean(RUNNING)
        ? " (the npm package leaves out " + part + "; use Stillpoint's archive instead)"
        : "";
  }

  /** Returns the remark for a missing backend. */
  public static String leavesOutBackends() {
    return leavesOut("all backends but SQLite");
  }
}
