package io.stillpoint.engine.dynamodb.partiql;

import static java.util.Objects.requireNonNull;

import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.engine.dynamodb.ItemContexts;
import io.stillpoint.engine.dynamodb.capacity.CapacityReport;
import io.stillpoint.engine.dynamodb.capacity.CapacityUnits;
import io.stillpoint.engine.item.read.KeyLookup;
import io.stillpoint.engine.item.read.ReadItem;
import io.stillpoint.engine.policy.RequestContext;
import io.stillpoint.format.item.AttributeValue;
import io.stillpoint.format.table.TableDefinition;
import io.stillpoint.protocol.error.ServiceException;
import io.stillpoint.protocol.partiql.BoundStatement;
import io.stillpoint.protocol.partiql.Statement;
import io.stillpoint.protocol.partiql.WhereClause;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** A SELECT statement that names one item by its primary key. */
record PointRead(KeyLookup lookup) implements StatementPlan {
  /** Plans a statement, or returns null if it is not such a read. */
  static @Nullable PointRead of(BoundStatement statement, TableDefinition table) {
    if (!(statement.syntax() instanceof Statement.Select select)
        || select.index() != null
        || !select.orderBy().isEmpty()) {
      return null;
    }
    WhereClause where = statement.where(table.key());
    Map<String, AttributeValue> key = where.itemKey();
    if (key == null) {
      return null;
    }
    return new PointRead(
        new KeyLookup(
            select.table(),
            List.of(key),
            where.isKeyConditionOnly()
                ? null
                : statement.binder().condition(requireNonNull(where.root())),
            statement.projection(),
            statement.request().consistentRead()));
  }

  /** Plans a statement of a batch or transaction, whose WHERE clause may have only the key. */
  static PointRead require(BoundStatement statement, TableDefinition table, String operation) {
    IndexQualifier.rejectMultiAttribute(statement, table);
    PointRead read = of(statement, table);
    if (read == null || read.lookup().filter() != null) {
      throw ServiceException.validation(
          "Select statements within "
              + operation
              + " must specify the primary key in the where clause.");
    }
    return read;
  }

  /** Returns the JSON, if any, of a read outside a transaction, and adds its cost to a report. */
  @Nullable Bytes result(ReadItem read, CapacityReport capacity) {
    capacity.addRead(lookup.table(), null, CapacityUnits.read(lookup.consistent()), read.size());
    return read.json();
  }

  @Override
  public List<RequestContext> contexts(TableDefinition table) {
    return List.of(
        ItemContexts.leadingKeys(table, lookup.keys())
            .or(ItemContexts.attributes(names -> names.add(lookup))));
  }
}
