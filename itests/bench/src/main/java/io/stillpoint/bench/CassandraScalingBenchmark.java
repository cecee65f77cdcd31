package io.stillpoint.bench;

import com.datastax.oss.driver.api.core.cql.AsyncResultSet;
import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.api.storage.Batch;
import io.stillpoint.api.storage.Change;
import io.stillpoint.api.storage.CommitOutcome;
import io.stillpoint.api.storage.Deadline;
import io.stillpoint.api.storage.Entry;
import io.stillpoint.api.storage.EntryKey;
import io.stillpoint.api.storage.Expectation;
import io.stillpoint.api.storage.Fetch;
import io.stillpoint.api.storage.KeyRange;
import io.stillpoint.api.storage.NewTable;
import io.stillpoint.api.storage.RangeRequest;
import io.stillpoint.api.storage.ReadKey;
import io.stillpoint.api.storage.SortRange;
import io.stillpoint.api.storage.Spaces;
import io.stillpoint.api.storage.StorageEngine;
import io.stillpoint.api.storage.TableId;
import io.stillpoint.api.storage.TableRevision;
import io.stillpoint.api.storage.WriteId;
import io.stillpoint.bench.server.CassandraServer;
import io.stillpoint.cassandra.CassandraInstance;
import io.stillpoint.cassandra.cql.Interceptor;
import io.stillpoint.cassandra.cql.Request;
import io.stillpoint.format.entry.OutboxKey;
import io.stillpoint.format.entry.WriteTimes;
import io.stillpoint.support.concurrent.Stages;
import io.stillpoint.support.concurrent.Threads;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Counts the Cassandra requests per storage operation with one and two servers, and checks that
 * servers that write different items share no written partition. Each server is a backend instance
 * in this JVM, so that all its requests can be recorded.
 */
final class CassandraScalingBenchmark {
  private static final int THREADS = 32;
  private static final int OPERATIONS = 1_600;
  private static final Duration TIMEOUT = Duration.ofMinutes(5);
  private static final Bytes VALUE = Bytes.wrap(new byte[450]);
  private static final Set<Integer> INDEXES = Set.of(Spaces.FIRST_INDEX, Spaces.FIRST_INDEX + 1);

  private final Report report;
  private final List<Recorder> recorders = List.of(new Recorder(), new Recorder());

  CassandraScalingBenchmark(Report report) {
    this.report = report;
  }

  void run() throws Exception {
    report.heading("cassandra-scaling: Cassandra requests per operation, 32 clients per server");
    try (CassandraServer cassandra = new CassandraServer();
        CassandraInstance first = cassandra.open(recorders.get(0))) {
      measureAll(List.of(first.storage()));
      try (CassandraInstance second = cassandra.open(recorders.get(1))) {
        measureAll(List.of(first.storage(), second.storage()));
      }
    }
    Set<List<Object>> shared = new HashSet<>(recorders.get(0).written);
    shared.retainAll(recorders.get(1).written);
    report.line(
        "partitions written: %,d and %,d; by both servers: %d",
        recorders.get(0).written.size(), recorders.get(1).written.size(), shared.size());
    if (!shared.isEmpty()) {
      throw new IllegalStateException("Both servers wrote these partitions: " + shared);
    }
  }

  private void measureAll(List<StorageEngine> servers) throws Exception {
    Set<Integer> spaces = new HashSet<>(INDEXES);
    spaces.addAll(Spaces.FIXED);
    TableRevision table =
        servers
            .get(0)
            .create(
                new NewTable(
                    TableId.of(UUID.randomUUID().toString()),
                    "account",
                    "servers" + servers.size(),
                    spaces,
                    Bytes.EMPTY),
                deadline())
            .at();
    recorders.forEach(recorder -> recorder.written.clear());
    measure(
        "put",
        servers,
        (storage, key) -> commit(storage, table, List.of(put(table, Spaces.ITEMS, key))));
    measure(
        "put with two indexes",
        servers,
        (storage, key) -> {
          List<Change> changes = new ArrayList<>(List.of(replace(storage, table, key)));
          INDEXES.forEach(index -> changes.add(put(table, index, key).ownedBy(key)));
          commit(storage, table, changes);
        });
    measure(
        "put with request token",
        servers,
        (storage, key) ->
            commit(
                storage,
                table,
                List.of(put(table, Spaces.ITEMS, key), put(table, Spaces.TOKENS, token(key)))));
    measure(
        "the same during a swap",
        servers,
        (storage, key) ->
            commit(
                storage,
                table,
                List.of(
                    put(table, Spaces.ITEMS, key),
                    put(table, Spaces.TOKENS, token(key)),
                    put(table, Spaces.DIRTY, key),
                    put(table, Spaces.DIRTY, token(key)))));
    measure(
        "put with a stream",
        servers,
        (storage, key) -> {
          EntryKey record =
              new OutboxKey(WriteTimes.freshId(WriteTimes.of(Instant.now())), 0, 1).encode();
          commit(
              storage,
              table,
              List.of(
                  replace(storage, table, key), put(table, Spaces.PENDING, record).ownedBy(key)));
        });
    servers.forEach(storage -> requireWholeOutbox(storage, table));
    measure("consistent get", servers, (storage, key) -> read(storage, table, key, true));
    measure("eventual get", servers, (storage, key) -> read(storage, table, key, false));
  }

