package io.stillpoint.engine.changelog;

import static io.stillpoint.engine.codec.FieldType.TABLE_DEFINITION;
import static io.stillpoint.engine.codec.FieldType.TEXT;
import static io.stillpoint.engine.job.transfer.TableData.defaultDeadline;
import static java.util.Objects.requireNonNull;

import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.api.coordination.VersionedRow;
import io.stillpoint.api.error.StorageException;
import io.stillpoint.api.storage.Deadline;
import io.stillpoint.api.storage.Entry;
import io.stillpoint.api.storage.EntryKey;
import io.stillpoint.api.storage.NewTable;
import io.stillpoint.api.storage.Spaces;
import io.stillpoint.api.storage.StorageEngine;
import io.stillpoint.api.storage.TableId;
import io.stillpoint.api.storage.TableRevision;
import io.stillpoint.api.storage.TableState;
import io.stillpoint.api.storage.WriteId;
import io.stillpoint.engine.backend.BackendDirectory;
import io.stillpoint.engine.backend.InstanceState;
import io.stillpoint.engine.backend.JobBudget;
import io.stillpoint.engine.backend.Lease;
import io.stillpoint.engine.catalog.LocatedTable;
import io.stillpoint.engine.catalog.TableDirectory;
import io.stillpoint.engine.catalog.TableHandle;
import io.stillpoint.engine.catalog.TableInfo;
import io.stillpoint.engine.codec.RecordCodec;
import io.stillpoint.engine.deployment.DeletionClock;
import io.stillpoint.engine.deployment.Metadata;
import io.stillpoint.engine.deployment.MetadataCollection;
import io.stillpoint.engine.job.transfer.Flush;
import io.stillpoint.engine.time.EngineClock;
import io.stillpoint.format.table.ChangeLogSettings;
import io.stillpoint.format.table.StreamDefinition;
import io.stillpoint.format.table.SystemTables;
import io.stillpoint.format.table.TableDefinition;
import io.stillpoint.format.table.TableDocument;
import io.stillpoint.format.table.TableStatus;
import io.stillpoint.protocol.error.ServiceException;
import io.stillpoint.protocol.model.StreamRef;
import io.stillpoint.support.concurrent.BatchSizer;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the streams of deleted tables readable for 24 hours.
 *
 * <p>A table's name must become free, so its log is copied to a hidden table on the same instance.
 * All logs that end in the same hour share this table, which is dropped as a whole. The metadata
 * store has a row for each stream. Methods block, and fail like those of {@link Metadata}.
 * Thread-safe.
 */
public final class DeletedStreams {
  private static final Logger LOG = LoggerFactory.getLogger(DeletedStreams.class);
  private static final MetadataCollection COLLECTION = MetadataCollection.DELETED_STREAMS;

  private static final String HIDDEN_TABLE_PREFIX = "deleted-streams-";
  private static final Duration HIDDEN_TABLE_LIFETIME = StreamDefinition.RETENTION.plusHours(1);
  private static final int MAX_CHUNKS_PER_LOAD = 100;

  private final BackendDirectory backends;
  private final JobBudget budget;
  private final EngineClock clock;
  private final DeletionClock deletionClock;
  private final Metadata metadata;
  private final Sequencer sequencer;

  /** The next chunk of each unfinished copy. After a restart, a copy begins again. */
  private final Map<TableId, Long> progress = new ConcurrentHashMap<>();

  public DeletedStreams(
      BackendDirectory backends,
      JobBudget budget,
      EngineClock clock,
      DeletionClock deletionClock,
      Metadata metadata) {
    this.backends = backends;
    this.budget = budget;
    this.clock = clock;
    this.deletionClock = deletionClock;
    this.metadata = metadata;
    sequencer = new Sequencer(clock);
  }

