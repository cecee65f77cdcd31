package io.stillpoint.engine.admin;

import java.util.List;
import java.util.function.Predicate;
import org.osgi.annotation.versioning.ProviderType;

/**
 * Moves tables between backend instances while they keep serving requests.
 *
 * <p>The tables passed to {@link #begin} form one swap, and a later call that names any of them
 * applies to all. A call is rejected if it would separate tables that a transaction wrote together
 * within the last seven days. Methods block on database access but, except for {@link #await}, do
 * not wait for the swap itself. Implementations are thread-safe.
 */
@ProviderType
public interface Swaps {
  /** Returns the sorted names of the configured table groups. */
  List<String> groups();

  /**
   * Returns the tables selected by {@code group.<name>} in etc/stillpoint.cfg.
   *
   * @throws AdminException if the group is not configured or has no tables
   */
  List<String> group(String account, String name);

  /**
   * Checks whether each table can be moved and estimates the work, without changing anything.
   *
   * @param allowVolatile whether to accept a target that loses its tables when it stops
   * @throws AdminException if a table does not exist or is unavailable
   */
  List<SwapPlan> plan(String account, List<String> tables, String target, boolean allowVolatile);

  /**
   * Starts one background swap of the tables. Any server in the deployment may run it.
   *
   * @throws AdminException if any table cannot be moved
   */
  List<SwapSummary> begin(
      String account, List<String> tables, String target, boolean allowVolatile);

  /** Returns the open swaps and those that ended in the last day, ordered by account and table. */
  List<SwapSummary> list();

  /**
   * Waits until a table's swap has cut over or ended.
   *
   * @param progress called once a second; returns false to stop waiting, which does not affect the
   *     swap
   * @return the last observed status
   * @throws AdminException if the table has no swap
   */
  SwapSummary await(String account, String table, Predicate<SwapSummary> progress);

  /**
   * Aborts moving swaps, so that each table ends up where it was. For a table that is moving back,
   * aborts only that move.
   *
   * @throws AdminException if there is nothing to abort
   */
  List<SwapSummary> abort(String account, List<String> tables);

  /**
   * Starts moving tables back to the instances that served them before cutover.
   *
   * @throws AdminException if a table has no swap or has not been cut over
   */
  List<SwapSummary> back(String account, List<String> tables);

  /**
   * Starts deleting the old copies of tables, which ends their swaps.
   *
   * @throws AdminException if a table has no swap or has not been cut over
   */
  default List<SwapSummary> finish(String account, List<String> tables) {
    return finish(account, tables, false);
  }

  /**
   * Like {@link #finish(String, List)}.
   *
   * @param force whether to proceed although the serving instance cannot confirm that its copy is
   *     durable
   */
  List<SwapSummary> finish(String account, List<String> tables, boolean force);
}
