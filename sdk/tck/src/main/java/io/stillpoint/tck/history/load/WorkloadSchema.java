package io.stillpoint.tck.history.load;

import io.stillpoint.tck.history.View;
import io.stillpoint.tck.history.check.TableModel;
import io.stillpoint.tck.history.check.TableModel.IndexModel;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Defines the workload's table. The key is {@code pk} (S) and {@code sk} (S). Optional attributes
 * are {@code v} (S, unique per write), {@code n} (N, a counter), {@code g} (S) and {@code l} (N).
 *
 * <p>The global index {@code byG} on g and v projects all attributes. The local index {@code byL}
 * on l projects v. Both are sparse.
 */
public final class WorkloadSchema {
  public static final String HASH = "pk";
  public static final String RANGE = "sk";
  public static final String VALUE = "v";
  public static final String COUNTER = "n";
  public static final String GLOBAL_HASH = "g";
  public static final String LOCAL_RANGE = "l";
  public static final String GLOBAL_INDEX = "byG";
  public static final String LOCAL_INDEX = "byL";

  /** The projection of the local index. */
  public static final View LOCAL_VIEW =
      new View(LOCAL_INDEX, Set.of(LOCAL_RANGE), Set.of(LOCAL_RANGE, VALUE));

  private WorkloadSchema() {}

  /** Returns the table definition for the checker. */
  public static TableModel model(String table) {
    return new TableModel(
        table,
        HASH,
        RANGE,
        List.of(
            new IndexModel(GLOBAL_INDEX, Map.of(GLOBAL_HASH, "S", VALUE, "S"), null),
            new IndexModel(LOCAL_INDEX, Map.of(LOCAL_RANGE, "N"), Set.of(VALUE))));
  }
}
