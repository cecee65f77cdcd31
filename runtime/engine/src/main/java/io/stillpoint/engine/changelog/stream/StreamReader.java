package io.stillpoint.engine.changelog.stream;

import static java.util.Objects.requireNonNull;

import io.stillpoint.api.error.TransientException;
import io.stillpoint.api.storage.DamagedEntryException;
import io.stillpoint.api.storage.Deadline;
import io.stillpoint.api.storage.Fetch;
import io.stillpoint.engine.changelog.Bookmark;
import io.stillpoint.engine.changelog.ChangeLog;
import io.stillpoint.engine.changelog.Chunk;
import io.stillpoint.engine.changelog.LogHead;
import io.stillpoint.engine.changelog.LogRecord;
import io.stillpoint.engine.changelog.Sequencer;
import io.stillpoint.format.entry.WriteTimes;
import io.stillpoint.format.table.ChangeLogSettings;
import io.stillpoint.format.table.StreamDefinition;
import io.stillpoint.format.table.TableDefinition;
import io.stillpoint.protocol.error.ClientMessages;
import io.stillpoint.protocol.error.ErrorType;
import io.stillpoint.protocol.error.ServiceException;
import io.stillpoint.protocol.memory.MemoryBudget;
import io.stillpoint.protocol.model.GetShardIterator;
import io.stillpoint.protocol.model.ShardIterator;
import io.stillpoint.protocol.model.StoredItem;
import io.stillpoint.protocol.model.StreamRef;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads one stream for the duration of a request. Methods block, and throw {@link ServiceException}
 * with DynamoDB's errors. Not thread-safe.
 */
public final class StreamReader {
  /** The size limit of a response (API Reference, GetRecords). */
  private static final long MAX_PAGE_BYTES = 1 << 20;

  private static final Logger LOG = LoggerFactory.getLogger(StreamReader.class);

  /** How long a request sequences a backlog before it returns what the log has. */
  private static final Duration SEQUENCING_BUDGET = Duration.ofMillis(50);

  /** Bounds the work of a request whose shard has few of the log's records. */
  private static final int MAX_READS = 16;

  /** A page with so many records is returned without a further round trip. */
  private static final int ENOUGH_RECORDS = 100;

  /** Bounds the search for the last records of a closed stream, which an idle shard prolongs. */
  private static final int MAX_BACKWARD_READS = 4;

  private final ChangeLog log;
  private final Sequencer sequencer;
  private final StreamRef ref;
  private final Instant now;
  private final StreamDefinition stream;
  private LogHead head;

  /** Whether the log is known to have every write that was acknowledged before the request. */
  private boolean caughtUp;

  /**
   * A page of records.
   *
   * @param next null at the end of a closed shard
   */
  public record Records(Shard shard, List<LogRecord> records, @Nullable ShardIterator next) {}

  /**
   * What DescribeStream reports of the log.
   *
   * @param endingNumbers by the number of the shard; empty unless the span is closed
   */
  public record Extent(LogHead.Span span, Map<Integer, String> endingNumbers) {}

  /** Opens a stream. */
  public StreamReader(ChangeLog log, Sequencer sequencer, StreamRef ref) {
    this.log = log;
    this.sequencer = sequencer;
    this.ref = ref;
    now = sequencer.clock().instant();
    boolean drained = tryOnOutbox(log.outbox()::isEmptyFromFloor, false);
    // This read also confirms that the definition is current.
    head = log.head();
    caughtUp = drained && log.outbox().isMarkAtFloor(head);
    stream = find(log.table().definition(), ref, now);
    if (!stream.isEnabled() && !span().isClosed()) {
      // Only a pass closes a stream.
      tryToCatchUp();
    }
  }

  /** Sequences recent writes, so that the reader need not wait for the background task. */
  private void tryToCatchUp() {
    Deadline until = Deadline.after(SEQUENCING_BUDGET);
    Optional<LogHead> reached =
        tryOnOutbox(() -> sequencer.catchUpFrom(log, head, until), Optional.empty());
    caughtUp = reached.isPresent();
    head = reached.orElseGet(log::head);
  }

  /** Runs a step on the outbox. The log stays readable if the step fails. */
  private <T> T tryOnOutbox(Supplier<T> step, T fallback) {
    try {
      return step.get();
    } catch (TransientException | DamagedEntryException e) {
      LOG.debug("Reading {} without its latest records: {}", ref.arn(), e.getMessage());
      return fallback;
    }
  }

