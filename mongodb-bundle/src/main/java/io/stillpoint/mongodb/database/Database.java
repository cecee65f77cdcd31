package io.stillpoint.mongodb.database;

import static io.stillpoint.mongodb.database.Documents.document;

import com.mongodb.ClientSessionOptions;
import com.mongodb.MongoCommandException;
import com.mongodb.MongoException;
import com.mongodb.ReadConcern;
import com.mongodb.ReadPreference;
import com.mongodb.client.ClientSession;
import com.mongodb.client.MongoClient;
import com.mongodb.client.MongoClients;
import com.mongodb.client.MongoDatabase;
import com.mongodb.connection.ServerDescription;
import io.stillpoint.api.error.TransientException;
import io.stillpoint.api.storage.Deadline;
import io.stillpoint.support.concurrent.Backoff;
import io.stillpoint.support.concurrent.LargeReads;
import io.stillpoint.support.concurrent.Retry;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.bson.BsonDocument;
import org.bson.BsonTimestamp;
import org.bson.BsonValue;
import org.jspecify.annotations.Nullable;

/**
 * A client for one database of a replica set or sharded cluster. Every command goes to the primary
 * and states its own read or write concern, so options in the URI cannot weaken them (MONGO-1).
 *
 * <p>Thread-safe. Methods with a deadline block and throw the driver's exceptions: use them inside
 * {@link #calls}.
 */
public final class Database implements AutoCloseable {
  /** The collection of table records and instance metadata. */
  public static final String CATALOG = "catalog";

  /** The ID of the catalog document that marks the database as initialized. */
  public static final String LAYOUT = "layout";

  private static final Backoff RETRY_BACKOFF =
      new Backoff(Duration.ofMillis(1), Duration.ofMillis(32));

  private static final int READ_TIMEOUT_SECONDS = 60;

  /** MongoDB rejects a time limit that exceeds an int of milliseconds, which is 24.8 days. */
  private static final long MAX_COMMAND_MILLIS = Duration.ofDays(24).toMillis();

  private final ReplicaSetNames setNames = new ReplicaSetNames();
  private final Address address;
  private final StepListener steps;
  private final MongoClient client;
  private final MongoDatabase data;
  private final MongoDatabase admin;
  private final CallExecutor calls;
  private final LargeReads largeReads = new LargeReads();
  private final LongAdder retries = new LongAdder();
  private final RouterSelector routers = new RouterSelector();
  private volatile int shards;

  /**
   * Creates a client without waiting for a connection. The caller must close it.
   *
   * @throws IOException if the password or the certificates cannot be read
   */
  public Database(String instance, Address address, StepListener steps) throws IOException {
    this.address = address;
    this.steps = steps;
    DriverBuffers.stopPruningThread();
    client =
        MongoClients.create(
            address
                .clientSettings()
                .applicationName(applicationName())
                .readPreference(ReadPreference.primary())
                .applyToClusterSettings(cluster -> cluster.serverSelector(routers))
                .applyToServerSettings(server -> server.addServerListener(setNames))
                .applyToSocketSettings(
                    socket -> socket.readTimeout(READ_TIMEOUT_SECONDS, TimeUnit.SECONDS))
                .build());
    data = client.getDatabase(address.database());
    admin = client.getDatabase("admin");
    calls = new CallExecutor(instance);
  }

  /**
   * Returns the name under which MongoDB lists the sessions of all servers that use this database.
   */
  String applicationName() {
    return "stillpoint:" + address.database();
  }

  public LargeReads largeReads() {
    return largeReads;
  }

  public CallExecutor calls() {
    return calls;
  }

  /** Returns the number of shards at the last health check, or 0 for a replica set. */
  public int shards() {
    return shards;
  }

  void setShards(int count) {
    shards = count;
  }

  public boolean isSharded() {
    return shards > 0;
  }

  /** Returns a collection's name within the cluster. */
  public String namespace(String collection) {
    return address.database() + "." + collection;
  }

  /** Returns the number of retries after write conflicts, elections and lost connections. */
  public long retries() {
    return retries.sum();
  }

  /** Returns the write concern of every acknowledged change (MONGO-4). */
  static BsonDocument durableWriteConcern() {
    return document("w", "majority", "j", true);
  }

  /** Runs a command outside any transaction. */
  public BsonDocument run(BsonDocument command, Deadline deadline) {
    return send(data, null, command, deadline);
  }

  BsonDocument run(ClientSession session, BsonDocument command, Deadline deadline) {
    return send(data, session, command, deadline);
  }

