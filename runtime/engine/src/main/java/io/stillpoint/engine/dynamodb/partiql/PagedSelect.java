package io.stillpoint.engine.dynamodb.partiql;

import static java.util.Objects.requireNonNull;

import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.engine.catalog.CallContext;
import io.stillpoint.engine.dynamodb.ItemContexts;
import io.stillpoint.engine.dynamodb.capacity.CapacityReport;
import io.stillpoint.engine.item.read.ItemPage;
import io.stillpoint.engine.item.read.PageSpec;
import io.stillpoint.engine.item.read.RangeReader;
import io.stillpoint.engine.policy.RequestContext;
import io.stillpoint.format.table.IndexDefinition;
import io.stillpoint.format.table.KeySchema;
import io.stillpoint.format.table.TableDefinition;
import io.stillpoint.protocol.error.ServiceException;
import io.stillpoint.protocol.error.ThrottledException;
import io.stillpoint.protocol.expression.Condition;
import io.stillpoint.protocol.expression.KeyConditions;
import io.stillpoint.protocol.expression.Projection;
import io.stillpoint.protocol.json.JsonWriter;
import io.stillpoint.protocol.model.ExecuteStatement;
import io.stillpoint.protocol.partiql.BoundStatement;
import io.stillpoint.protocol.partiql.QueryPlanner;
import io.stillpoint.protocol.partiql.Statement;
import io.stillpoint.protocol.partiql.WhereClause;
import io.stillpoint.support.concurrent.Stages;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/** Runs a SELECT statement as a sequence of queries, or as a scan if it names no partition. */
final class PagedSelect implements StatementPlan {
  private static final long MAX_PAGE_BYTES = 1024 * 1024;

  private final BoundStatement statement;
  private final Statement.Select select;
  private final List<KeyConditions> queries;
  private final boolean descending;
  private final @Nullable Condition filter;
  private final @Nullable Projection projection;

  /** Only if the partition key is outside any OR, as reported of DynamoDB. */
  private final boolean requiresProjectedFilter;

  /** Plans a statement. Throws a ValidationException if it does not fit the table. */
  PagedSelect(BoundStatement statement, TableDefinition table) {
    this.statement = statement;
    select = (Statement.Select) statement.syntax();
    projection = statement.projection();
    WhereClause where = statement.where(keyIn(table));
    Condition condition = where.root() == null ? null : statement.binder().condition(where.root());
    QueryPlanner planner = new QueryPlanner(where, select.orderBy());
    queries = planner.queries();
    descending = planner.readsBackward();
    requiresProjectedFilter = where.namesPartitionOutsideOr();
    filter = !queries.isEmpty() && where.isKeyConditionOnly() ? null : condition;
  }

  private KeySchema keyIn(TableDefinition table) {
    return select.index() == null ? table.key() : indexKey(table);
  }

  private KeySchema indexKey(TableDefinition table) {
    IndexDefinition index =
        table
            .index(requireNonNull(select.index()))
            .orElseThrow(
                () -> ServiceException.validation("The table does not have the specified index"));

    if (index.vector() != null) {
      throw ServiceException.validation("Scan operation not supported on this index type.");
    }
    if (statement.request().consistentRead() && index.kind() == IndexDefinition.Kind.GLOBAL) {
      throw ServiceException.validation(
          "Strongly consistent read is not supported on Global Secondary Indexes");
    }
    return index.key();
  }

  /** Covers all pages, since a client can forge a token for any of them. */
  @Override
  public List<RequestContext> contexts(TableDefinition table) {
    RequestContext attributes =
        ItemContexts.attributes(names -> addAttributes(names.addKeysOf(table)));
    return scans()
        ? List.of(attributes)
        : queries.stream()
            .map(query -> ItemContexts.partition(keyIn(table), query).or(attributes))
            .toList();
  }

  boolean scans() {
    return queries.isEmpty();
  }

  private void addAttributes(ItemContexts.AttributeNames names) {
    queries.forEach(query -> names.add(query.attributes()));
    names.add(filter).add(projection);
    names.add(select.orderBy().stream().map(Statement.Order::attribute).toList());
  }

  /** Reads the page that a request asks for, and returns the response. */
  CompletionStage<Bytes> read(RangeReader reader, ExecuteStatement request, CallContext context) {
    NextToken next = NextToken.decode(request.nextToken(), statement);
    if (next.query() >= Math.max(1, queries.size())) {
      throw NextToken.invalid();
    }
    ResultPage result = new ResultPage(request, next);
    return Stages.recover(
            Stages.loop(() -> result.readNext(reader, context)),
            failure -> {
              // The page ends early. If it failed, every retry would pay for the same queries
              // again.
              if (failure instanceof ThrottledException && !next.equals(result.next)) {
                return CompletableFuture.completedFuture(null);
              }
              throw failure;
            })
        .thenApply(done -> result.response());
  }

  /** Accumulates the results of consecutive queries. */
  private final class ResultPage {
    private final JsonWriter out = new JsonWriter().object().name("Items").array();
    private final CapacityReport capacity;
    private @Nullable NextToken next;
    private int limit;
    private long bytes;

    ResultPage(ExecuteStatement request, NextToken start) {
      capacity = new CapacityReport(request.returnConsumedCapacity());
      next = start;
      limit = request.limit();
    }

    /** Runs the next query or the scan, and yields whether to run another query. */
    CompletionStage<Boolean> readNext(RangeReader reader, CallContext context) {
      PageSpec spec =
          new PageSpec(
              select.table(),
              select.index(),
              statement.request().consistentRead(),
              null,
              filter,
              requiresProjectedFilter,
              projection,
              limit,
              requireNonNull(next).startKey());
      CompletionStage<ItemPage> read =
          queries.isEmpty()
              ? reader.scan(spec, null, context)
              : reader.query(spec, queries.get(next.query()), descending, context);
      return read.thenApply(page -> {
        requireNonNull(page.items()).forEach(item -> out.raw(item.requireJson()));
        if (scans()) {
          capacity.addScanPage(spec, page, null);
        } else {
          capacity.addPage(spec, page);
        }
        limit -= page.scannedCount();
        bytes += page.chargedBytes();
        next = after(requireNonNull(next).query(), page);
        // Each query replaces the reservation, which must still cover the items so far.
        return next != null
            && next.startKey() == null
            && limit > 0
            && bytes < MAX_PAGE_BYTES
            && out.length() < context.memory().bytes();
      });
    }

    Bytes response() {
      out.endArray();
      if (next != null) {
        out.member("NextToken", next.encode(statement));
        if (next.startKey() != null) {
          out.name("LastEvaluatedKey").value(next.startKey());
        }
      }
      capacity.writeObject(out);
      return out.endObject().toBytes();
    }
  }

  /** Returns the position after a page, or null at the end of the results. */
  private @Nullable NextToken after(int query, ItemPage page) {
    if (page.lastKey() != null) {
      return new NextToken(query, page.lastKey());
    }
    return query + 1 < queries.size() ? new NextToken(query + 1, null) : null;
  }
}
