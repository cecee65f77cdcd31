package io.stillpoint.engine.deployment;

import static org.junit.jupiter.api.Assertions.assertFalse;

import io.stillpoint.api.backend.BackendProperties;
import io.stillpoint.api.backend.UpdateMode;
import io.stillpoint.api.coordination.CoordinationStore;
import io.stillpoint.api.error.TransientException;
import io.stillpoint.api.storage.Deadline;
import io.stillpoint.api.storage.TableId;
import io.stillpoint.engine.backend.settings.SettingsSource;
import io.stillpoint.engine.catalog.NameRegistry;
import io.stillpoint.engine.catalog.TableRegistration;
import io.stillpoint.engine.deployment.timeline.History;
import io.stillpoint.engine.job.JobAdmin;
import io.stillpoint.engine.job.JobMonitor;
import io.stillpoint.engine.testing.TestBackend;
import io.stillpoint.engine.testing.TestClock;
import io.stillpoint.engine.testing.TestDirectory;
import io.stillpoint.engine.testing.Waits;
import io.stillpoint.protocol.error.ServiceException;
import java.io.IOException;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.io.TempDir;

/**
 * Copies and rolls back the databases of running servers. SQLite files stand in for shared
 * databases, and the instance {@code extra} holds a table unless a test says otherwise.
 */
abstract class TimelineFixture {
  static final String HOME = "local";
  static final String EXTRA = "extra";
  static final TableRegistration TABLE =
      new TableRegistration("000000000000", "Orders", new TableId(UUID.randomUUID()), EXTRA);

  @TempDir Path folder;

  final TestClock clock = new TestClock();
  final List<TestBackend> databases = new ArrayList<>();
  final List<Server> running = new CopyOnWriteArrayList<>();
  volatile boolean storeIsDown;
  Address home;
  Address extra;
  Server first;

  /** A place at which servers find a database. Tests replace the database behind their backs. */
  final class Address {
    final String name;
    volatile TestBackend database;

    Address(String name, TestBackend database) {
      this.name = name;
      this.database = database;
    }
  }

  final class Server implements AutoCloseable {
    final TestDirectory backends = new TestDirectory(false, clock);
    final Address homeAt;
    final TestDeployment deployment;
    final NameRegistry registry;
    final InstanceFindings recovery;
    final JobMonitor jobs;

    Server(String dataFolder, Address homeAt, Address extraAt, UpdateMode extraMode) {
      this.homeAt = homeAt;
      running.add(this);
      deployment =
          TestDeployment.on(
              backends, new SettingsSource(Map.of("home", HOME)), folder.resolve(dataFolder));
      registry = deployment.registry;

      jobs = deployment.get(JobMonitor.class);
      deployment.startBackgroundWork();
      recovery = deployment.create(InstanceFindings.class, deployment.get(JobAdmin.class));
      TestBackend homeView = TestBackend.forwardingTo(() -> homeAt.database);
      Map<String, Object> homeProperties = properties(HOME, homeAt, UpdateMode.OVERLAPPING);
      backends.services().addCoordination(shared(homeView.coordination(), homeAt), homeProperties);
      backends.services().addStorage(homeView.storage(), homeProperties);
      backends
          .services()
          .addStorage(
              TestBackend.forwardingTo(() -> extraAt.database).storage(),
              properties(EXTRA, extraAt, extraMode));
    }

    History history(String instance) {
      return deployment.timelines.history(instance).orElseThrow();
    }

    boolean warns(String instance) {
      return deployment.timelines.unacknowledgedRollback(instance).isPresent();
    }

    Server awaitServing() {
      await("both instances serve", () -> backends.isServing(HOME) && backends.isServing(EXTRA));
      return this;
    }

    void awaitRefusal(String instance, String reason) {
      await(
          "[OPS-17/refused] " + instance + " " + reason,
          () -> backends.admission().refusal(instance).orElse("").contains(reason));
      assertFalse(backends.isServing(instance));
    }

    void stamp(String instance) {
      deployment.timelines.review(instance, deadline());
    }

    @Override
    public void close() {
      deployment.close();
      backends.close();
      running.remove(this);
    }
  }

  @BeforeEach
  void startWithTable() {
    home = new Address("home", empty());
    extra = new Address("extra", empty());
    first = start("first", extra).awaitServing();
    first.registry.add(TABLE, deadline());
  }

  @AfterEach
  void stop() {
    running.forEach(Server::close);
    databases.forEach(TestBackend::close);
  }

  Server start(String dataFolder, Address extraAt) {
    return new Server(dataFolder, home, extraAt, UpdateMode.OVERLAPPING);
  }

  /** Skips ahead only while the condition is unmet, and slowly enough for every server to act. */
  void await(String what, BooleanSupplier condition) {
    Waits.await(
        what,
        () -> {
          if (condition.getAsBoolean()) {
            return true;
          }
          running.forEach(TimelineFixture::stampServingInstances);
          clock.advance(Duration.ofMillis(200));
          return false;
        });
  }

  static void stampServingInstances(Server server) {
    for (String instance : List.of(HOME, EXTRA)) {
      try {
        server.stamp(instance);
      } catch (ServiceException | TransientException e) {
        // The instance is not serving.
      }
    }
  }

  static String problem(Server server) {
    return server.backends.instances().get(0).problem().orElse("");
  }

  TestBackend empty() {
    return open(folder.resolve(UUID.randomUUID() + ".db"));
  }

  TestBackend copyOf(TestBackend database) throws IOException {
    Path file = folder.resolve(UUID.randomUUID() + ".db");
    database.copies().copyTo(file, bytes -> {});
    return open(file);
  }

  /** Copies a database, and then stamps the original twice, since a stamp may be under way. */
  TestBackend outdatedCopy(Address address, String instance) throws IOException {
    TestBackend copy = copyOf(address.database);
    first.stamp(instance);
    first.stamp(instance);
    return copy;
  }

  TestBackend open(Path file) {
    databases.add(TestBackend.inFile(file));
    return databases.get(databases.size() - 1);
  }

  static TestBackend readOnly(TestBackend database) {
    return database.before(
        "commit",
        deadline -> {
          throw new TransientException("The database is read-only.");
        });
  }

  /** Makes a SQLite store know of the other servers, and fail on demand. */
  CoordinationStore shared(CoordinationStore store, Address at) {
    return (CoordinationStore)
        Proxy.newProxyInstance(
            getClass().getClassLoader(),
            new Class<?>[] {CoordinationStore.class},
            (self, method, arguments) -> {
              if (storeIsDown) {
                throw new TransientException("The metadata store is down.");
              } else if (method.getName().equals("hasOtherServers")) {
                return running.stream()
                        .filter(server -> server.homeAt.database == at.database)
                        .count()
                    > 1;
              }
              try {
                return method.invoke(store, arguments);
              } catch (InvocationTargetException e) {
                throw e.getCause();
              }
            });
  }

  static Map<String, Object> properties(String instance, Address at, UpdateMode mode) {
    return Map.of(
        BackendProperties.INSTANCE,
        instance,
        BackendProperties.CONTRACT,
        BackendProperties.CONTRACT_VERSION,
        BackendProperties.DURABLE,
        true,
        BackendProperties.UPDATE_MODE,
        mode.name(),
        BackendProperties.LOCATION,
        at.name);
  }

  static Deadline deadline() {
    return Deadline.after(Duration.ofSeconds(30));
  }
}
