package io.stillpoint.mongodb.testing;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A replica set for a test that must stop or reconfigure it. Other tests share {@link
 * MongoTestServer}.
 */
public final class ReplicaSet implements AutoCloseable {
  private final String name;

  private final List<MongoProcess> members = new ArrayList<>();

  /** Starts the members with additional {@code mongod} options, and waits for a primary. */
  public ReplicaSet(int size, String... options) {
    this("rs0", size, options);
  }

  ReplicaSet(String name, int size, String... options) {
    this.name = name;
    String[] all =
        Stream.concat(Stream.of("--replSet=" + name, "--oplogSize=200"), Stream.of(options))
            .toArray(String[]::new);
    List<String> hosts = new ArrayList<>();
    for (int i = 0; i < size; i++) {
      members.add(MongoProcess.mongod(all));
      hosts.add("{_id: " + i + ", host: '" + members.get(i).host() + "'}");
    }
    members
        .get(0)
        .admin(
            "{replSetInitiate: {_id: '"
                + name
                + "', members: "
                + hosts
                + ", settings: {electionTimeoutMillis: 3000, heartbeatIntervalMillis: 500}}}");
    awaitHealthy();
  }

  public String uri() {
    return members.stream()
        .map(MongoProcess::host)
        .collect(Collectors.joining(",", "mongodb://", "/?replicaSet=" + name));
  }

  /** Returns the name and the primary, in the form in which a sharded cluster refers to them. */
  String seed() {
    return name + "/" + primary().host();
  }

  /** Waits for a writable primary and returns it. */
  public MongoProcess primary() {
    List<MongoProcess> found = new ArrayList<>();
    MongoProcess.await(
        "a primary is elected", () -> found.addAll(membersThatAre("isWritablePrimary")));
    return found.get(0);
  }

  public MongoProcess secondary() {
    return membersThatAre("secondary").get(0);
  }

  /** Waits until one member is primary and all others are secondaries. */
  public void awaitHealthy() {
    MongoProcess.await(
        "all members are up",
        () ->
            membersThatAre("isWritablePrimary").size() == 1
                && membersThatAre("secondary").size() == members.size() - 1);
  }

  private List<MongoProcess> membersThatAre(String role) {
    return members.stream()
        .filter(
            member -> member.isAlive() && member.admin("{hello: 1}").getBoolean(role).getValue())
        .toList();
  }

  @Override
  public void close() {
    members.forEach(MongoProcess::close);
  }
}