  /** Runs a command on the {@code admin} database. The session may be null. */
  BsonDocument runAdmin(@Nullable ClientSession session, BsonDocument command, Deadline deadline) {
    return send(admin, session, command, deadline);
  }

  /**
   * Continues a cursor. MongoDB rejects the time limit that a deadline would add to this command,
   * so the query's own limit and the socket's timeout bound it.
   */
  BsonDocument getMore(ClientSession session, BsonDocument command) {
    boolean limitedByUri = data.getTimeout(TimeUnit.SECONDS) != null;
    try {
      return (limitedByUri ? data.withTimeout(0, TimeUnit.SECONDS) : data)
          .runCommand(session, command, BsonDocument.class);
    } catch (MongoException e) {
      throw e.getCode() == MongoErrors.CURSOR_NOT_FOUND
          ? Transaction.restart("a router or shard lost the query's cursor")
          : e;
    }
  }

  /** Reads documents of a sharded cluster's own metadata. */
  public List<BsonDocument> findInConfig(
      String collection, BsonDocument filter, Deadline deadline) {
    return withDeadline(client.getDatabase("config"), deadline)
        .withReadConcern(ReadConcern.LOCAL)
        .getCollection(collection, BsonDocument.class)
        .find(filter)
        .into(new ArrayList<>());
  }

  /** Reads a server parameter. Returns empty if the user may not, or a router lacks it. */
  Optional<Duration> secondsParameter(String name, Deadline deadline) {
    try {
      BsonDocument reply = runAdmin(null, document("getParameter", 1, name, 1), deadline);
      return Optional.of(Duration.ofSeconds(reply.getNumber(name).longValue()));
    } catch (MongoCommandException e) {
      return Optional.empty();
    }
  }

  /** Creates a collection with a chunk on each shard, unless it exists. */
  public void shard(String collection, Deadline deadline) {
    BsonDocument command =
        document(
            "shardCollection", namespace(collection), "key", document(ShardKey.FIELD, "hashed"));
    retry(deadline, MongoErrors::isTemporary, () -> runAdmin(null, command, deadline));
  }

  /** Runs an idempotent write command outside any transaction, retrying until it is durable. */
  public BsonDocument write(BsonDocument command, Deadline deadline) {
    command.put("writeConcern", durableWriteConcern());
    return retry(deadline, MongoErrors::isTemporary, () -> run(command, deadline));
  }

  /**
   * Stores a value in the catalog collection unless the ID has one, and returns the stored value.
   */
  public BsonValue putIfAbsent(String id, BsonValue value, Deadline deadline) {

    BsonDocument command =
        document(
            "findAndModify",
            CATALOG,
            "query",
            document("_id", id),
            "update",
            document("$setOnInsert", document("value", value)),
            "upsert",
            true,
            "new",
            true);
    return Documents.field(write(command, deadline).getDocument("value"), "value");
  }

  private BsonDocument send(
      MongoDatabase target,
      @Nullable ClientSession session,
      BsonDocument command,
      Deadline deadline) {
    steps.beforeCommand(command);
    MongoDatabase bounded = withDeadline(target, deadline);
    BsonDocument reply =
        session == null
            ? bounded.runCommand(command, BsonDocument.class)
            : bounded.runCommand(session, command, BsonDocument.class);
    steps.afterCommand(command, reply);
    // MongoDB reports these two kinds of error inside a successful reply.
    if (reply.containsKey("writeErrors")) {
      throw toException(reply.getArray("writeErrors").get(0).asDocument());
    }
    if (reply.containsKey("writeConcernError")) {
      throw toException(reply.getDocument("writeConcernError"));
    }
    return reply;
  }

  private static MongoDatabase withDeadline(MongoDatabase target, Deadline deadline) {
    // To the driver, zero means no timeout.
    long millis = Math.max(1, TimeUnit.NANOSECONDS.toMillis(deadline.remainingNanos()));
    return target.withTimeout(Math.min(millis, MAX_COMMAND_MILLIS), TimeUnit.MILLISECONDS);
  }

  private static MongoException toException(BsonDocument error) {
    int code = error.getNumber("code").intValue();
    return new MongoException(
        code, "write error " + code + ": " + error.getString("errmsg").getValue());
  }

  /**
   * Repeats an action with randomized backoff until it succeeds, the deadline passes or the
   * instance is aborted.
   */
  public <T> T retry(Deadline deadline, Predicate<MongoException> retryable, Supplier<T> action) {
    return Retry.on(MongoException.class, e -> retryable.test(e) && !calls.isAborted())
        .withBackoff(RETRY_BACKOFF)
        .beforeRetry(retries::increment)
        .call(deadline, action::get);
  }

