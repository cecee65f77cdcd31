package io.stillpoint.system.kill;

import static org.junit.jupiter.api.Assertions.assertAll;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stillpoint.system.Waits;
import io.stillpoint.system.dynamics.BundleJar;
import io.stillpoint.system.dynamics.DefectiveComponent;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Gives bad versions of a backend to the first of three servers under load, and recovers as
 * docs/operating/bad-update.md says. The canary time is 0, so it cannot be what stops a version.
 */
@Tag("OPS-19")
@Tag("RT-3")
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class BadVersionsIT {
  // Each backend has one instance, with a table that is named after the backend.
  private static final String HOME = "postgres";
  private static final String VENDOR = "acme";

  private static final List<Integer> SERVERS = List.of(0, 1, 2);
  private static final Pattern UNFINISHED =
      Pattern.compile("rollout .*(queued|applying|reverting)");

  @TempDir static Path folder;
  private static TestDeployment deployment;

  /** One for each server. */
  private final List<AppendingLoad> loads = new ArrayList<>();

  @BeforeAll
  static void start() throws Exception {
    deployment = new TestDeployment(folder);
    ServerProcess first = deployment.join();
    succeeds(0, "backend:install " + deployment.release("1.0.0", 1, ""));
    succeeds(
        0,
        "instance:add main --backend acme user=postgres database=%s %s"
            .formatted(deployment.vendorDatabase, deployment.vendorAccess()));
    // On an overloaded machine, the default time for a start can end before the check's verdict.
    succeeds(
        0,
        "setting:set place.acme=main rollout.canaryMillis=0 rollout.silenceMillis=180000"
            + " rollout.startMillis=30000");
    AppendingLoad.createTable(first, HOME);
    AppendingLoad.createTable(first, VENDOR);
    deployment.join().awaitServing("main");
    deployment.join().awaitServing("main");
  }

  @AfterAll
  static void stop() {
    deployment.close();
  }

  @AfterEach
  void checkLoads() {
    assertAll(loads.stream().map(load -> load::close));
  }

  @ParameterizedTest
  @ValueSource(strings = {VENDOR, HOME})
  void rejectsAnotherEncodingOfSortKeys(String backend) throws Exception {
    assertRejectedWithoutClientErrors(backend, DefectiveComponent.RECODES_SORT_KEYS);
  }

  @ParameterizedTest
  @ValueSource(strings = {VENDOR, HOME})
  void rejectsFailingRangeReads(String backend) throws Exception {
    assertRejectedWithoutClientErrors(backend, DefectiveComponent.FAILS_RANGES);
  }

  private void assertRejectedWithoutClientErrors(String backend, String defect) throws Exception {
    Path bad = release(backend, defect);
    startLoads(backend);
    fails(0, "backend:update " + bad, "compatibility check");
    awaitServiceWithout(defect);
    assertEquals(Set.of(pidOfFirst()), BundleJar.startedBy(bad));
    assertNoClientErrors(0, 1, 2);
  }

  @Test
  void restartEndsAHangingStart() throws Exception {
    assertRestartEndsAHangingStart(VENDOR);
  }

  @Test
  @Tag("slow")
  void restartEndsAHangingStartOfTheHome() throws Exception {
    assertRestartEndsAHangingStart(HOME);
  }

  private void assertRestartEndsAHangingStart(String backend) throws Exception {
    Path bad = release(backend, DefectiveComponent.HANGS_STARTING);
    long first = pidOfFirst();
    startLoads(backend);
    fails(0, "backend:update " + bad, "hangs while starting");
    await("failed probes", () -> !deployment.passes(0, "live") && !deployment.passes(0, "ready"));
    restart(0);
    awaitServiceWithout(DefectiveComponent.HANGS_STARTING);
    assertEquals(Set.of(first), BundleJar.startedBy(bad));
    assertNoClientErrors(1, 2);
  }

  @Test
  void rollsBackAHangingStopWithOneRestartEach() throws Exception {
    assertRollsBackAHangingStop(VENDOR);
  }

  @Test
  @Tag("slow")
  void rollsBackAHangingStopOfTheHome() throws Exception {
    assertRollsBackAHangingStop(HOME);
  }

  /** Nothing shows this defect until the version has to go, so it reaches all servers. */
  private void assertRollsBackAHangingStop(String backend) throws Exception {
    Path bad = release(backend, DefectiveComponent.HANGS_STOPPING);
    startLoads(backend);
    succeeds(0, "backend:update " + bad);
    Set<Long> beforeRestarts = BundleJar.startedBy(bad);
    fails(0, "backend:rollback " + backend, "hangs while stopping");
    List<Integer> remaining = new ArrayList<>(SERVERS);
    while (!remaining.isEmpty()) {
      List<Integer> stuck =
          await("a failed liveness probe", () -> notLive(remaining), found -> !found.isEmpty());
      assertEquals(1, stuck.size(), "stuck at once");
      restart(stuck.get(0));
      remaining.removeAll(stuck);
    }
    awaitServiceWithout(DefectiveComponent.HANGS_STOPPING);
    assertEquals(beforeRestarts, BundleJar.startedBy(bad));
  }

  @Test
  @Order(Integer.MAX_VALUE) // The schema stays raised.
  void supersedesABrokenSchemaUpgradeOfTheHome() throws Exception {
    Path bad =
        BundleJar.shipped(
            HOME, folder.resolve("broken.jar"), "3.0.0.throws", 1, DefectiveComponent.THROWS);
    Path fixed = BundleJar.shipped(HOME, folder.resolve("fixed.jar"), "3.0.1", 1, "");
    succeeds(0, "setting:set rollout.silenceMillis=30000");
    startLoads(HOME);
    fails(0, "backend:update --upgrade-schema " + bad, "planted defect");
    await("a halted rollout", () -> succeeds(1, "job:list"), jobs -> jobs.contains("halted"));

    succeeds(0, "backend:update --upgrade-schema --local " + fixed);
    succeeds(1, "backend:update --upgrade-schema " + fixed);
    succeeds(0, "backend:update postgres --unpin");

    awaitServiceWithout(DefectiveComponent.THROWS);
    for (int server : SERVERS) {
      await(
          "the correction",
          () -> succeeds(server, "backend:list"),
          list -> list.contains("postgres 3.0.1"));
    }
    assertEquals(Set.of(pidOfFirst()), BundleJar.startedBy(bad));
    assertNoClientErrors(1, 2);
  }

  private static Path release(String backend, String defect) throws IOException {
    Path jar = folder.resolve(backend + "-" + defect + ".jar");
    String version = "2.0.0." + defect;
    return backend.equals(VENDOR)
        ? BundleJar.acme(jar, version, 1, defect)
        : BundleJar.shipped(backend, jar, version, 0, defect);
  }

  private void startLoads(String table) {
    deployment.servers.forEach(server -> loads.add(new AppendingLoad(server, table)));
    loads.forEach(AppendingLoad::awaitService);
  }

  private void assertNoClientErrors(int... servers) {
    for (int server : servers) {
      assertEquals(List.of(), loads.get(server).errors(), "server " + server);
    }
  }

  private void awaitServiceWithout(String defect) throws Exception {
    await(
        "the end of all rollouts",
        () -> succeeds(1, "job:list"),
        UNFINISHED.asPredicate().negate());
    for (int server : SERVERS) {
      await(
          "two instances on good versions",
          () -> succeeds(server, "backend:list"),
          list ->
              list.lines().filter(row -> row.contains("SERVING") && !row.contains(defect)).count()
                  == 2);
      await(
          "passed probes",
          () -> deployment.passes(server, "live") && deployment.passes(server, "ready"));
      loads.get(server).awaitService();
    }
  }

  private static List<Integer> notLive(List<Integer> servers) throws Exception {
    List<Integer> found = new ArrayList<>();
    for (int server : servers) {
      if (!deployment.passes(server, "live")) {
        found.add(server);
      }
    }
    return found;
  }

  private static long pidOfFirst() {
    return deployment.servers.get(0).pid();
  }

  private static void restart(int server) throws Exception {
    deployment.servers.get(server).kill();
    deployment.servers.get(server).start();
  }

  private static String succeeds(int server, String command) throws Exception {
    String result = deployment.local(server, command);
    assertTrue(result.startsWith("0\n"), command + ": " + result);
    return result;
  }

  private static void fails(int server, String command, String reason) throws Exception {
    String result = deployment.local(server, command);
    System.out.println(command + ": " + result);
    assertTrue(result.startsWith("1\n") && result.contains(reason), result);
  }

  private static void await(String what, Callable<Boolean> condition) throws Exception {
    await(what, condition, Boolean::booleanValue);
  }

  private static <T> T await(String what, Callable<T> source, Predicate<T> expected)
      throws Exception {
    AtomicReference<T> value = new AtomicReference<>();
    Waits.until(
        () -> what + ": " + value,
        Duration.ofMinutes(2),
        () -> {
          value.set(source.call());
          return expected.test(value.get());
        });
    return value.get();
  }
}
