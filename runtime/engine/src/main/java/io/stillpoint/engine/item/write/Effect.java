package io.stillpoint.engine.item.write;

import io.stillpoint.api.storage.Change;
import io.stillpoint.protocol.expression.UpdateResult;
import io.stillpoint.protocol.model.StoredItem;
import org.jspecify.annotations.Nullable;

/**
 * The result of evaluating an {@link ItemAction} against the stored item.
 *
 * @param kind the change to the item's entry; CHECK leaves the item as it is
 * @param newImage the item after the action, or null if it does not exist then
 * @param update the attributes that an update changed; null for other actions
 */
public record Effect(
    Change.Kind kind, @Nullable StoredItem newImage, @Nullable UpdateResult update) {}
