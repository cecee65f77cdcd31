package io.stillpoint.simulator.world;

import io.stillpoint.engine.request.Caller;
import io.stillpoint.engine.request.Response;
import io.stillpoint.migration.client.DynamoDbTransport;
import java.io.IOException;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Servers that share their databases, their settings and a backup store. */
public final class Deployment {
  /** A name whose table a clone places on its home. */
  public static final String STAGING_TABLE = "Staging";

  private final Network network;
  private final ObjectStore store;
  private final ObjectStore spareStore = new ObjectStore();
  private final Map<String, String> settings;
  private final Deployment migrationSource;
  private final FunctionHost functions = new FunctionHost();
  private final Map<Instance, Database> databases = new EnumMap<>(Instance.class);
  private final List<Server> servers = new ArrayList<>();
  private long sourceCalls;

  /**
   * Starts servers on empty databases.
   *
   * @param settings the contents of {@code etc/stillpoint.cfg}
   * @param migrationSource what every migration's endpoint leads to, or null
   */
  public Deployment(
      String name,
      int serverCount,
      Map<String, String> settings,
      Network network,
      ObjectStore store,
      Deployment migrationSource) {
    this.network = network;
    this.store = store;
    this.settings = settings;
    this.migrationSource = migrationSource;
    for (Instance instance : Instance.values()) {
      databases.put(instance, new Database(instance, name + "-" + instance));
    }
    for (int number = 1; number <= serverCount; number++) {
      servers.add(new Server(name + number, this));
    }
  }

  private Deployment(String name, Deployment original, Instance home) {
    network = new Network(0.1, original.network.pageEntries());
    store = original.store;
    migrationSource = null;
    settings = new HashMap<>(original.settings);
    settings.put("home", home.toString());
    settings.put("place." + STAGING_TABLE, home.toString());
    databases.putAll(original.databases);
    databases.put(home, databases.get(home).copyTo(name));
    servers.add(new Server(name, this));
  }

  /**
   * Starts a server on a copy of the home, with the original's other databases and store. No fault
   * strikes it. It has functions of its own, and cannot reach the source of migrations.
   */
  public Deployment cloneHome(String name, Instance home) {
    return new Deployment(name, this, home);
  }

  /** Counts the calls to functions and to the source of migrations. */
  public long outgoingCalls() {
    return sourceCalls + functions.calls();
  }

  /** Starts a deployment that has only the settings and the backup store of this one. */
  public Deployment successor(String name) {
    return new Deployment(name, servers.size(), settings, network, store, migrationSource);
  }

  public List<Server> servers() {
    return servers;
  }

  public Map<Instance, Database> databases() {
    return databases;
  }

  public ObjectStore store() {
    return store;
  }

  public ObjectStore spareStore() {
    return spareStore;
  }

  ObjectStore storeAt(String bucket) {
    return ObjectStore.SPARE_URL.equals("s3://" + bucket) ? spareStore : store;
  }

  public FunctionHost functions() {
    return functions;
  }

  public Network network() {
    return network;
  }

  Map<String, String> settings() {
    return settings;
  }

  /** Returns the instance that {@code home=} names. */
  public Instance firstHome() {
    return Instance.named(settings.get("home"));
  }

  DynamoDbTransport transport() {
    return (address, target, body, maxBytes) -> {
      sourceCalls++;
      if (migrationSource == null) {
        throw new IOException("Connection refused");
      }
      Server source = migrationSource.servers.get(0);
      String operation = target.substring(target.indexOf('.') + 1);
      Optional<Response> response =
          source.isUp()
              ? source.request(Caller.DEFAULT_ACCOUNT, operation, body)
              : Optional.empty();
      return response
          .map(reply -> new DynamoDbTransport.Reply(reply.status(), reply.body()))
          .orElseThrow(() -> new IOException("Connection refused"));
    };
  }
}