  /**
   * Copies the log of a sealed table, if it has a readable stream. Repeatable, also by several
   * servers at once.
   *
   * @param until no further step starts after this time
   * @param deadline limits the backend calls
   * @return false if the caller must call again
   */
  public boolean save(LocatedTable sealed, Deadline until, Deadline deadline) {
    TableDefinition table = sealed.definition();
    List<StreamDefinition> streams = readableStreams(table);
    if (streams.isEmpty()) {
      return true;
    }
    try (Lease<StorageEngine> lease = backends.lease(sealed.instance(), deadline)) {
      ChangeLog log = new ChangeLog(sealed.toHandle(), lease.service(), () -> deadline);
      sequencer.catchUp(log, until);
      LogHead head = log.head();
      if (!streams.stream().allMatch(stream -> head.span(stream).isClosed())
          || !copy(log, head, until)) {
        return false;
      }
    }
    Flush.run(backends, sealed.instance(), deadline);
    Bytes value = Row.CODEC.encode(new Row(sealed.instance(), table));
    streams.forEach(stream ->
        metadata.add(COLLECTION, key(table.account(), table.name(), stream.label()), value));
    return true;
  }

  private boolean copy(ChangeLog log, LogHead head, Deadline until) {
    TableId table = log.table().id();
    LogEntries source = log.entries();
    LogEntries copy =
        new LogEntries(
            log.table(), source.storage(), source.deadlines(), createHiddenTable(source));
    BatchSizer sizer =
        budget.batchSizer(log.table().instance(), table, "save log", MAX_CHUNKS_PER_LOAD);
    long next = progress.getOrDefault(table, head.first());
    while (next < head.next()) {
      long from = next;
      long to = Math.min(head.next(), from + sizer.size());
      next +=
          sizer.call(
              (int) (to - from),
              () ->
                  load(
                      copy,
                      log.chunks(from, to).stream()
                          .collect(
                              Collectors.toMap(chunk -> Chunk.key(chunk.number()), Chunk::value))));
      progress.put(table, next);
      if (next < head.next() && until.hasPassed()) {
        return false;
      }
    }
    load(copy, Map.of(HeadLocator.ROOT, head.encode()));
    return true;
  }

  /** Returns the number of entries. */
  private static int load(LogEntries copy, Map<EntryKey, Bytes> values) {
    List<Entry> entries = new ArrayList<>();
    values.forEach(
        (key, value) -> entries.add(new Entry(copy.storedKey(key), WriteId.fresh(), value)));
    copy.storage().load(copy.storedIn(), Spaces.STREAM, entries, copy.deadlines().get());
    return entries.size();
  }

  private TableRevision createHiddenTable(LogEntries log) {
    TableDefinition hidden = hiddenTableOf(log.table().definition());
    NewTable table = SystemTables.creation(hidden, clock.instant());
    return log.storage()
        .describe(hidden.id(), log.deadlines().get())
        .orElseGet(() -> log.storage().create(table, log.deadlines().get()))
        .at();
  }

  private static TableDefinition hiddenTableOf(TableDefinition table) {
    Instant hour =
        requireNonNull(ChangeLogSettings.of(table).latestStream().orElseThrow().disabledAt())
            .truncatedTo(ChronoUnit.HOURS);
    return SystemTables.define(HIDDEN_TABLE_PREFIX + hour.getEpochSecond(), hour);
  }

  /** Drops what this server remembers about a table whose deletion has ended. */
  public void forget(TableId table) {
    progress.remove(table);
  }

  /** Returns the deleted table of an account that had a stream. The stream may have expired. */
  public Optional<TableInfo> find(String account, StreamRef stream) {
    return Optional.of(stream)
        .filter(ref -> ref.label().matches("[-\\d:.T]{23}"))
        .flatMap(ref -> metadata.get(COLLECTION, key(account, ref.table().name(), ref.label())))
        .map(DeletedStreams::decode);
  }

  /**
   * Returns an account's deleted tables, once for each stream. The streams may have expired.
   *
   * @param name null for all names
   */
  public List<TableInfo> list(String account, @Nullable String name) {
    return metadata.list(
        COLLECTION, name == null ? account + "/" : key(account, name, ""), DeletedStreams::decode);
  }

