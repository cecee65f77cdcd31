package io.stillpoint.engine.admin;

import java.util.List;
import java.util.Map;
import org.osgi.annotation.versioning.ProviderType;

/**
 * Reports on the tables of all accounts and removes orphans (OPS-1). Methods may block for a few
 * seconds, and {@link #reclaim} for up to 30. Implementations are thread-safe.
 */
@ProviderType
public interface Tables {
  /**
   * What DescribeTable leaves out.
   *
   * @param instance the instance that holds the table
   * @param ttlAttribute empty if TTL is disabled
   * @param recoveryDays the period of point-in-time recovery; 0 if that is disabled
   */
  record Settings(
      String instance, String ttlAttribute, int recoveryDays, Map<String, String> tags) {}

  /**
   * Returns all registered tables, ordered by account and name. An unavailable table is included,
   * with the cause in {@link TableSummary#problem()}.
   *
   * @throws AdminException if the name registry cannot be read
   */
  List<TableSummary> list();

  /** Returns the same as {@link #list}, but does not measure the tables. */
  List<TableSummary> listWithoutSizes();

  /**
   * Returns the sorted, distinct table names of all accounts. Reads only the name registry.
   *
   * @throws AdminException if the name registry cannot be read
   */
  List<String> names();

  /**
   * Returns a table's DescribeTable response, the JSON object {@code {"Table":{...}}}.
   *
   * @param account a 12-digit account ID
   * @throws AdminException if the table does not exist or is unavailable
   */
  String describeJson(String account, String name);

  /**
   * Returns a table's settings.
   *
   * @throws AdminException if the table does not exist or is unavailable
   */
  Settings settings(String account, String name);

  /**
   * Returns the name of the instance that holds a table.
   *
   * @throws AdminException if the table does not exist or the name registry cannot be read
   */
  String instanceOf(String account, String name);

  /**
   * Returns the orphans of all instances, ordered by instance (DROP-11). An instance that cannot be
   * searched contributes one element that gives the reason.
   */
  List<OrphanSummary> orphans();

  /**
   * Permanently deletes orphans. Skips any that now belong to a table, are in use or have deletion
   * protection.
   *
   * @param names orphan names as returned by {@link #orphans}
   * @return the names of the deleted orphans
   * @throws AdminException if the instance is unavailable
   */
  List<String> reclaim(String instance, List<String> names);
}
