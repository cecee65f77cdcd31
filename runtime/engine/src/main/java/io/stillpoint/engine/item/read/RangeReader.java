package io.stillpoint.engine.item.read;

import static java.util.Objects.requireNonNull;

import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.api.error.StorageException;
import io.stillpoint.api.storage.EntryHeader;
import io.stillpoint.api.storage.EntryKey;
import io.stillpoint.api.storage.KeyRange;
import io.stillpoint.api.storage.SortRange;
import io.stillpoint.engine.catalog.CallContext;
import io.stillpoint.engine.catalog.TableAccess;
import io.stillpoint.engine.catalog.TableHandle;
import io.stillpoint.engine.catalog.index.IndexKeys;
import io.stillpoint.engine.item.evaluation.ItemEvaluator;
import io.stillpoint.format.item.AttributeValue;
import io.stillpoint.format.key.KeyCodec;
import io.stillpoint.format.key.SortKeyLayout;
import io.stillpoint.format.table.KeyAttribute;
import io.stillpoint.protocol.error.ServiceException;
import io.stillpoint.protocol.expression.Condition;
import io.stillpoint.protocol.expression.ExpressionKind;
import io.stillpoint.protocol.expression.KeyCondition;
import io.stillpoint.protocol.expression.KeyConditions;
import io.stillpoint.protocol.expression.RangeCondition;
import io.stillpoint.protocol.validation.KeyValidation;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * Executes queries and scans on tables and indexes, one page per call, and vector searches.
 * Thread-safe.
 *
 * <p>All methods grow the context's reservation to cover the page. They do not block. The stages
 * fail with {@link ServiceException} for invalid parameters or a missing or unavailable table, and
 * {@link StorageException} if the backend fails.
 */
public final class RangeReader {
  private final TableAccess access;
  private final ItemEvaluator evaluator;
  private final ReadMeter meter;
  private final ReadOffloader offloader;
  private final KeyReadLimiter limiter;
  private final SearchQueue searches = new SearchQueue();

  public RangeReader(
      TableAccess access, ItemEvaluator evaluator, ReadMeter meter, KeyReadLimiter limiter) {
    this.evaluator = evaluator;
    this.meter = meter;
    this.limiter = limiter;
    this.access = access;
    offloader = new ReadOffloader(access.workers());
  }

  /** Reads a page of one partition, in ascending or descending sort key order. */
  public CompletionStage<ItemPage> query(
      PageSpec spec, KeyConditions keys, boolean descending, CallContext context) {
    return access.withTable(
        spec.table(),
        context,
        (table, storage) -> {
          ReadSource source = ReadSource.of(table, spec.indexName(), spec.consistent(), "Query");
          PaginationKeys.checkFirstAttribute(source, spec.startKey());
          KeyCondition condition = keys.forKey(source.key());
          EntryKey start = PaginationKeys.toEntryKey(source, spec.startKey());
          KeyRange range = queryRange(source, condition, start, descending);
          if (spec.projection() != null) {
            IndexKeys.requireScalarKeys(table.definition(), spec.projection().attributes());
          }
          requireNonKeyFilter(source, spec.filter());
          PageReader reader =
              new PageReader(source, spec, storage, offloader, evaluator, limiter, context);
          if (spec.requiresProjectedFilter() && source.isIndex() && spec.filter() != null) {
            source.coverage().checkFilter(spec.filter().attributes().mentioned());
          }
          meter.admitPage(table, source.index(), condition.partition());
          return reader.read(range, context.memory()).thenApply(page -> charge(table, page, spec));
        });
  }

  /**
   * Reads a page in the instance's scan order.
   *
   * @param segment the segment of a parallel scan, or null to scan everything
   */
  public CompletionStage<ItemPage> scan(
      PageSpec spec, KeyRange.@Nullable Segment segment, CallContext context) {
    return access.withTable(
        spec.table(),
        context,
        (table, storage) -> {
          ReadSource source = ReadSource.of(table, spec.indexName(), spec.consistent(), "Scan");
          ScanOrderMarker marker =
              new ScanOrderMarker(table.definition().lineage().scanOrderSince());
          KeyRange range = scanRange(source, marker.strip(spec.startKey()), segment);
          PageReader reader =
              new PageReader(source, spec, storage, offloader, evaluator, limiter, context);
          meter.admitPage(table, source.index(), List.of());
          return reader
              .read(range, context.memory())
              .thenApply(page -> marker.mark(charge(table, page, spec)));
        });
  }

