package io.stillpoint.engine.dynamodb.partiql;

import static java.util.Objects.requireNonNull;
import static java.util.stream.Collectors.partitioningBy;

import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.engine.catalog.CallContext;
import io.stillpoint.engine.dynamodb.ItemContexts;
import io.stillpoint.engine.dynamodb.capacity.CapacityReport;
import io.stillpoint.engine.dynamodb.capacity.CapacityUnits;
import io.stillpoint.engine.item.read.IndexCoverage;
import io.stillpoint.engine.item.read.ItemPage;
import io.stillpoint.engine.item.read.PageSpec;
import io.stillpoint.engine.item.read.RangeReader;
import io.stillpoint.engine.policy.RequestContext;
import io.stillpoint.format.item.AttributeValue;
import io.stillpoint.format.table.KeySchema;
import io.stillpoint.format.table.TableDefinition;
import io.stillpoint.protocol.error.ThrottledException;
import io.stillpoint.protocol.expression.Condition;
import io.stillpoint.protocol.expression.Projection;
import io.stillpoint.protocol.expression.RangeCondition;
import io.stillpoint.protocol.json.JsonWriter;
import io.stillpoint.protocol.model.ExecuteStatement;
import io.stillpoint.protocol.partiql.BoundStatement;
import io.stillpoint.protocol.partiql.QueryPlanner;
import io.stillpoint.protocol.partiql.SelectPlan;
import io.stillpoint.protocol.partiql.Statement;
import io.stillpoint.support.concurrent.Stages;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/** Runs a SELECT statement as a sequence of queries, or as a scan if it names no partition. */
final class PagedSelect implements StatementPlan {
  private static final long MAX_PAGE_BYTES = 1024 * 1024;

  private final BoundStatement statement;
  private final Statement.Select select;
  private final @Nullable IndexCoverage index;
  private final KeySchema key;
  private final SelectPlan plan;
  private final @Nullable Projection projection;

  /** Equals each range's filter within that range, so one binding serves all of them. */
  private final @Nullable Condition where;

  /**
   * The plan's ranges in the order in which they are read. Like DynamoDB, we return what an index
   * can answer, and only then reject a range whose filter needs attributes that the index lacks.
   */
  private final List<SelectPlan.Range> ranges;

  /** How many of the first ranges can be read. */
  private final int readable;

  /** Plans a statement. Throws a ValidationException if it does not fit the table. */
  PagedSelect(BoundStatement statement, TableDefinition table) {
    this.statement = statement;
    select = (Statement.Select) statement.syntax();
    projection = statement.projection();
    index =
        select.index() == null
            ? null
            : new IndexCoverage(table, IndexQualifier.resolve(statement, table));
    key = index == null ? table.key() : index.index().key();
    where = select.where() == null ? null : statement.binder().condition(select.where());
    plan = new QueryPlanner(statement.where(key), select.orderBy()).plan();
    if (index == null || where == null || index.missing(where.attributes().mentioned()).isEmpty()) {
      ranges = plan.ranges();
      readable = ranges.size();
    } else {
      IndexCoverage stored = index;
      Map<Boolean, List<SelectPlan.Range>> covered =
          plan.ranges().stream()
              .collect(partitioningBy(range -> stored.missing(range.filterAttributes()).isEmpty()));
      ranges = new ArrayList<>(covered.get(true));
      readable = ranges.size();
      ranges.addAll(covered.get(false));
    }
  }

  /** Covers all pages, since a client can forge a token for any of them. */
  @Override
  public List<RequestContext> contexts(TableDefinition table) {
    RequestContext attributes =
        ItemContexts.attributes(names -> addAttributes(names.addKeysOf(table)));
    return scans()
        ? List.of(attributes)
        : ranges.stream()
            .map(range -> ItemContexts.partition(key, range.keys()).or(attributes))
            .toList();
  }

  boolean scans() {
    return ranges.isEmpty();
  }

  private void addAttributes(ItemContexts.AttributeNames names) {
    names.add(where).add(projection);
    names.add(select.orderBy().stream().map(Statement.Order::attribute).toList());
  }