  /** Returns a table's readable stream with the given label. */
  public static StreamDefinition find(TableDefinition table, StreamRef ref, Instant now) {
    return ChangeLogSettings.of(table).readableStreams(now).stream()
        .filter(stream -> stream.label().equals(ref.label()))
        .findAny()
        .orElseThrow(() -> notFound(ref));
  }

  /** Returns DynamoDB's error for a missing stream. */
  public static ServiceException notFound(StreamRef ref) {
    return notFound("Stream: " + ref.arn() + " not found");
  }

  public static ServiceException notFound(String detail) {
    return new ServiceException(
        ErrorType.RESOURCE_NOT_FOUND, "Requested resource not found: " + detail);
  }

  /** Returns the stream's untrimmed chunks. */
  public LogHead.Span span() {
    LogHead.Span span = head.span(stream);
    return new LogHead.Span(Math.min(span.end(), Math.max(span.start(), head.first())), span.end());
  }

  public Extent extent() {
    return new Extent(span(), span().isClosed() ? endingNumbers() : Map.of());
  }

  /**
   * Returns the SequenceNumber of each shard's last record. A shard without a record near the end
   * of the stream gets a number that follows all records.
   */
  private Map<Integer, String> endingNumbers() {
    Map<Integer, String> numbers = new HashMap<>();
    List<Shard> missing = new ArrayList<>(Shard.allOf(stream));
    long time = WriteTimes.of(requireNonNull(stream.disabledAt()));
    long end = endChunk();
    try {
      for (int reads = 0;
          reads < MAX_BACKWARD_READS && end > span().start() && !missing.isEmpty();
          reads++) {
        for (Chunk chunk : log.chunksBackward(span().start(), end)) {
          for (LogRecord record : chunk.records()) {
            time = Math.max(time, record.time());
            missing.stream()
                .filter(shard -> shard.contains(record.change()))
                .forEach(shard -> numbers.put(shard.number(), shard.sequenceNumber(record)));
          }
          missing.removeIf(shard -> numbers.containsKey(shard.number()));
          end = chunk.number();
        }
      }
    } catch (DamagedEntryException e) {
      // Consumers need the description to read the records before the damage.
      LOG.debug("Describing {} without its last records: {}", ref.arn(), e.getMessage());
    }
    for (Shard shard : missing) {
      numbers.put(shard.number(), shard.numberAfter(span(), time));
    }
    return numbers;
  }

  private long endChunk() {
    return Math.min(head.next(), span().end());
  }

  /** Returns empty if the stream lacks the shard. */
  public Optional<ShardIterator> iterator(GetShardIterator request) {
    return Shard.allOf(stream).stream()
        .filter(each -> each.id().equals(request.shardId()))
        .findAny()
        .map(shard -> iteratorAt(shard, startOf(shard, request)));
  }

  private Bookmark startOf(Shard shard, GetShardIterator request) {
    return switch (request.type()) {
      case TRIM_HORIZON -> trimHorizon();
      case LATEST -> latest();
      case AT_TIMESTAMP -> at(requireNonNull(request.timestamp()));
      case AT_SEQUENCE_NUMBER -> resume(shard, requireNonNull(request.sequenceNumber()), false);
      case AFTER_SEQUENCE_NUMBER -> resume(shard, requireNonNull(request.sequenceNumber()), true);
    };
  }

  private ShardIterator iteratorAt(Shard shard, Bookmark place) {
    return new ShardIterator(ref, shard.number(), place.position(), place.nonce(), now);
  }

  /** Returns the place of the oldest record. */
  public Bookmark trimHorizon() {
    return bookmarkAt(Chunk.firstPosition(span().start()));
  }

  /** Returns the place after every write that has been acknowledged. */
  public Bookmark latest() {
    return bookmarkAt(latestPosition());
  }

  /** Returns the place of the first record at or after a time in the past. */
  public Bookmark at(Instant time) {
    return bookmarkAt(positionAt(time));
  }

  /** Returns the bookmark for a position from the start to the end of the stream's span. */
  private Bookmark bookmarkAt(long position) {
    long chunk = Chunk.numberAt(position);
    if (chunk == head.next()) {
      return head.end();
    }
    // The end of a closed stream can have been trimmed, and then no record can be skipped.
    return chunk < head.first()
        ? new Bookmark(position, Chunk.NO_NONCE)
        : chunk(chunk).bookmarkAt(position);
  }

