package io.stillpoint.engine.admin;

import java.nio.file.Path;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Specifies a table export.
 *
 * @param file the absolute path of a new file in an existing directory on the server, or null to
 *     read the items and discard them
 * @param itemsPerSecond the rate limit, or 0 for none
 * @param anyOrder whether to use the backend's fastest read order instead of key order
 * @param logical whether to make a logical copy, which needs no snapshot and is not of one instant
 * @param expectedItems the total that the export's job shows, or 0 if it is unknown
 */
public record ExportRequest(
    String account,
    String table,
    @Nullable Path file,
    long itemsPerSecond,
    boolean anyOrder,
    boolean logical,
    long expectedItems) {
  public ExportRequest {
    Objects.requireNonNull(account, "account");
    Objects.requireNonNull(table, "table");
  }

  /** Creates a request for an export in key order with no rate limit. */
  public static ExportRequest of(String account, String table, Path file) {
    return new ExportRequest(account, table, file, 0, false, false, 0);
  }
}