  /**
   * Runs reads that all see one majority-committed instant, restarting them after temporary errors.
   *
   * @param consistent whether that instant must include every commit acknowledged so far, to any
   *     server
   */
  public <T> T read(boolean consistent, Deadline deadline, Function<ReadView, T> reads) {
    return retry(
        deadline,
        MongoErrors::isRestartable,
        () -> {
          if (consistent && isSharded()) {
            return reads.apply(ReadView.afterShardBarriers(this, deadline));
          }
          BsonTimestamp after = consistent && canFailOver() ? readBarrier(deadline) : null;
          return reads.apply(new ReadView(this, after, null, deadline));
        });
  }

  /** Returns false only if the replica set is known to have a single electable member. */
  private boolean canFailOver() {
    return members().stream()
        .noneMatch(member -> member.isPrimary() && member.getHosts().size() == 1);
  }

  /**
   * Returns a majority-committed cluster time that follows every earlier write to the catalog's
   * replica set. Without it, a deposed or newly elected primary could serve an outdated snapshot. A
   * linearizable read replicates a no-op to a majority before it responds.
   */
  public BsonTimestamp readBarrier(Deadline deadline) {
    return readBarrier(document("find", CATALOG, "filter", document("_id", "")), deadline);
  }

  /** Like {@link #readBarrier(Deadline)}, but for the shards that a find command asks. */
  BsonTimestamp readBarrier(BsonDocument find, Deadline deadline) {
    return run(find.append("readConcern", document("level", "linearizable")), deadline)
        .getTimestamp("operationTime");
  }

  /** Runs a transaction for one call. See {@link #transact(Deadline, Function)}. */
  public <T> T transact(Call<?> call, Function<Transaction, T> body) {
    return transact(
        call.deadline(),
        transaction -> {
          if (!transaction.enlist(call)) {
            throw new TransientException("The call has already failed.");
          }
          return body.apply(transaction);
        });
  }

  /**
   * Runs a body in a transaction and commits durably. The body runs again only if the previous
   * attempt can no longer commit.
   */
  public <T> T transact(Deadline deadline, Function<Transaction, T> body) {
    return retry(
        deadline,
        MongoErrors::isRestartable,
        () ->
            inSession(session -> {
              try (Transaction transaction = new Transaction(this, session, deadline)) {
                T result = body.apply(transaction);
                transaction.commit();
                return result;
              }
            }));
  }

  /** Runs work in a session of its own, and through one router. */
  <T> T inSession(Function<ClientSession, T> work) {
    try (ClientSession session =
        client.startSession(ClientSessionOptions.builder().causallyConsistent(false).build())) {
      return routers.pin(() -> work.apply(session));
    }
  }

  /** Lists the collections, including any whose creation is not yet durable. */
  public List<String> collections(Deadline deadline) {
    return withDeadline(data, deadline).listCollectionNames().into(new ArrayList<>());
  }

  /** Drops a collection if it exists. Waits for the transactions that use it. */
  public void drop(String collection, Deadline deadline) {
    try {
      write(document("drop", collection), deadline);
    } catch (MongoException e) {
      if (e.getCode() != MongoErrors.NAMESPACE_NOT_FOUND) {
        throw e;
      }
    }
  }

  /** Passes the running operations and idle transactions through the stages of an aggregation. */
  List<BsonDocument> currentOperations(
      boolean allUsers, List<BsonDocument> stages, Deadline deadline) {
    List<BsonDocument> pipeline = new ArrayList<>(stages);
    pipeline.add(0, document("$currentOp", document("idleSessions", true, "allUsers", allUsers)));
    BsonDocument command =
        document(
            "aggregate",
            1,
            "pipeline",
            pipeline,
            "cursor",
            document("batchSize", Integer.MAX_VALUE),
            "readConcern",
            document("level", "local"));
    return QueryResult.of(runAdmin(null, command, deadline)).documents();
  }

  /**
   * Returns the primary's address. Empty during an election, and behind routers. Does not block.
   */
  public Optional<String> primary() {
    return members().stream()
        .filter(member -> member.isReplicaSetMember() && member.isPrimary())
        .map(member -> member.getAddress().toString())
        .findFirst();
  }

  /** Returns what the driver currently knows about each host. Does not block. */
  List<ServerDescription> members() {
    return client.getClusterDescription().getServerDescriptions();
  }

  /** Describes a host that is outside the replica set named in the URI, if one has responded. */
  Optional<String> replicaSetMismatch() {
    return setNames.mismatch(
        client.getClusterDescription().getClusterSettings().getRequiredReplicaSetName());
  }

  @Override
  public void close() {
    calls.close();
    client.close();
  }
}