  private Chunk chunk(long number) {
    return log.chunks(number, number + 1).get(0);
  }

  private long latestPosition() {
    requireCaughtUp();
    return Chunk.firstPosition(endChunk());
  }

  private void requireCaughtUp() {
    if (!sequencer.catchUp(log, log.deadlines().get())) {
      throw ClientMessages.retryable(
          "The stream has not caught up with its table. Send the request again.");
    }
    head = log.head();
    caughtUp = true;
  }

  private long positionAt(Instant timestamp) {
    if (timestamp.isAfter(now)) {
      throw ServiceException.invalidParameter(
          "Timestamp parameter cannot be greater than the current timestamp");
    }
    long latest = latestPosition();
    long time = WriteTimes.of(timestamp);
    long chunk = Math.max(span().start(), log.firstChunkSince(head, time));
    return chunk >= endChunk()
        ? latest
        : chunk(chunk).records().stream()
            .filter(record -> record.time() >= time)
            .findFirst()
            .orElseThrow()
            .position();
  }

  /** Returns the place at or after a SequenceNumber. */
  private Bookmark resume(Shard shard, String sequenceNumber, boolean after) {
    Shard.Parsed number =
        shard
            .parse(sequenceNumber)
            .orElseThrow(() -> ServiceException.validation("Invalid SequenceNumber for the shard"));
    long position = number.position();
    Bookmark following = new Bookmark(position + 1, number.nonce());
    long chunk = Chunk.numberAt(position);
    if (chunk < span().start()) {
      if (after && following.equals(head.trimmed().get(shard.key()))) {
        return trimHorizon();
      }
      throw trimmed();
    }
    if (chunk < endChunk()) {
      Chunk found = chunk(chunk);
      if (found.nonce() == number.nonce()) {
        return after ? following : found.bookmarkAt(position);
      }
    }
    boolean isLimitOfRange =
        number.nonce() == Chunk.NO_NONCE
            && position == Chunk.firstPosition(chunk)
            && (chunk == span().start() || chunk == span().end());
    if (isLimitOfRange) {
      return bookmarkAt(position);
    }
    throw rolledBack();
  }

  /** Returns the place of an iterator, or the trim horizon if no record of its shard is between. */
  private Bookmark resume(Shard shard, ShardIterator from) {
    if (Chunk.numberAt(from.position()) >= span().start()) {
      return new Bookmark(from.position(), from.nonce());
    }
    Bookmark lastTrimmed = head.trimmed().get(shard.key());
    if (lastTrimmed != null && lastTrimmed.position() > from.position()) {
      throw trimmed();
    }
    return trimHorizon();
  }

  private static ServiceException trimmed() {
    return new ServiceException(
        ErrorType.TRIMMED_DATA_ACCESS,
        "The operation attempted to read past the oldest stream record in a shard");
  }

  /** Has the type to which consumers respond by starting again at the trim horizon. */
  private static ServiceException rolledBack() {
    return new ServiceException(
        ErrorType.TRIMMED_DATA_ACCESS,
        "The stream no longer has the records before this position, because the table's database"
            + " was rolled back. Continue from TRIM_HORIZON.");
  }

  /**
   * Reads the records at an iterator. The page can be empty even if later records exist in the log,
   * but never because writes are waiting to be sequenced: if that fails, so does this method.
   *
   * @param memory an empty reservation, which grows to cover the chunks and the page
   */
  public Records read(ShardIterator from, int limit, MemoryBudget.Reservation memory) {
    return read(from, Math.min(limit, ENOUGH_RECORDS), limit, memory);
  }

  /** Reads the log until the page has {@code wanted} records. */
  private Records read(ShardIterator from, int wanted, int limit, MemoryBudget.Reservation memory) {
    if (from.issued().plus(ShardIterator.LIFETIME).isBefore(now)) {
      throw new ServiceException(
          ErrorType.EXPIRED_ITERATOR,
          "Iterator expired. The iterator was created at " + from.issued());
    }
    Records empty = new Records(new Shard(stream, from.shard()), List.of(), from);
    Records page = extend(empty, wanted, limit, memory);
    if (!hasEnough(page.records(), limit) && endsAtOutbox(page)) {
      tryToCatchUp();
      page = extend(page, wanted, limit, memory);
    }
    if (page.records().isEmpty() && endsAtOutbox(page)) {
      requireCaughtUp();
      page = extend(page, wanted, limit, memory);
    }
    return page;
  }

