package io.stillpoint.postgres.database;

import java.sql.SQLException;
import java.time.Duration;
import java.util.Optional;
import java.util.stream.Stream;

/** A reason why a running database refuses work, which only its administrator can remove. */
enum Refusal {
  DISK_FULL(
      "53100",
      "writes",
      Duration.ofMinutes(1),
      "its disk is full; free up disk space on the database server"),
  OUT_OF_MEMORY(
      "53200",
      "writes",
      Duration.ofMinutes(1),
      "it is out of memory or its lock table is full; add memory or raise max_locks_per_transaction"),
  READ_ONLY(
      "25006",
      "writes",
      Duration.ofSeconds(10),
      "it is read-only; check default_transaction_read_only for the database and the role"),
  CONNECTION_LIMIT(
      "53300",
      "connections",
      Duration.ofSeconds(10),
      "it has too many sessions; end some, or raise max_connections or the CONNECTION LIMIT of the role or database");

  private final String sqlState;
  private final String refused;
  private final Duration reportedFor;
  private final String causeAndRemedy;

  Refusal(String sqlState, String refused, Duration reportedFor, String causeAndRemedy) {
    this.sqlState = sqlState;
    this.refused = refused;
    this.reportedFor = reportedFor;
    this.causeAndRemedy = causeAndRemedy;
  }

  static Optional<Refusal> of(SQLException e) {
    return Stream.of(values()).filter(refusal -> refusal.matches(e)).findFirst();
  }

  boolean matches(SQLException e) {
    return sqlState.equals(e.getSQLState());
  }

  /** Returns how long one occurrence is reported. That is longer where only some calls fail. */
  Duration reportedFor() {
    return reportedFor;
  }

  String causeAndRemedy() {
    return causeAndRemedy;
  }

  /** Returns a sentence for the instance's status. */
  String message() {
    return "The database refuses " + refused + ": " + causeAndRemedy + ".";
  }
}