  /**
   * Runs a callback on the log of a table that {@link #find} has returned.
   *
   * @throws ServiceException RESOURCE_NOT_FOUND if the instance no longer has it
   */
  public <T> T withLog(TableInfo table, Deadline deadline, Function<ChangeLog, T> call) {
    TableHandle handle = new TableHandle(table.definition(), table.revision(), table.instance());
    try (Lease<StorageEngine> lease = backends.lease(table.instance(), deadline)) {
      return call.apply(
          lease
              .service()
              .describe(hiddenTableOf(table.definition()).id(), deadline)
              .filter(hidden -> hidden.state() == TableState.LIVE)
              .map(hidden -> new LogEntries(handle, lease.service(), () -> deadline, hidden.at()))
              .filter(copy -> copy.read(HeadLocator.ROOT) != null)
              .map(copy -> new ChangeLog(copy, new HeadLocator()))
              .orElseThrow(TableDirectory::notFound));
    }
  }

  /** Forgets the streams of some tables. Their hidden tables expire as usual. */
  public void discard(Predicate<TableInfo> tables) {
    metadata.list(COLLECTION, "", Function.identity()).stream()
        .filter(row -> tables.test(decode(row)))
        .forEach(row -> metadata.delete(COLLECTION, row.key()));
  }

  /** Deletes the expired rows and hidden tables. Logs failures, which the next call repairs. */
  public void reclaim() {
    attempt(
        "the metadata store",
        () -> discard(table -> readableStreams(table.definition()).isEmpty()));
    backends.instances().stream()
        .filter(InstanceState::isServing)
        .map(InstanceState::name)
        .forEach(instance ->
            attempt("'" + instance + "'", () -> dropHiddenTables(backends.unleased(instance))));
  }

  private void dropHiddenTables(StorageEngine storage) {
    Instant horizon = deletionClock.instant().minus(HIDDEN_TABLE_LIFETIME);
    storage.tables(defaultDeadline()).stream()
        .filter(table -> table.account().equals(SystemTables.ACCOUNT))
        .filter(table ->
            table.name().startsWith(HIDDEN_TABLE_PREFIX) && table.state() == TableState.LIVE)
        .filter(table -> TableDocument.decode(table.document()).created().isBefore(horizon))
        .forEach(table -> storage.delete(table.at(), Deadline.after(Duration.ofMinutes(1))));
  }

  private static void attempt(String place, Runnable work) {
    try {
      work.run();
    } catch (StorageException | ServiceException e) {
      LOG.info("Cannot delete the expired streams in {}; will retry: {}", place, e.getMessage());
    }
  }

  /** Returns a definition whose stream, if it has one, begins its last 24 hours. */
  public TableDefinition withStreamDisabled(TableDefinition table) {
    return table.with(
        ChangeLogSettings.SETTING,
        ChangeLogSettings.of(table).withStreamDisabled(deletionClock.startOfRetention()));
  }

  /** Returns the streams of a table whose records have not expired yet. */
  public List<StreamDefinition> readableStreams(TableDefinition table) {
    return ChangeLogSettings.of(table).readableStreams(deletionClock.instant());
  }

  private static String key(String account, String table, String label) {
    return account + "/" + table + "/" + label;
  }

  private static TableInfo decode(VersionedRow stored) {
    Row row = Row.CODEC.decode(stored.value());
    return new TableInfo(row.table(), TableStatus.DELETING, stored.revision(), row.instance());
  }

  /** What the metadata store keeps for a stream: where its records are, and its last table. */
  record Row(String instance, TableDefinition table) {
    static final RecordCodec<Row> CODEC =
        RecordCodec.json(
            "stream of a deleted table",
            fields ->
                new Row(
                    fields.required("instance", TEXT, Row::instance),
                    fields.required("table", TABLE_DEFINITION, Row::table)));
  }
}