  private static boolean hasEnough(List<LogRecord> records, int limit) {
    return records.size() >= Math.min(limit, ENOUGH_RECORDS);
  }

  /**
   * Returns whether a page has reached the end of the log, and more records may await sequencing.
   */
  private boolean endsAtOutbox(Records page) {
    ShardIterator next = page.next();
    return !caughtUp && next != null && Chunk.numberAt(next.position()) >= endChunk();
  }

  /** Adds the sequenced records that follow a page, which must not have ended its shard. */
  private Records extend(Records start, int wanted, int limit, MemoryBudget.Reservation memory) {
    Shard shard = start.shard();
    Bookmark next = resume(shard, requireNonNull(start.next()));
    if (!isBeforeEnd(next) && !isEnd(next)) {
      throw rolledBack();
    }
    List<LogRecord> records = new ArrayList<>(start.records());
    long bytes = records.stream().mapToLong(record -> record.change().length()).sum();
    long bytesPerRead = limit > ENOUGH_RECORDS ? MAX_PAGE_BYTES : MAX_PAGE_BYTES / 2;
    for (int reads = 0;
        reads < MAX_READS && isBeforeEnd(next) && records.size() < wanted;
        reads++) {
      if (memory.bytes() == 0) {
        // The size of a chunk is unknown until it has been read, and one image can have this much.
        memory.reserve(StoredItem.MAX_JSON_BYTES, log.deadlines().get());
      }
      List<Chunk> chunks;
      try {
        chunks =
            log.chunks(Chunk.numberAt(next.position()), endChunk(), Fetch.VALUES, bytesPerRead);
      } catch (DamagedEntryException e) {
        if (records.isEmpty()) {
          throw e;
        }
        // The next page fails.
        break;
      }
      long stored = chunks.stream().mapToLong(each -> each.value().length()).sum();
      for (Chunk chunk : chunks) {
        memory.cover(bytes + stored + 2L * chunk.plainLength());
        if (!chunk.bookmarkAt(next.position()).equals(next)) {
          throw rolledBack();
        }
        for (LogRecord record : select(chunk, shard, next.position())) {
          bytes += record.change().length();
          if (records.size() == limit || (bytes > MAX_PAGE_BYTES && !records.isEmpty())) {
            return page(shard, records, chunk.bookmarkAt(record.position()));
          }
          records.add(record);
        }
        next = chunk.end();
      }
    }
    return page(shard, records, next);
  }

  /** Reads at a place, which unlike an iterator does not expire, and tries to fill the page. */
  public Records read(int shard, Bookmark from, int limit, MemoryBudget.Reservation memory) {
    return read(iteratorAt(new Shard(stream, shard), from), limit, limit, memory);
  }

  /** Returns the instance that holds the stream. */
  public String instance() {
    return log.table().instance();
  }

  /** Returns whether a place lies before the oldest record. */
  public boolean isTrimmed(Bookmark place) {
    return Chunk.numberAt(place.position()) < span().start();
  }

  /** Returns whether a rollback has taken records before a place. A trimmed place cannot tell. */
  public boolean isRolledBack(Bookmark place) {
    return !isTrimmed(place)
        && !(isBeforeEnd(place) ? bookmarkAt(place.position()).equals(place) : isEnd(place));
  }

  private boolean isBeforeEnd(Bookmark place) {
    return Chunk.numberAt(place.position()) < endChunk();
  }

  private boolean isEnd(Bookmark place) {
    Bookmark end = bookmarkAt(Chunk.firstPosition(endChunk()));
    return place.position() == end.position() && (place.equals(end) || endChunk() < head.first());
  }

  private static List<LogRecord> select(Chunk chunk, Shard shard, long from) {
    return chunk.records().stream()
        .filter(record -> record.position() >= from && shard.contains(record.change()))
        .toList();
  }

  private Records page(Shard shard, List<LogRecord> records, Bookmark next) {
    boolean closed = Chunk.numberAt(next.position()) >= span().end();
    return new Records(shard, records, closed ? null : iteratorAt(shard, next));
  }
}
