package io.stillpoint.engine.dynamodb.stream;

import io.stillpoint.engine.backend.settings.SettingsSource;
import io.stillpoint.engine.catalog.CallContext;
import io.stillpoint.engine.catalog.NameRegistry;
import io.stillpoint.engine.catalog.TableInfo;
import io.stillpoint.engine.changelog.ChangeLog;
import io.stillpoint.engine.changelog.ChangeLogs;
import io.stillpoint.engine.changelog.DeletedStreams;
import io.stillpoint.engine.changelog.LogHead;
import io.stillpoint.engine.changelog.stream.StreamReader;
import io.stillpoint.engine.dynamodb.Access;
import io.stillpoint.engine.dynamodb.Call;
import io.stillpoint.engine.dynamodb.Operation;
import io.stillpoint.engine.dynamodb.authorization.Listings;
import io.stillpoint.engine.request.Caller;
import io.stillpoint.engine.table.lifecycle.TableFinder;
import io.stillpoint.format.table.ChangeLogSettings;
import io.stillpoint.format.table.StreamDefinition;
import io.stillpoint.format.table.TableStatus;
import io.stillpoint.protocol.error.ErrorType;
import io.stillpoint.protocol.error.ServiceException;
import io.stillpoint.protocol.json.Json;
import io.stillpoint.protocol.json.JsonWriter;
import io.stillpoint.protocol.model.DescribeStream;
import io.stillpoint.protocol.model.GetRecords;
import io.stillpoint.protocol.model.GetShardIterator;
import io.stillpoint.protocol.model.ListStreams;
import io.stillpoint.protocol.model.ShardIterator;
import io.stillpoint.protocol.model.StreamRef;
import io.stillpoint.protocol.model.TableRef;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Implements the four operations of DynamoDB Streams. Thread-safe. */
public record StreamOperations(
    NameRegistry registry,
    TableFinder finder,
    ChangeLogs logs,
    DeletedStreams deleted,
    SettingsSource settings,
    Listings listings) {
  /** By table, and then the newest first: a label is the time at which the stream began. */
  private static final Comparator<StreamRef> ORDER =
      Comparator.comparing((StreamRef ref) -> ref.table().name())
          .thenComparing(StreamRef::label, Comparator.reverseOrder());

  /** Returns the operations by API name. */
  public Map<String, Operation> byName() {
    return Map.of(
        "ListStreams",
        this::listStreams,
        "DescribeStream",
        this::describeStream,
        "GetShardIterator",
        this::getShardIterator,
        "GetRecords",
        this::getRecords);
  }

  private Call listStreams(Caller caller, Json.Obj body) {
    ListStreams request = ListStreams.from(body);
    Access access = Access.listing("ListStreams", request.table(), "/stream/*");
    Predicate<String> visible = listings.visibleTo(caller, access);
    return Call.control(
        access,
        context -> StreamResponses.list(list(caller, visible, request, context), request.limit()));
  }

  /**
   * Returns the streams that follow ExclusiveStartStreamArn, in order, including those of deleted
   * tables. The result exceeds the request's limit if another page follows.
   */
  private List<StreamRef> list(
      Caller caller, Predicate<String> visible, ListStreams request, CallContext context) {
    StreamRef start = request.exclusiveStart();
    TableRef only = request.table();

    Stream<TableInfo> tables =
        only == null
            ? tablesFrom(caller, visible, start, context)
            : finder.find(only, context).stream();
    Predicate<StreamRef> isAfterStart = ref -> start == null || ORDER.compare(ref, start) > 0;
    NavigableSet<StreamRef> found = new TreeSet<>(ORDER);
    tables
        .flatMap(this::streamsOf)
        .filter(isAfterStart)
        .limit(request.limit() + 1L)
        .forEach(found::add);
    // Read the streams of deleted tables last: a deletion saves them before it drops the table.
    deleted.list(caller.account(), only == null ? null : only.name()).stream()
        .filter(table -> visible.test(table.name()))
        .flatMap(this::streamsOf)
        .filter(isAfterStart)
        .forEach(found::add);
    return List.copyOf(found);
  }

  /** Looks up the caller's tables lazily, beginning with the table of {@code start}, if any. */
  private Stream<TableInfo> tablesFrom(
      Caller caller, Predicate<String> visible, @Nullable StreamRef start, CallContext context) {
    return registry.listAll(context.deadline()).stream()
        .filter(row -> row.account().equals(caller.account()) && visible.test(row.name()))
        .filter(row -> start == null || row.name().compareTo(start.table().name()) >= 0)
        .flatMap(row -> finder.find(row, context.deadline()).stream());
  }

  private Stream<StreamRef> streamsOf(TableInfo table) {
    TableRef ref = TableRef.of(settings.current().region(), table.definition());
    return ChangeLogSettings.of(table.definition()).readableStreams(now()).stream()
        .map(stream -> new StreamRef(ref, stream.label()))
        .sorted(ORDER);
  }

  private Call describeStream(Caller caller, Json.Obj body) {
    DescribeStream request = DescribeStream.from(body);
    StreamRef ref = request.stream();
    return Call.blocking(
        Access.stream("DescribeStream", ref),
        context -> {
          TableInfo table = find(ref, context);
          StreamDefinition stream = StreamReader.find(table.definition(), ref, now());
          // Empty if the update in progress adds the stream.
          Optional<StreamDefinition> beforeUpdate =
              ChangeLogSettings.of(table.beforeUpdate()).streams().stream()
                  .filter(old -> old.id() == stream.id())
                  .findAny();
          // The instance may not have applied a pending update, and then has no log to read.
          boolean addedByPendingUpdate = beforeUpdate.isEmpty() && table.isPending();
          boolean readable = table.status() != TableStatus.CREATING && !addedByPendingUpdate;
          StreamReader.Extent extent = readable ? read(ref, context, StreamReader::extent) : null;
          StreamStatus status =
              extent == null || beforeUpdate.isEmpty()
                  ? StreamStatus.ENABLING
                  : statusAfterEnabling(table, stream, beforeUpdate.get(), extent.span());
          return StreamResponses.description(request, table.definition(), stream, extent, status);
        });
  }

  /**
   * Returns the status of a stream that is past ENABLING. It is DISABLED only once the update or
   * deletion that disables it has taken effect, and all its records are in the log.
   *
   * @param beforeUpdate the stream before the update in progress; without one, the current stream
   */
  private static StreamStatus statusAfterEnabling(
      TableInfo table, StreamDefinition stream, StreamDefinition beforeUpdate, LogHead.Span span) {
    if (stream.isEnabled() && table.status() != TableStatus.DELETING) {
      return StreamStatus.ENABLED;
    }
    boolean ended = !beforeUpdate.isEnabled() && span.isClosed();
    return ended ? StreamStatus.DISABLED : StreamStatus.DISABLING;
  }

  private Call getShardIterator(Caller caller, Json.Obj body) {
    GetShardIterator request = GetShardIterator.from(body);
    return Call.blocking(
        Access.stream("GetShardIterator", request.stream()),
        context -> {
          ShardIterator iterator =
              findIterator(request, context)
                  .orElseThrow(() -> StreamReader.notFound("Shard does not exist"));
          return new JsonWriter()
              .object()
              .member("ShardIterator", iterator.encode())
              .endObject()
              .toBytes();
        });
  }

  /** Returns empty if the stream lacks the shard. */
  private Optional<ShardIterator> findIterator(GetShardIterator request, CallContext context) {
    try {
      return read(request.stream(), context, reader -> reader.iterator(request));
    } catch (ServiceException e) {
      throw e.type() == ErrorType.RESOURCE_NOT_FOUND
          ? StreamReader.notFound("Stream does not exist")
          : e;
    }
  }

  private Call getRecords(Caller caller, Json.Obj body) {
    GetRecords request = GetRecords.from(body);
    StreamRef ref = request.iterator().stream();
    return Call.blocking(
        Access.stream("GetRecords", ref),
        context -> {
          // The reader reserves only once the stream is open: polls that wait for a slow instance
          // must not use up the budget.
          Function<StreamReader, StreamReader.Records> page =
              reader -> reader.read(request.iterator(), request.limit(), context.memory());
          return StreamResponses.records(read(ref, context, page), settings.current().region());
        });
  }

  /** Reads a stream from its table or, if that is deleted, from the log that was saved. */
  public <T> T read(StreamRef ref, CallContext context, Function<StreamReader, T> call) {
    Function<ChangeLog, T> onLog = log -> call.apply(new StreamReader(log, logs.sequencer(), ref));
    try {
      return logs.withLog(ref.table(), context, onLog);
    } catch (ServiceException e) {
      if (e.type() != ErrorType.RESOURCE_NOT_FOUND) {
        throw e;
      }
      return deleted.withLog(
          findDeleted(ref, context).orElseThrow(() -> e), context.deadline(), onLog);
    }
  }

  /**
   * Finds the existing or deleted table of a stream.
   *
   * @throws ServiceException RESOURCE_NOT_FOUND if there is none
   */
  public TableInfo find(StreamRef ref, CallContext context) {
    return findIfPresent(ref, context).orElseThrow(() -> StreamReader.notFound(ref));
  }

  public Optional<TableInfo> findIfPresent(StreamRef ref, CallContext context) {
    return finder
        .findWithPending(ref.table(), context)
        .filter(table -> streamsOf(table).anyMatch(stream -> stream.label().equals(ref.label())))
        .or(() -> findDeleted(ref, context));
  }

  private Optional<TableInfo> findDeleted(StreamRef ref, CallContext context) {
    Optional<TableInfo> found = deleted.find(context.account(), ref);
    found.ifPresent(table -> context.authorize(table.definition()));
    return found;
  }

  private Instant now() {
    return logs.sequencer().clock().instant();
  }
}
