package io.stillpoint.engine.dynamodb.partiql;

import static java.util.Objects.requireNonNull;

import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.engine.catalog.CallContext;
import io.stillpoint.engine.dynamodb.ItemContexts;
import io.stillpoint.engine.dynamodb.capacity.CapacityReport;
import io.stillpoint.engine.dynamodb.capacity.CapacityUnits;
import io.stillpoint.engine.item.write.CheckAction;
import io.stillpoint.engine.item.write.DeleteAction;
import io.stillpoint.engine.item.write.ItemAction;
import io.stillpoint.engine.item.write.ItemWriter;
import io.stillpoint.engine.item.write.Precondition;
import io.stillpoint.engine.item.write.PutAction;
import io.stillpoint.engine.item.write.UpdateAction;
import io.stillpoint.engine.policy.RequestContext;
import io.stillpoint.format.item.AttributeValue;
import io.stillpoint.format.table.KeyAttribute;
import io.stillpoint.format.table.KeySchema;
import io.stillpoint.format.table.TableDefinition;
import io.stillpoint.protocol.error.ServiceException;
import io.stillpoint.protocol.expression.Syntax;
import io.stillpoint.protocol.model.ReturnValues;
import io.stillpoint.protocol.model.StoredItem;
import io.stillpoint.protocol.model.TableRef;
import io.stillpoint.protocol.partiql.BoundStatement;
import io.stillpoint.protocol.partiql.Statement;
import io.stillpoint.protocol.partiql.WhereClause;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;

/** An INSERT, UPDATE, DELETE or EXISTS statement, translated to an action on one item. */
record PointWrite(TableRef table, ItemAction action, ReturnValues returning)
    implements StatementPlan {
  /**
   * Plans a statement other than SELECT.
   *
   * @throws ServiceException VALIDATION if it is invalid or does not name exactly one item
   */
  static PointWrite of(BoundStatement statement, TableDefinition table) {
    ItemAction action =
        statement.syntax() instanceof Statement.Insert insert
            ? insert(
                (AttributeValue.M)
                    requireNonNull(statement.values().get(insert.item().placeholder())),
                table.key())
            : byKey(statement, statement.where(table.key()));
    return new PointWrite(statement.table(), action, statement.syntax().returning());
  }

  /** Rejects an EXISTS statement outside a transaction. */
  static void rejectExists(BoundStatement statement) {
    if (statement.syntax() instanceof Statement.Exists) {
      throw ServiceException.validation(
          "EXISTS can only be used in ExecuteTransaction write requests.");
    }
  }

  private static ItemAction insert(AttributeValue.M item, KeySchema key) {
    for (KeyAttribute attribute : key.attributes()) {
      AttributeValue value = item.values().get(attribute.name());
      if (value == null) {
        throw ServiceException.validation(
            "Key attribute should be present in the item: Key " + attribute.name());
      }
      WhereClause.checkType(attribute, value);
    }
    return new PutAction(StoredItem.of(item.values()), Precondition.ABSENT);
  }

  /** The WHERE clause includes the key, so as a condition it also requires the item to exist. */
  private static ItemAction byKey(BoundStatement statement, WhereClause where) {
    Map<String, AttributeValue> key = where.itemKey();
    if (statement.syntax() instanceof Statement.Exists) {
      if (key == null || where.isKeyConditionOnly()) {
        throw ServiceException.validation(
            "EXISTS() must contain a single item read with additional condition");
      }
      return new CheckAction(key, precondition(statement, requireNonNull(where.root())));
    }
    if (key == null) {
      throw ServiceException.validation(
          "Where clause does not contain a mandatory equality on all key attributes");
    }
    if (statement.syntax() instanceof Statement.Update update) {
      return new UpdateAction(
          key,
          statement.binder().update(update.actions()),
          precondition(statement, requireNonNull(where.root())));
    }
    // Deleting a missing item succeeds whatever the condition (Developer Guide, "Delete
    // statements").
    Syntax missing =
        new Syntax.Call("attribute_not_exists", List.of(Syntax.Path.of(where.key().hash().name())));
    return new DeleteAction(
        key,
        where.isKeyConditionOnly()
            ? Precondition.NONE
            : precondition(statement, new Syntax.Or(List.of(missing, where.root()))));
  }

  private static Precondition precondition(BoundStatement statement, Syntax condition) {
    return new Precondition(
        statement.binder().condition(condition), statement.request().returnsItemOnFailure());
  }

  /**
   * Commits the write. Returns the JSON that the RETURNING clause selects, or null if there is
   * none.
   */
  CompletionStage<Bytes> execute(ItemWriter writer, CapacityReport capacity, CallContext context) {
    return writer
        .write(table, action, returning == ReturnValues.ALL_OLD || capacity.isRequested(), context)
        .thenApply(result -> {
          capacity.addWrite(table, CapacityUnits.Access.WRITE, result);
          StoredItem returned = result.returned(returning);
          return returned == null ? null : returned.json();
        });
  }

  @Override
  public List<RequestContext> contexts(TableDefinition definition) {
    return List.of(
        ItemContexts.leadingKeys(definition, List.of(action.key()))
            .or(ItemContexts.attributes(names -> names.add(action))));
  }
}
