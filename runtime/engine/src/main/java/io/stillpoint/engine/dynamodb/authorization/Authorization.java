package io.stillpoint.engine.dynamodb.authorization;

import io.stillpoint.api.storage.Deadline;
import io.stillpoint.format.table.TableDefinition;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The checks that remain for a request that {@link Authorizer#check} has not denied. Each throws
 * {@link AccessDeniedException} to deny it.
 *
 * @param guard decides again for each definition that the call uses; does not block
 * @param byLatest makes the decisions that the cached definitions could not, and must run before
 *     any part of the call; blocks. Null if there are none
 */
public record Authorization(
    Consumer<TableDefinition> guard, @Nullable Consumer<Deadline> byLatest) {
  /** Nothing remains: no table's definition can change the decision. */
  static final Authorization COMPLETE = new Authorization(table -> {}, null);
}