  /**
   * Finds the entries of a vector index that are nearest to a vector. Reads all entries that the
   * search covers, and fails if the time does not suffice.
   */
  public CompletionStage<SearchResult> search(SearchSpec spec, CallContext context) {
    // Scoring is never a short step, and its filter and projection decode items.
    Executor scoring = evaluator.threads().apply(context.account());
    VectorSearch search =
        new VectorSearch(spec, searches, offloader, scoring, context.memory(), context.deadline());
    return access
        .withTable(spec.table(), context, search::run)
        .whenComplete((done, failure) -> search.close())
        .thenApplyAsync(done -> search.result(), scoring);
  }

  private ItemPage charge(TableHandle table, ItemPage page, PageSpec spec) {
    meter.chargePage(table, page, spec.consistent());
    return page;
  }

  private static KeyRange scanRange(
      ReadSource source,
      @Nullable Map<String, AttributeValue> startKey,
      KeyRange.@Nullable Segment segment) {
    boolean marked = SegmentMarker.isMarked(startKey, segment);
    EntryKey start =
        PaginationKeys.toEntryKey(
            source, marked ? SegmentMarker.strip(requireNonNull(startKey)) : startKey);
    if (!marked
        && start != null
        && segment != null
        && !segment.contains(EntryHeader.segmentHash(start.partition()))) {
      throw ServiceException.validation(
          "The provided starting key is invalid: Invalid ExclusiveStartKey. Please use"
              + " ExclusiveStartKey with correct Segment. TotalSegments: "
              + segment.total()
              + " Segment: "
              + segment.number());
    }
    return new KeyRange.OfSpace(start == null ? null : start.next(), segment);
  }

  /**
   * Converts a key condition to the range of entries after the start key.
   *
   * @param start null for the first page
   * @return null if the range is empty
   */
  private static @Nullable KeyRange queryRange(
      ReadSource source, KeyCondition condition, @Nullable EntryKey start, boolean descending) {
    Bytes partition = KeyCodec.partition(source.key(), condition.partition());
    SortRange sorts =
        SortKeyLayout.within(
            KeyCodec.terminated(condition.sortPrefix()), sortRange(source, condition.range()));
    if (start != null) {
      if (source.hasSingleItemPartitions()) {
        throw ServiceException.validation("The provided exclusive start key is invalid");
      }
      if (condition.range() != null && !sorts.contains(start.sort())) {
        throw ServiceException.validation(
            "The provided starting key does not match the range key predicate");
      }
      if (!start.partition().equals(partition)) {
        throw ServiceException.validation(
            condition.range() == null
                ? "The provided starting key is outside query boundaries based on provided conditions"
                : "The query can return at most one row and cannot be restarted");
      }
      sorts = descending ? sorts.before(start.sort()) : sorts.after(start.sort());
    }
    return sorts.isEmpty() ? null : new KeyRange.OfPartition(partition, sorts, descending);
  }

  private static SortRange sortRange(ReadSource source, @Nullable RangeCondition condition) {
    if (condition == null) {
      return SortRange.ALL;
    }
    return condition.toSortRange(source.isIndex() ? SortKeyLayout.INDEX : SortKeyLayout.TABLE);
  }

  /**
   * Rejects a query filter on key attributes, which DynamoDB allows only in the key condition or in
   * PartiQL.
   */
  private static void requireNonKeyFilter(ReadSource source, @Nullable Condition filter) {
    if (filter == null || filter.kind() == ExpressionKind.STATEMENT) {
      return;
    }
    for (KeyAttribute attribute : source.keyAttributes()) {
      if (filter.attributes().mentioned().contains(attribute.name())) {
        throw KeyValidation.keyInFilter(
            filter.kind() == ExpressionKind.QUERY_FILTER ? "QueryFilter" : "Filter Expression",
            attribute.name());
      }
    }
  }
}
