package io.stillpoint.engine.metering;

import io.stillpoint.engine.admin.RequestCounts;
import io.stillpoint.engine.admin.RequestStatistics;
import io.stillpoint.engine.audit.RequestAuditor;
import io.stillpoint.engine.dynamodb.Call;
import io.stillpoint.engine.dynamodb.dispatch.RequestListener;
import io.stillpoint.engine.dynamodb.usage.UsageTracker;
import io.stillpoint.engine.request.ApiOperation;
import io.stillpoint.engine.request.Request;
import io.stillpoint.protocol.error.ErrorType;
import io.stillpoint.protocol.error.ServiceException;
import io.stillpoint.protocol.json.Json;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.DoubleAdder;
import java.util.concurrent.atomic.LongAdder;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Counts and audits completed requests (OPS-7). Thread-safe. */
public final class RequestRecorder implements RequestListener {
  private static final double NANOS_PER_SECOND = 1e9;
  private static final long[] BOUNDS_NANOS =
      RequestStatistics.BUCKET_BOUNDS.stream()
          .mapToLong(seconds -> Math.round(seconds * NANOS_PER_SECOND))
          .toArray();

  private final RequestAuditor auditor;
  private final UsageTracker usage;
  private final FailingTables failingTables;
  private final Map<String, Map<String, Series>> byInstanceAndOperation = new ConcurrentHashMap<>();

  private volatile @Nullable RecentRequests recent;

  public RequestRecorder(UsageTracker usage, FailingTables failingTables, RequestAuditor auditor) {
    this.usage = usage;
    this.failingTables = failingTables;
    this.auditor = auditor;
  }

  @Override
  public void record(
      Request request,
      Json.@Nullable Obj body,
      @Nullable Call call,
      String instance,
      @Nullable ServiceException failure,
      long nanos) {
    ErrorType error = failure == null ? null : failure.type();
    // Clients choose the name, so only known names may create a series.
    ApiOperation known = ApiOperation.find(request.operation());
    String operation = known == null ? "Unknown" : request.operation();
    auditor.record(request, known, body, call, failure);
    int position = Arrays.binarySearch(BOUNDS_NANOS, nanos);
    int bucket = position < 0 ? -position - 1 : position;
    seriesOf(instance, operation).add(error, bucket, nanos);
    if (call != null) {
      failingTables.record(request.caller().account(), call.tables(), operation, failure);
    }
    RecentRequests kept = recent;
    if (kept != null) {
      kept.add(request.caller(), operation, call, failure, nanos);
    }
    // Authentication removes the envelope.
    if (request.envelope() == null) {
      usage.addRequest(
          request.caller(), call == null ? List.of() : call.resources(), failure, bucket, nanos);
    }
  }

  /** Keeps the latest requests from now on, which costs each of them a shared lock. */
  public void keepRecent(InstantSource clock) {
    recent = new RecentRequests(clock);
  }

  /** Returns the requests that are kept, newest first. */
  public List<RequestStatistics.Recent> recent() {
    RecentRequests kept = recent;
    return kept == null ? List.of() : kept.list();
  }

  private Series seriesOf(String instance, String operation) {
    // computeIfAbsent may lock even if the key is present.
    Series known = byInstanceAndOperation.getOrDefault(instance, Map.of()).get(operation);
    return known != null
        ? known
        : byInstanceAndOperation
            .computeIfAbsent(instance, key -> new ConcurrentHashMap<>())
            .computeIfAbsent(operation, key -> new Series());
  }

  public List<RequestCounts> counts() {
    List<RequestCounts> counts = new ArrayList<>();
    byInstanceAndOperation.forEach((instance, byOperation) ->
        byOperation.forEach((operation, series) -> counts.add(series.read(operation, instance))));
    return counts;
  }

  private static final class Series {
    private final List<LongAdder> buckets =
        Stream.generate(LongAdder::new).limit(BOUNDS_NANOS.length + 1L).toList();
    private final DoubleAdder seconds = new DoubleAdder();
    private final Map<ErrorType, LongAdder> errors = new ConcurrentHashMap<>();

    void add(@Nullable ErrorType error, int bucket, long nanos) {
      buckets.get(bucket).increment();
      seconds.add(nanos / NANOS_PER_SECOND);
      if (error != null) {
        errors.computeIfAbsent(error, key -> new LongAdder()).increment();
      }
    }

    RequestCounts read(String operation, String instance) {
      List<RequestCounts.ErrorCount> failed = new ArrayList<>();
      errors.forEach((type, count) ->
          failed.add(new RequestCounts.ErrorCount(type.shortName(), type.status(), count.sum())));
      return new RequestCounts(
          operation,
          instance,
          buckets.stream().map(LongAdder::sum).toList(),
          seconds.sum(),
          failed);
    }
  }
}
