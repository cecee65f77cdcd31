package io.stillpoint.console.health;

import org.apache.felix.hc.api.Result;

/**
 * Reports one finding of a health check.
 *
 * @param check the name of the check, which may have several findings
 * @param ok whether the status is {@code OK}
 */
public record CheckResult(String check, boolean ok, Status status, String detail) {
  /**
   * The severity of a finding. The web console and the metrics depend on these names and levels.
   */
  public enum Status {
    OK(0),
    WARNING(1),
    FAILED(2);

    private final int level;

    Status(int level) {
      this.level = level;
    }

    /** Returns a number that grows with the severity. */
    public int level() {
      return level;
    }
  }

  /** Returns this finding with an empty detail. */
  public CheckResult withoutDetail() {
    return withDetail("");
  }

  CheckResult withDetail(String text) {
    return new CheckResult(check, ok, status, text);
  }

  static CheckResult of(String check, Result.Status reported, String detail) {
    Status status =
        switch (reported) {
          case OK -> Status.OK;
          case WARN -> Status.WARNING;
          default -> Status.FAILED;
        };
    return new CheckResult(check, status == Status.OK, status, detail);
  }
}