  private void measure(
      String name, List<StorageEngine> servers, BiConsumer<StorageEngine, EntryKey> operation)
      throws Exception {
    recorders.forEach(recorder -> recorder.counts.clear());
    int threads = THREADS * servers.size();
    List<FutureTask<Void>> clients = new ArrayList<>();
    for (int thread = 0; thread < threads; thread++) {
      StorageEngine storage = servers.get(thread % servers.size());
      IntStream items =
          IntStream.iterate(thread, item -> item < OPERATIONS, item -> item + threads);
      clients.add(
          new FutureTask<>(
              () ->
                  items.forEach(item ->
                      operation.accept(storage, new EntryKey(Bytes.utf8("p" + item), Bytes.EMPTY))),
              null));
      Threads.start("client-" + thread, clients.get(thread));
    }
    for (FutureTask<Void> client : clients) {
      client.get(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
    }
    Map<String, Double> perOperation = new TreeMap<>();
    recorders.forEach(recorder ->
        recorder.counts.forEach((statement, count) ->
            perOperation.merge(statement, (double) count / OPERATIONS, Double::sum)));
    report.line(
        "%-22s servers: %d  requests: %.2f (%s)",
        name,
        servers.size(),
        perOperation.values().stream().mapToDouble(each -> each).sum(),
        perOperation.entrySet().stream()
            .filter(each -> each.getValue() >= 0.01)
            .map(each -> String.format(Locale.ROOT, "%s %.2f", each.getKey(), each.getValue()))
            .collect(Collectors.joining(", ")));
  }

  private static void requireWholeOutbox(StorageEngine storage, TableRevision table) {
    KeyRange outbox = new KeyRange.OfPartition(OutboxKey.PARTITION, SortRange.ALL, false);
    int records =
        Stages.await(
                storage.range(
                    new RangeRequest(
                        table, Spaces.PENDING, outbox, 2 * OPERATIONS, 1 << 20, Fetch.KEYS, true),
                    deadline()))
            .entries()
            .size();
    if (records != OPERATIONS) {
      throw new IllegalStateException(
          "The outbox has " + records + " of " + OPERATIONS + " records");
    }
  }

  private static EntryKey token(EntryKey item) {
    return new EntryKey(Bytes.utf8("account"), item.partition());
  }

  /** Reads the old item first, as the engine does for a table with indexes or a stream. */
  private static Change replace(StorageEngine storage, TableRevision table, EntryKey key) {
    return Change.put(
        table.table(),
        Spaces.ITEMS,
        key,
        Expectation.unchanged(read(storage, table, key, true)),
        VALUE);
  }

  private static Change put(TableRevision table, int space, EntryKey key) {
    return Change.put(table.table(), space, key, Expectation.any(), VALUE);
  }

  private static void commit(StorageEngine storage, TableRevision table, List<Change> changes) {
    CommitOutcome outcome =
        storage
            .commit(new Batch(WriteId.fresh(), List.of(table), changes), deadline())
            .toCompletableFuture()
            .join();
    if (!(outcome instanceof CommitOutcome.Applied)) {
      throw new IllegalStateException("A commit was not applied: " + outcome);
    }
  }

  private static Entry read(
      StorageEngine storage, TableRevision table, EntryKey key, boolean consistent) {
    List<ReadKey> keys = List.of(new ReadKey(table.table(), Spaces.ITEMS, key));
    return Stages.await(storage.read(List.of(table), keys, consistent, deadline())).get(0);
  }

  private static Deadline deadline() {
    return Deadline.after(TIMEOUT);
  }

  /** Counts one server's requests by statement, and collects the partitions that they write. */
  private static final class Recorder implements Interceptor {
    final Map<String, Integer> counts = new ConcurrentHashMap<>();
    final Set<List<Object>> written = ConcurrentHashMap.newKeySet();

    @Override
    public CompletableFuture<AsyncResultSet> intercept(
        Request request, Supplier<CompletableFuture<AsyncResultSet>> send) {
      counts.merge(request.statement().name(), 1, Integer::sum);
      String text = request.statement().text();
      if (!text.startsWith("SELECT")) {
        // The partition key is the first parameter of the WHERE clause, or of an INSERT.
        long position =
            text.chars().limit(Math.max(0, text.indexOf(" WHERE "))).filter(c -> c == '?').count();
        written.add(List.of(request.table(), request.parts().get(0).values().get((int) position)));
      }
      return send.get();
    }
  }
}
