package io.stillpoint.protocol.partiql;

import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.format.item.AttributeValue;
import io.stillpoint.format.item.CanonicalJson;
import io.stillpoint.format.table.KeySchema;
import io.stillpoint.protocol.error.ServiceException;
import io.stillpoint.protocol.expression.Projection;
import io.stillpoint.protocol.expression.StatementBinder;
import io.stillpoint.protocol.model.StatementRequest;
import io.stillpoint.protocol.model.TableRef;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A statement with the values of one request, not yet checked against its table.
 *
 * @param values the value of each placeholder in the syntax tree
 */
public record BoundStatement(
    Statement syntax, Map<String, AttributeValue> values, StatementRequest request) {
  public TableRef table() {
    return syntax.table();
  }

  public boolean isSelect() {
    return syntax instanceof Statement.Select;
  }

  public StatementBinder binder() {
    return new StatementBinder(values);
  }

  /** Returns the WHERE clause as it applies to the key of a table or index. */
  public WhereClause where(KeySchema key) {
    return new WhereClause(syntax.where(), values, key);
  }

  /** Binds the select list. Returns null if the statement has none or selects all attributes. */
  public @Nullable Projection projection() {
    if (syntax instanceof Statement.Select select && select.columnError() != null) {
      throw ServiceException.validation(select.columnError());
    }
    return syntax instanceof Statement.Select select && !select.columns().isEmpty()
        ? binder().columns(select.columns())
        : null;
  }

  /** Returns the SHA-256 digest of the text and the values. Stored with idempotency tokens. */
  public Bytes digest() {
    return CanonicalJson.encode(values).concat(Bytes.utf8(request.text())).sha256();
  }
}
