package io.stillpoint.engine.dynamodb;

import io.stillpoint.engine.item.read.KeyLookup;
import io.stillpoint.engine.item.read.PageSpec;
import io.stillpoint.engine.item.write.CheckAction;
import io.stillpoint.engine.item.write.ItemAction;
import io.stillpoint.engine.item.write.ItemWriter.TableBatch;
import io.stillpoint.engine.item.write.PutAction;
import io.stillpoint.engine.item.write.UpdateAction;
import io.stillpoint.engine.policy.ConditionKeys;
import io.stillpoint.engine.policy.RequestContext;
import io.stillpoint.engine.request.ApiOperation;
import io.stillpoint.format.table.TableDefinition;
import io.stillpoint.protocol.expression.KeyConditions;
import io.stillpoint.protocol.model.ReturnConsumedCapacity;
import io.stillpoint.protocol.model.ReturnValues;
import io.stillpoint.protocol.model.TableRef;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;

/**
 * Declares the accesses of a request for items, other than PartiQL. A batch has one access for each
 * table. A transaction has one for each item, under the action of the single operation (Developer
 * Guide, "Using IAM with DynamoDB transactions").
 *
 * @param shared the condition keys that all accesses of the request have
 */
public record ItemAccesses(RequestContext shared) {
  public static ItemAccesses of(ReturnConsumedCapacity capacity) {
    return new ItemAccesses(
        ItemContexts.of(ConditionKeys.RETURN_CONSUMED_CAPACITY, capacity.name()));
  }

  public ItemAccesses enclosedBy(ApiOperation transaction) {
    return new ItemAccesses(
        shared.or(ItemContexts.of(ConditionKeys.ENCLOSING_OPERATION, transaction.apiName())));
  }

  public Access get(KeyLookup lookup) {
    return read("GetItem", lookup);
  }

  public Access batchGet(KeyLookup lookup) {
    return read("BatchGetItem", lookup);
  }

  private Access read(String action, KeyLookup lookup) {
    return Access.table(action, lookup.table())
        .with(shared)
        .with(ItemContexts.select(null, lookup.projection() != null, null))
        .with(ItemContexts.attributes(names -> names.add(lookup)))
        .withTableContext(table -> ItemContexts.leadingKeys(table, lookup.keys()));
  }

  /**
   * A scan has no {@code LeadingKeys}, whatever its filter says. If it names no attribute, it has
   * no {@code Attributes} either, and so fails a policy that demands some.
   */
  public Access scan(PageSpec spec) {
    Access scan = page("Scan", spec);
    return spec.filter() == null && spec.projection() == null
        ? scan
        : scan.withTableContext(table -> attributes(table, spec, Set.of()));
  }

  /** The start key needs no check, because the reader rejects one outside the queried partition. */
  public Access query(PageSpec spec, KeyConditions keys) {
    return page("Query", spec)
        .withTableContext(table ->
            ItemContexts.partition(spec.queriedKey(table), keys)
                .or(attributes(table, spec, keys.attributes())));
  }

  private Access page(String action, PageSpec spec) {
    return Access.index(action, spec.table(), spec.indexName())
        .with(shared)
        .with(ItemContexts.select(spec.select(), spec.projection() != null, spec.indexName()));
  }

  private static RequestContext attributes(
      TableDefinition table, PageSpec spec, Set<String> keyNames) {
    return ItemContexts.attributes(
        names -> names.addKeysOf(table).add(keyNames).add(spec.filter()).add(spec.projection()));
  }

  public List<Access> write(TableRef table, ItemAction action, ReturnValues returned) {
    return returning(
        writes(nameOf(action), table, List.of(action)),
        returned,
        action.precondition().returnsItem());
  }

  public Access batchWrite(TableBatch batch) {
    return writes("BatchWriteItem", batch.table(), batch.actions());
  }

  private Access writes(String name, TableRef ref, List<ItemAction> actions) {
    return Access.table(name, ref)
        .with(shared)
        .with(ItemContexts.attributes(names -> actions.forEach(names::add)))
        .withTableContext(table ->
            ItemContexts.leadingKeys(table, actions.stream().map(ItemAction::key).toList()));
  }

  private static String nameOf(ItemAction action) {
    if (action instanceof PutAction) {
      return "PutItem";
    } else if (action instanceof UpdateAction) {
      return "UpdateItem";
    }
    return action instanceof CheckAction ? "ConditionCheckItem" : "DeleteItem";
  }

  /**
   * Adds {@code ReturnValues} to a write. That key also stands for
   * ReturnValuesOnConditionCheckFailure, but holds only one value. A write that returns one thing
   * on success and another on failure therefore has two accesses.
   */
  public static List<Access> returning(
      Access write, ReturnValues onSuccess, boolean returnsItemOnFailure) {
    Set<ReturnValues> values = EnumSet.of(onSuccess);
    if (returnsItemOnFailure) {
      values.remove(ReturnValues.NONE);
      values.add(ReturnValues.ALL_OLD);
    }
    return values.stream()
        .map(value -> write.with(ItemContexts.of(ConditionKeys.RETURN_VALUES, value.name())))
        .toList();
  }
}