  /** Reads the page that a request asks for, and returns the response. */
  CompletionStage<Bytes> read(RangeReader reader, ExecuteStatement request, CallContext context) {
    NextToken next = NextToken.decode(request.nextToken(), statement, isReordered());
    if (next.query() >= Math.max(1, ranges.size())) {
      throw NextToken.invalid();
    }
    if (index != null && projection != null) {
      // DynamoDB lists the missing attributes in the order of a HashSet.
      index.checkProjection(new HashSet<>(projection.attributes().mentioned()));
    }
    if (!scans() && next.query() >= readable) {
      requireNonNull(index).checkFilter(ranges.get(next.query()).filterAttributes());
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

  /** Returns whether the order is neither ascending nor one that ORDER BY asks for. */
  private boolean isReordered() {
    return readable < ranges.size()
        || (plan.backward()
            && select.orderBy().stream().noneMatch(term -> isSortKey(term.attribute())));
  }

  private boolean isSortKey(String name) {
    return key.sort().stream().anyMatch(attribute -> attribute.name().equals(name));
  }

  /** Accumulates the results of consecutive queries. */
  private final class ResultPage {
    private final JsonWriter out = new JsonWriter().object().name("Items").array();
    private final CapacityReport capacity;
    private @Nullable NextToken next;
    private int limit;
    private long bytes;
    private boolean charged;

    ResultPage(ExecuteStatement request, NextToken start) {
      capacity = new CapacityReport(request.returnConsumedCapacity());
      next = start;
      limit = request.limit();
    }

    /** Runs the next query or the scan, and yields whether to run another query. */
    CompletionStage<Boolean> readNext(RangeReader reader, CallContext context) {
      int query = requireNonNull(next).query();
      PageSpec spec =
          new PageSpec(
              select.table(),
              select.index(),
              statement.request().consistentRead(),
              null,
              scans() || ranges.get(query).filter() != null ? where : null,
              false,
              projection,
              limit,
              next.startKey());
      CompletionStage<ItemPage> read =
          scans()
              ? reader.scan(spec, null, context)
              : reader.query(spec, ranges.get(query).keys(), plan.backward(), context);
      return read.thenApply(page -> {
        requireNonNull(page.items()).forEach(item -> out.raw(item.requireJson()));
        charge(query, spec, page);
        limit -= page.scannedCount();
        bytes += page.chargedBytes();
        next = after(query, page);
        // Each query replaces the reservation, which must still cover the items so far.
        return next != null
            && next.startKey() == null
            && next.query() < readable
            && limit > 0
            && bytes < MAX_PAGE_BYTES
            && out.length() < context.memory().bytes();
      });
    }

    /** Finding that an earlier page finished its range is free, unless this page reads no more. */
    private void charge(int query, PageSpec spec, ItemPage page) {
      if (scans() || (plan.replacesScan() && query == 0)) {
        capacity.addScanPage(spec, page, null);
        charged = true;
      } else if (spec.startKey() == null || page.scannedCount() > 0) {
        capacity.addPage(spec, page);
        charged = true;
      }
    }

    Bytes response() {
      if (!charged) {
        capacity.addRead(
            select.table(),
            index == null ? null : index.index(),
            CapacityUnits.read(statement.request().consistentRead()),
            0);
      }
      out.endArray();
      if (next != null) {
        out.member("NextToken", next.encode(statement, isReordered()));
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
    if (page.lastKey() != null && !endsRange(query, page.lastKey())) {
      return new NextToken(query, page.lastKey());
    }
    return query + 1 < ranges.size() ? new NextToken(query + 1, null) : null;
  }

  /** In an index, more items with the same key may follow. */
  private boolean endsRange(int query, Map<String, AttributeValue> lastKey) {
    if (scans() || index != null) {
      return false;
    }
    RangeCondition sort = ranges.get(query).keys().forKey(key).range();
    return sort != null
        && sort.endsAt(
            requireNonNull(lastKey.get(requireNonNull(key.range()).name())), plan.backward());
  }
}
