package io.stillpoint.engine.dynamodb.partiql;

import static java.util.Objects.requireNonNull;

import io.stillpoint.format.table.IndexDefinition;
import io.stillpoint.format.table.TableDefinition;
import io.stillpoint.protocol.error.ServiceException;
import io.stillpoint.protocol.partiql.BoundStatement;
import io.stillpoint.protocol.partiql.Statement;

/** Checks the index in {@code SELECT * FROM table.index}. The errors differ from those of Query. */
final class IndexQualifier {
  private IndexQualifier() {}

  static void rejectMultiAttribute(BoundStatement statement, TableDefinition table) {
    if (statement.syntax() instanceof Statement.Select select
        && select.index() != null
        && table
            .index(select.index())
            .filter(index -> index.key().isMultiAttribute())
            .isPresent()) {
      throw ServiceException.validation(
          "PartiQL statements cannot be executed on tables with multi-attribute HASH keys or"
              + " multi-attribute RANGE keys.");
    }
  }

  /** Returns the index of a statement that is known to name one. */
  static IndexDefinition resolve(BoundStatement statement, TableDefinition table) {
    Statement.Select select = (Statement.Select) statement.syntax();
    IndexDefinition index =
        table
            .index(requireNonNull(select.index()))
            .filter(named -> named.isMaintained() && !named.isAllocating())
            .orElseThrow(
                () -> ServiceException.validation("The table does not have the specified index"));
    if (index.vector() != null) {
      throw ServiceException.validation("Scan operation not supported on this index type.");
    }
    if (statement.request().consistentRead() && index.kind() == IndexDefinition.Kind.GLOBAL) {
      throw ServiceException.validation(
          "Strongly consistent read is not supported on Global Secondary Indexes");
    }
    return index;
  }
}
