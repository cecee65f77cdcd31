package io.stillpoint.mongodb.testing;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * A sharded cluster with two routers, for a test that must stop or reconfigure it. Other tests use
 * {@link ClusterClient#shared}.
 */
public final class ShardedCluster implements AutoCloseable {
  private final List<ReplicaSet> shards = new CopyOnWriteArrayList<>();
  private final List<String> options;
  private final ReplicaSet configServers;
  private final List<MongoProcess> routers;

  /**
   * Starts the cluster.
   *
   * @param shardSizes the number of members of each shard
   * @param options additional options for every process
   */
  public ShardedCluster(List<Integer> shardSizes, String... options) {
    MongoBinaries.mongos();
    this.options = List.of(options);
    List<CompletableFuture<ReplicaSet>> starting =
        IntStream.range(0, shardSizes.size())
            .mapToObj(i -> inBackground(() -> startShard(i, shardSizes.get(i))))
            .toList();
    configServers = new ReplicaSet("config", 1, withOptions("--configsvr"));
    Supplier<MongoProcess> router = () -> MongoProcess.mongos(configServers, options);
    CompletableFuture<MongoProcess> second = inBackground(router);
    routers = List.of(router.get(), second.join());
    starting.forEach(shard -> register(shard.join()));
  }

  private static <T> CompletableFuture<T> inBackground(Supplier<T> start) {
    return CompletableFuture.supplyAsync(start, task -> new Thread(task).start());
  }

  private String[] withOptions(String... own) {
    return Stream.concat(Stream.of(own), options.stream()).toArray(String[]::new);
  }

  /**
   * A shard deletes a chunk as soon as it has moved, so that a read on the wrong shard shows. It
   * flushes its journal often, because a read on an idle shard without secondaries waits for that.
   */
  private ReplicaSet startShard(int number, int size) {
    return new ReplicaSet(
        "shard" + number,
        size,
        withOptions(
            "--shardsvr", "--setParameter=orphanCleanupDelaySecs=0", "--journalCommitInterval=10"));
  }

  private void register(ReplicaSet shard) {
    shards.add(shard);
    routers.get(0).admin("{addShard: '" + shard.seed() + "'}");
  }

  /** Starts a shard with one member and adds it to the cluster. */
  public void addShard() {
    register(startShard(shards.size(), 1));
  }

  /** Returns the shards, which are named {@code shard0}, {@code shard1} and so on. */
  public List<ReplicaSet> shards() {
    return shards;
  }

  public List<MongoProcess> routers() {
    return routers;
  }

  public String uri() {
    return routers.stream()
        .map(MongoProcess::host)
        .collect(Collectors.joining(",", "mongodb://", ""));
  }

  @Override
  public void close() {
    routers.forEach(MongoProcess::close);
    shards.forEach(ReplicaSet::close);
    configServers.close();
  }
}
