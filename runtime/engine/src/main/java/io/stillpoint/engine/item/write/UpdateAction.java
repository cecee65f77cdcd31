package io.stillpoint.engine.item.write;

import static java.util.Objects.requireNonNull;

import io.stillpoint.api.storage.Change;
import io.stillpoint.api.storage.Deadline;
import io.stillpoint.engine.catalog.index.IndexEntries;
import io.stillpoint.engine.catalog.index.IndexKeys;
import io.stillpoint.format.item.AttributeValue;
import io.stillpoint.format.table.KeyAttribute;
import io.stillpoint.format.table.TableDefinition;
import io.stillpoint.protocol.error.ServiceException;
import io.stillpoint.protocol.expression.UpdateProgram;
import io.stillpoint.protocol.expression.UpdateResult;
import io.stillpoint.protocol.expression.Weighted;
import io.stillpoint.protocol.model.StoredItem;
import io.stillpoint.protocol.validation.KeyValidation;
import java.util.Collection;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Applies an update expression to an item, creating the item if necessary.
 *
 * @param program the bound update expression; null only creates a missing item from its key
 */
public record UpdateAction(
    Map<String, AttributeValue> key, @Nullable UpdateProgram program, Precondition precondition)
    implements ItemAction {

  /** Maximum nesting depth, including the innermost scalar (Developer Guide, "Quotas"). */
  private static final int MAX_DEPTH = 32;

  @Override
  public void validate(TableDefinition table, Context context) {
    KeyValidation.checkKey(table.key(), key);
    if (program == null) {
      precondition.validate(table);
    } else if (context == Context.TRANSACTION) {
      precondition.validate(table);
      IndexKeys.requireScalarKeys(table, program.attributes());
      requireKeyUnchanged(table);
    } else {
      requireKeyUnchanged(table);
      IndexKeys.requireScalarKeys(table, program.attributes());
      precondition.validate(table);
    }
  }

  private void requireKeyUnchanged(TableDefinition table) {
    for (KeyAttribute attribute : table.key().attributes()) {
      if (requireNonNull(program).touchedTopLevel().contains(attribute.name())) {
        throw ServiceException.invalidParameter(
            "Cannot update attribute " + attribute.name() + ". This attribute is part of the key");
      }
    }
  }

  @Override
  public long weight() {
    return ItemAction.super.weight() + Weighted.of(program);
  }

  @Override
  public Effect evaluate(TableDefinition table, @Nullable StoredItem current, Deadline deadline) {
    if (program == null) {
      StoredItem item = current == null ? StoredItem.of(key) : current;
      return new Effect(Change.Kind.PUT, item, new UpdateResult(key, Map.of(), Map.of()));
    }
    Set<String> names = IndexEntries.namedAttributes(table, table.maintainedIndexes());
    names.addAll(program.attributes().mentioned());
    UpdateResult result =
        program.apply(key, current == null ? null : current.attributes(names), deadline);
    Map<String, AttributeValue> after = result.item();
    if (after == null) {
      return new Effect(Change.Kind.CHECK, current, result);
    }
    IndexKeys.checkUpdated(table, after, program.touchedTopLevel());
    checkDepth(after.values(), 1);
    StoredItem item = current == null ? StoredItem.of(after) : current.replace(names, after);
    if (IndexEntries.exceedsItemSizeLimit(table, item)) {
      throw ServiceException.validation(UpdateProgram.TOO_LARGE);
    }
    item.requireStorable();
    return new Effect(Change.Kind.PUT, item, result);
  }

  private static void checkDepth(Collection<AttributeValue> values, int depth) {
    for (AttributeValue value : values) {
      if (depth > MAX_DEPTH) {
        throw ServiceException.validation("Nesting Levels have exceeded supported limits");
      }
      if (value instanceof AttributeValue.M map) {
        checkDepth(map.values().values(), depth + 1);
      } else if (value instanceof AttributeValue.L list) {
        checkDepth(list.values(), depth + 1);
      }
    }
  }
}
