package io.stillpoint.postgres.catalog;

import io.stillpoint.postgres.database.Database;
import io.stillpoint.postgres.database.DatabaseException;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The open databases of an instance. A caller that needs a connection to each must borrow the
 * catalog's first, to avoid a deadlock between the pools.
 *
 * @param catalog holds table definitions and the metadata store; the same object as {@code data} in
 *     the shared layout
 * @param data holds fences and entries
 * @param beforeDrop a test hook that runs when a delete has found no reader and is about to drop
 *     relations
 */
public record Databases(Database catalog, Database data, Runnable beforeDrop) {
  /** Returns whether the catalog and the data share one database. */
  public boolean isShared() {
    return catalog == data;
  }

  /** Runs {@link Database#checkOutage} on each database. Returns the first outage, or null. */
  public @Nullable DatabaseException checkOutage() {
    DatabaseException outage = data.checkOutage();
    return outage != null || isShared() ? outage : catalog.checkOutage();
  }

  /** Returns a status message if either database has a {@link Database#refusal}. */
  public Optional<String> refusal() {
    return data.refusal().or(catalog::refusal);
  }

  /** Describes the primary of each database. */
  public String primary() {
    return data.primary().equals(catalog.primary())
        ? data.primary()
        : data.primary() + "; of the catalog, " + catalog.primary();
  }

  /** Returns the {@link Database#warnings} of both databases. */
  public List<String> warnings() {
    return each().flatMap(database -> database.warnings().stream()).distinct().toList();
  }

  /** Returns the number of sessions that block requests in either database. */
  public int blockingSessions() {
    return each().mapToInt(Database::blockingSessions).sum();
  }

  private Stream<Database> each() {
    return Stream.of(data, catalog).distinct();
  }

  /** Returns the table operations for this layout. */
  public Layout layout() {
    return isShared()
        ? new SharedLayout(data, beforeDrop)
        : new SeparateLayout(catalog, data, beforeDrop);
  }
}
