package io.stillpoint.backup.admin;

import io.stillpoint.engine.admin.ExportRequest;
import io.stillpoint.engine.admin.ExportSummary;
import io.stillpoint.engine.admin.Snapshots;
import java.util.function.Predicate;

/** Exports tables of any size, on any backend, as of one instant. Thread-safe. */
@org.osgi.annotation.versioning.ProviderType
public interface FileExports {
  /**
   * Like {@link Snapshots#export}, but uses the change log if the backend has no snapshots, or the
   * export takes longer than their age limit. The request must not be for a logical copy.
   */
  ExportSummary export(ExportRequest request, Predicate<ExportSummary> progress);
}
