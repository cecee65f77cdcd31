package io.stillpoint.system.kill;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stillpoint.fixtures.postgres.TestServer;
import io.stillpoint.system.RawClient;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Checks what a load balancer sees of a server that leaves, and of its replacement. */
@Tag("HA-5")
class DrainIT {
  @TempDir Path folder;
  private final HttpClient http =
      HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
  private TestDeployment deployment;
  private ServerProcess server;

  @BeforeEach
  void start() throws Exception {
    deployment = new TestDeployment(folder);
    server = deployment.join(Map.of("STILLPOINT_DRAIN", "3600"));
  }

  @AfterEach
  void stop() {
    deployment.close();
  }

  @Test
  void servesWithoutBeingReadyUntilSecondSignal() throws Exception {
    Workloads.await("readiness", () -> isReady(server) && deployment.passes(0, "ready"));

    server.signal("TERM");

    Workloads.await("both probes fail", () -> !isReady(server) && !deployment.passes(0, "ready"));
    Workloads.await("liveness", () -> deployment.passes(0, "live"));
    HttpResponse<String> response = new RawClient(server.endpoint()).send("ListTables", "{}");
    assertEquals(200, response.statusCode(), response.body());
    assertEquals(Optional.of("close"), response.headers().firstValue("Connection"));
    assertEquals(0, server.stop());
  }

  @Test
  @Tag("slow")
  void newServerIsNotReadyUntilItReachesEveryTable() throws Exception {
    ServerProcess added = joinWithoutInstance();

    assertTrue(isReady(server));
    TestServer.execute(
        "postgres", "ALTER DATABASE " + deployment.vendorDatabase + " ALLOW_CONNECTIONS true");
    Workloads.await("the new server is ready", () -> isReady(added));
  }

  @Test
  @Tag("slow")
  void serverThatLacksAnInstanceIsReadyWhileTheBetterOneDrains() throws Exception {
    ServerProcess added = joinWithoutInstance();

    server.signal("TERM");

    Workloads.await("the new server is ready", () -> isReady(added));
  }

  /** Adds a server that cannot reach an instance, and waits until it defers to the first. */
  private ServerProcess joinWithoutInstance() throws Exception {
    String database = deployment.vendorDatabase;
    server.command(
        "instance:add other --backend postgres user=postgres database=%s %s"
            .formatted(database, deployment.vendorAccess()));
    server.command("setting:set place." + CountingLoad.TABLE + "=other");
    CountingLoad.createTable(server);
    // The first server keeps its connections.
    TestServer.execute("postgres", "ALTER DATABASE " + database + " ALLOW_CONNECTIONS false");

    ServerProcess added = deployment.join();

    Workloads.await(
        "the new server names the better one",
        () -> {
          assertFalse(isReady(added));
          return added
              .shell("health:check --local")
              .contains("serves other, and this server does not");
        });
    return added;
  }

  private boolean isReady(ServerProcess probed) throws Exception {
    HttpRequest probe =
        HttpRequest.newBuilder(probed.endpoint()).timeout(Workloads.TIMEOUT).build();
    return http.send(probe, HttpResponse.BodyHandlers.discarding()).statusCode() == 200;
  }
}
