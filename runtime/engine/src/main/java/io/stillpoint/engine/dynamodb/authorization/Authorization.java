package io.stillpoint.engine.dynamodb.authorization;

import io.stillpoint.api.storage.Deadline;
import io.stillpoint.format.table.TableDefinition;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The checks that remain for a request that {@link Authorizer#check} has not denied. Each throws
 * {@link AccessDeniedException} to deny it.
 *
 * @param byLatest makes the decisions that the cached definitions could not, and must run before
 *     any part of the call; blocks. Null if there are none
 * @param guard supplies, once those decisions are made, what decides again for each definition that
 *     the call uses; does not block
 */
public record Authorization(
    @Nullable Consumer<Deadline> byLatest, Supplier<Consumer<TableDefinition>> guard) {}
