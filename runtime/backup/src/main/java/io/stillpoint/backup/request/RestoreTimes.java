package io.stillpoint.backup.request;

import io.stillpoint.backup.continuous.RecoveryWindow;
import io.stillpoint.format.table.TableDefinition;
import io.stillpoint.protocol.error.ErrorType;
import io.stillpoint.protocol.error.ServiceException;
import io.stillpoint.protocol.model.RestoreTableToPointInTime;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Refuses the times that a table cannot be restored or exported to. DynamoDB's messages know only
 * one window. Where a name has several, such as after a rollback, our own message lists them all.
 */
final class RestoreTimes {
  private RestoreTimes() {}

  /** Throws DynamoDB's error if there is one window, and the request's time is outside it. */
  static void checkRestore(List<RecoveryWindow> windows, RestoreTableToPointInTime request) {
    Instant time = request.time();
    ReportedWindow missed = time == null ? null : missedWindow(windows, time).orElse(null);
    if (missed != null) {
      throw new ServiceException(
          ErrorType.INVALID_RESTORE_TIME,
          ("RestoreDateTime '%s' must be within EarliestRestorableDateTime '%s' and"
                  + " LatestRestorableDateTime '%s' for table '%s'")
              .formatted(time, missed.earliest(), missed.latest(), request.source().name()));
    }
  }

  /** Like {@link #checkRestore}, for an export. */
  static void checkExport(List<RecoveryWindow> windows, TableDefinition table, Instant time) {
    ReportedWindow missed = missedWindow(windows, time).orElse(null);
    if (missed != null) {
      boolean existed = !time.isBefore(table.created()) && time.isBefore(missed.earliest());
      throw new ServiceException(
          ErrorType.INVALID_EXPORT_TIME,
          existed
              ? "Point in Time Recovery is not available for specified export time"
              : "Export Time is invalid");
    }
  }

  /** As in DynamoDB, a time after the reported end is accepted if the archive has it. */
  private static Optional<ReportedWindow> missedWindow(List<RecoveryWindow> windows, Instant time) {
    if (windows.size() != 1) {
      return Optional.empty();
    }
    RecoveryWindow only = windows.getFirst();
    return ReportedWindow.of(only)
        .filter(reported -> time.isBefore(reported.earliest()) || time.isAfter(only.latest()));
  }

  /** Returns the error for a time, or null for the latest, that none of the windows can serve. */
  static ServiceException notRestorable(
      List<RecoveryWindow> windows, String table, @Nullable Instant time, ErrorType invalidTime) {
    if (windows.isEmpty()) {
      return new ServiceException(
          ErrorType.POINT_IN_TIME_RECOVERY_UNAVAILABLE,
          "Point in time recovery is not enabled for table '"
              + table
              + "', or its first base copy is not complete");
    }
    if (time == null) {
      return new ServiceException(
          ErrorType.POINT_IN_TIME_RECOVERY_UNAVAILABLE,
          "Table '"
              + table
              + "' has no restorable time. To restore an earlier table with that name, or an earlier"
              + " history, choose a RestoreDateTime: "
              + ranges(windows));
    }
    return new ServiceException(
        invalidTime,
        "Table '"
            + table
            + "' cannot be read as of "
            + time
            + ". Restorable times: "
            + ranges(windows));
  }

  private static String ranges(List<RecoveryWindow> windows) {
    return windows.stream()
        .map(window -> window.earliest() + " to " + window.latest())
        .collect(Collectors.joining(", "));
  }
}
