package io.stillpoint.engine.dynamodb.partiql;

import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.engine.catalog.CallContext;
import io.stillpoint.engine.dynamodb.Access;
import io.stillpoint.engine.dynamodb.Call;
import io.stillpoint.engine.dynamodb.CallPart;
import io.stillpoint.engine.request.ApiOperation;
import io.stillpoint.protocol.model.TableRef;
import io.stillpoint.protocol.partiql.BoundStatement;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.stream.IntStream;

/**
 * A call that runs statements. The dispatcher authorizes it by those statements, so the body must
 * run no other statement.
 */
interface StatementCall extends Call {
  List<BoundStatement> statements();

  @Override
  default List<TableRef> tables() {
    List<TableRef> tables = new ArrayList<>(statements().size());
    statements().forEach(statement -> tables.add(statement.table()));
    return tables;
  }

  @Override
  default boolean isReadOnly() {
    return statements().stream().allMatch(BoundStatement::isSelect);
  }

  /** Returns whether there are both SELECT statements and others. */
  default boolean mixesReadsAndWrites() {
    return !isReadOnly() && statements().stream().anyMatch(BoundStatement::isSelect);
  }

  /** A call that runs several statements, each of which is the part at the same position. */
  record Multiple(
      ApiOperation operation, List<BoundStatement> statements, List<CallPart> parts, Body body)
      implements StatementCall {
    @Override
    public List<Access> accesses() {
      if (statements.isEmpty()) {
        // No statement of the batch could be parsed, so it names no table.
        return List.of(Access.account("PartiQLSelect"));
      }
      return IntStream.range(0, statements.size())
          .mapToObj(i -> StatementAccesses.ofPart(statements.get(i), operation, parts.get(i)))
          .flatMap(List::stream)
          .toList();
    }

    @Override
    public CompletionStage<Bytes> run(CallContext context) {
      return body.run(context);
    }
  }
}
