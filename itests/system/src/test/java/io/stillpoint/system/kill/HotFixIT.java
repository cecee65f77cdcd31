package io.stillpoint.system.kill;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stillpoint.system.dynamics.BundleJar;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;

/**
 * Stops a rolling upgrade halfway, in a deployment that declares a hot fix of its home's bundle.
 * The old distribution ships 1.0.0, and the hot fix is 1.0.1.
 */
@Tag("OPS-24")
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class HotFixIT {
  private static final int OLD = 0;
  private static final int UPGRADED = 1;
  private static final int NEW = 2;

  @TempDir static Path folder;
  private static TestDeployment deployment;

  @BeforeAll
  static void declareHotFixAndUpgradeOneServer() throws Exception {
    deployment = new TestDeployment(folder);
    join(OLD, "1.0.0", 0);
    run(OLD, "setting:set rollout.canaryMillis=0");
    run(OLD, "backend:update " + hotFix("1.0.1"));
    ServerProcess upgraded = join(UPGRADED, "1.0.0", 0);
    awaitListed(UPGRADED, "1.0.1 +deployment");
    upgraded.stop();
    ship(UPGRADED, "1.1.0", 0);
    upgraded.start();
  }

  @AfterAll
  static void stop() {
    deployment.close();
  }

  @Test
  void runsAndReportsTheShippedBundleAfterAnUpgrade() throws Exception {
    String note = "1.0.1 from the deployment is superseded by the shipped 1.1.0";
    awaitListed(UPGRADED, "1.1.0 +distribution.*" + note);
    awaitLogged(UPGRADED, note);
    awaitListed(OLD, "1.0.1 +deployment");
    assertFalse(run(OLD, "job:list").contains("as shipped"), "the upgrade started a rollout");
  }

  @Test
  void readiesANewServerThatShipsAHigherSchema() throws Exception {
    ServerProcess server = join(NEW, "2.0.0", 1);
    try {
      awaitListed(NEW, "2.0.0 +distribution.*1.0.1 .*is superseded");
      awaitLogged(NEW, "is superseded by the shipped 2.0.0");
      awaitOutput(NEW, "health:check --local", "\ndeployment +OK");
    } finally {
      server.stop();
    }
  }

  @Test
  void failsAnUpdateThatAnyServerWouldNotRun() throws Exception {
    String update = "backend:update " + hotFix("1.0.2");
    for (int server : new int[] {UPGRADED, OLD}) {
      String result = deployment.local(server, update);
      assertTrue(
          result.startsWith("1\n") && result.contains("superseded by the shipped 1.1.0"), result);
    }
    awaitListed(OLD, "1.0.1 +deployment");
  }

  @Test
  @Order(Integer.MAX_VALUE)
  void returnsEachServerToItsOwnShippedBundle() throws Exception {
    run(UPGRADED, "backend:rollback postgres --shipped");
    awaitListed(OLD, "1.0.0 +distribution");
    awaitListed(UPGRADED, "1.1.0 +distribution(?!.*superseded)");
  }

  /** Starts a server from its own distribution, which links to the files of the built one. */
  private static ServerProcess join(int server, String version, int schemaIncrease)
      throws Exception {
    Path built = Path.of(System.getProperty("stillpoint.distribution")).toRealPath();
    try (Stream<Path> files = Files.walk(built)) {
      for (Path file : files.filter(Files::isRegularFile).toList()) {
        Path link = distribution(server).resolve(built.relativize(file));
        Files.createDirectories(link.getParent());
        Files.createSymbolicLink(link, file);
      }
    }
    ship(server, version, schemaIncrease);
    String options = System.getenv().getOrDefault("STILLPOINT_JAVA_OPTS", "");
    return deployment.join(
        Map.of("STILLPOINT_JAVA_OPTS", options + " -Dstillpoint.home=" + distribution(server)));
  }

  private static void ship(int server, String version, int schemaIncrease) throws IOException {
    Path jar = distribution(server).resolve("bundles/2-storage/stillpoint-postgres.jar");
    Files.delete(jar);
    Files.move(
        BundleJar.shipped("postgres", folder.resolve("shipped.jar"), version, schemaIncrease, ""),
        jar);
  }

  private static Path distribution(int server) {
    return folder.resolve("distribution" + server);
  }

  private static Path hotFix(String version) throws IOException {
    return BundleJar.shipped("postgres", folder.resolve(version + ".jar"), version, 0, "");
  }

  private static String run(int server, String line) throws Exception {
    return deployment.servers.get(server).command(line);
  }

  private static void awaitListed(int server, String regex) throws Exception {
    awaitOutput(server, "backend:list --plugins", "postgres +" + regex);
  }

  private static void awaitOutput(int server, String line, String regex) throws Exception {
    Pattern expected = Pattern.compile(regex, Pattern.DOTALL);
    Workloads.await(regex, () -> expected.matcher(deployment.local(server, line)).find());
  }

  private static void awaitLogged(int server, String text) throws Exception {
    Path log = deployment.data(server).resolve("log/stillpoint.log");
    Workloads.await(text, () -> Files.readString(log).contains(text));
  }
}
