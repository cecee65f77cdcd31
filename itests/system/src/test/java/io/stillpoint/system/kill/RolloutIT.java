package io.stillpoint.system.kill;

import static io.stillpoint.system.kill.Workloads.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stillpoint.fixtures.postgres.TestServer;
import io.stillpoint.support.concurrent.Wait;
import io.stillpoint.support.config.DurableFiles;
import io.stillpoint.system.Waits;
import io.stillpoint.system.dynamics.BundleJar;
import io.stillpoint.system.dynamics.DefectiveComponent;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.FutureTask;
import java.util.function.Predicate;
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
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import software.amazon.awssdk.services.dynamodb.DynamoDbClient;
import software.amazon.awssdk.services.dynamodb.model.DynamoDbException;

/** Manages three servers as one. The tests share them, and each leaves them on one version. */
@Tag("OPS-19")
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@SuppressWarnings("try") // A load only has to run.
class RolloutIT {
  private static final int LAST = Integer.MAX_VALUE;

  @TempDir static Path folder;
  private static TestDeployment deployment;
  private static String administrator;

  @BeforeAll
  static void installVendorBundleAndSwapToIt() throws Exception {
    deployment = new TestDeployment(folder);
    for (int server = 0; server < 3; server++) {
      deployment.join();
    }
    awaitHealthy();
    succeeds(deployment.local(0, "setting:set rollout.canaryMillis=0"));
    administrator = deployment.newOperator("ada --role administrator --edit-items --install-code");
    CountingLoad.createTable(deployment.servers.get(0));
    deployment.release("1.0.0", 1, "");
    try (CountingLoad load = new CountingLoad(deployment.servers)) {
      succeeds(
          remote(
              1,
              "backend:install mvn:com.acme/acme/1.0.0 --repository " + deployment.repository()));
      succeeds(
          remote(
              2,
              "instance:add main --backend acme user=postgres database="
                  + deployment.vendorDatabase
                  + " "
                  + deployment.vendorAccess()));
      succeeds(
          remote(
              0,
              "swap:start Counters --to main; swap:status Counters --wait; swap:finish Counters"));
    }
    assertEquals(Set.of("1.0.0"), deployment.versions());
  }

  @AfterAll
  static void stop() {
    deployment.close();
  }

  @Test
  void updatesAndRollsBackWithoutClientErrors() throws Exception {
    Set<String> before = deployment.versions();
    try (CountingLoad load = new CountingLoad(deployment.servers)) {
      System.out.println(
          succeeds(remote(0, "backend:update " + deployment.release("1.1.0", 1, ""))));
      assertEquals(Set.of("1.1.0"), deployment.versions());
      succeeds(remote(1, "instance:change main connections=6"));
      succeeds(remote(2, "backend:rollback acme"));
    }
    assertEquals(before, deployment.versions());
    awaitHealthy();
  }

  @Test
  void updatesAndRollsBackTheBundleOfTheHomeInstance() throws Exception {
    BundleJar.withVersion(
        "bundles/2-storage/stillpoint-postgres.jar", folder.resolve("postgres.jar"), "9.0.0");
    try (CountingLoad load = new CountingLoad(deployment.servers)) {
      succeeds(deployment.local(0, "backend:update postgres.jar"));
      assertTrue(deployment.local(2, "backend:list").contains("postgres 9.0.0"));
      succeeds(deployment.local(1, "backend:rollback postgres"));
    }
    assertTrue(
        deployment
            .local(2, "backend:list --plugins")
            .matches("(?s).*postgres +\\S+ +distribution.*"));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        DefectiveComponent.FAILS_COMMITS,
        DefectiveComponent.FAILS_SNAPSHOTS,
        DefectiveComponent.THROWS,
        DefectiveComponent.STAYS_CONNECTING
      })
  @Tag("RT-3")
  void rejectsBadVersionWithoutClientErrors(String defect) throws Exception {
    Set<String> before = deployment.versions();
    try (CountingLoad load = new CountingLoad(deployment.servers)) {
      fails(
          deployment.local(1, "backend:update " + deployment.release("1.2.0." + defect, 1, defect)),
          "is serving again");
    }
    assertEquals(before, deployment.versions());
  }

  @Test
  @Tag("RT-6")
  void rollsAllBackWhenOneQuarantinesNewVersion() throws Exception {
    Set<String> before = deployment.versions();
    succeeds(
        deployment.local(
            0,
            "backend:update "
                + deployment.release("1.3.0", 1, DefectiveComponent.FAILS_USER_SCANS)));
    try (DynamoDbClient sdk = Workloads.connect(deployment.servers.get(1))) {
      await(
          "a scan succeeds",
          () -> {
            try {
              return sdk.scan(scan -> scan.tableName(CountingLoad.TABLE)).count() > 0;
            } catch (DynamoDbException e) {
              return false;
            }
          });
    }
    awaitRollouts();
    assertEquals(before, deployment.versions());
    fails(deployment.local(0, "backend:rollback acme"), "no previous version");
  }

  @Test
  @Tag("RT-8")
  void revertsWhenOneServerDistrustsTheJar() throws Exception {
    Set<String> before = deployment.versions();
    deployment.configure(
        2,
        "trust=pinned",
        "trust.sha256="
            + DurableFiles.sha256(folder.resolve("acme-" + before.iterator().next() + ".jar")));
    try {
      fails(
          deployment.local(0, "backend:update " + deployment.release("1.4.0", 1, "")),
          "trust=pinned");
    } finally {
      deployment.configure(2);
    }
    assertAudited(2, "com.acme 1.4.0.*failed.*trust=pinned");
    assertEquals(before, deployment.versions());
  }

  @Test
  void refusesWrongChecksums() throws Exception {
    Set<String> before = deployment.versions();
    deployment.release("1.5.0", 1, "");
    String download = "backend:update " + deployment.repository() + "acme-1.5.0.jar";
    fails(deployment.local(0, download), "needs --sha256");
    assertTrue(
        deployment.local(0, "backend:update acme --sha256 " + "a".repeat(64)).startsWith("2\n"));
    fails(deployment.local(0, download + " --sha256 " + "a".repeat(64)), "its SHA-256 is");
    Files.writeString(folder.resolve("acme-1.5.0.jar.sha1"), "a".repeat(40));
    fails(
        deployment.local(
            0, "backend:update mvn:com.acme/acme/1.5.0 --repository " + deployment.repository()),
        "Checksum");
    assertAudited(0, "backend:update.*failed.*its SHA-256 is");
    assertEquals(before, deployment.versions());
  }

  @Test
  void testsInstancesFirstAndKeepsThoseWithTables() throws Exception {
    String add =
        "instance:add spare --backend postgres user=postgres schema=spare sslMode=disable database="
            + deployment.vendorDatabase;
    fails(deployment.local(0, add + " port=1"), "nothing was saved");
    fails(
        deployment.local(0, add + " password=" + TestDeployment.SECRET),
        "must not contain a secret");
    assertFalse(deployment.audit(0).contains(TestDeployment.SECRET));
    succeeds(deployment.local(0, add + " port=" + TestServer.port()));
    Path own = deployment.data(1).resolve("etc/io.stillpoint.postgres-spare.cfg");
    Files.writeString(own, "instance=spare");
    fails(
        deployment.local(0, "instance:change spare connections=5"),
        "is owned by etc/" + own.getFileName());
    Files.delete(own);
    awaitOutput(1, "instance:test spare", output -> output.startsWith("0\n"));
    succeeds(deployment.local(1, "instance:remove spare"));
    assertFalse(deployment.local(2, "backend:list").contains("spare"));
    fails(deployment.local(2, "instance:remove main"), "holds tables");
    assertTrue(deployment.local(2, "instance:help acme").contains("database (required)"));
  }

  @Test
  void sharesSettingsAndReportsConflictsFromAnyServer() throws Exception {
    fails(deployment.local(0, "setting:set trust=any"), "cannot be set here");
    fails(deployment.local(0, "setting:set streamShards=99"), "from 1 to 10");
    succeeds(
        deployment.local(
            0,
            "setting:set region=eu-west-1; setting:set backup.store=" + folder.resolve("store")));
    assertTrue(deployment.local(2, "table:describe Counters --json").contains("eu-west-1"));
    succeeds(deployment.local(1, "backup:create Counters"));
    assertTrue(Files.isDirectory(folder.resolve("store")));
    awaitOutput(
        1,
        "backup:restore --all",
        plan -> plan.contains("instance main of ") && plan.contains("region=eu-west-1"));
    deployment.configure(2, "region=eu-north-1");
    try {
      awaitFinding(0, "The setting region has more than one owner");
      assertTrue(deployment.local(2, "table:describe Counters --json").contains("eu-west-1"));
      deployment.configure(2, "slowRequestMillis=60000");
      awaitFinding(0, "differ in slowRequestMillis");
    } finally {
      deployment.configure(2);
    }
  }

  @Test
  @Tag("OPS-20")
  void limitsRemoteOperators() throws Exception {
    String viewer = deployment.newOperator("vic");
    String plain = deployment.newOperator("pat --role administrator");
    succeeds(deployment.remote(1, viewer, "table:list"));
    fails(deployment.remote(1, viewer, "setting:set streamShards=2"), "role administrator");
    assertAudited(1, "vic.*setting:set.*denied");
    fails(deployment.remote(1, plain, "backend:rollback acme"), "--install-code");
    fails(deployment.remote(1, plain, "key:create mine"), "--edit-items");
    fails(deployment.remote(1, plain, "operator:revoke ada"), "--install-code");
    fails(deployment.remote(1, plain, "operator:create more --read-items"), "--read-items");
    String reader = deployment.newOperator("rex --role administrator --read-items");
    fails(deployment.remote(1, reader, "instance:add mine --backend postgres"), "--edit-items");
    fails(deployment.remote(1, reader, "swap:start Counters --to mine"), "--edit-items");
    fails(deployment.remote(1, plain, "home:move --to main"), "--edit-items");
    assertAudited(1, "pat.*home:move.*denied");
    fails(remote(1, "snapshot:export Counters /tmp/counters"), "the server's machine");
    fails(remote(1, "instance:change main host=127.0.0.2"), "remote.NAME=");
    assertAudited(1, "ada.*instance:change.*127.0.0.2.*failed");
    assertTrue(remote(1, "scr:list").startsWith("127\n"));
    succeeds(deployment.local(0, "operator:revoke vic"));
    fails(deployment.remote(2, viewer, "table:list"), "revoked");
    assertAudited(2, "denied.*revoked");
    assertFalse(
        deployment
            .local(0, "instance:list; setting:list")
            .matches("(?s).*(127.0.0.2|streamShards).*"));
  }

  @Test
  @Tag("OPS-20")
  void refusesReplayedAndForgedRecords() throws Exception {
    awaitRollouts();
    String token = deployment.newOperator("eve");
    String rows = " FROM stillpoint.revisions WHERE collection IN ('deployment', 'signature');";
    TestServer.execute(deployment.home, "CREATE TABLE stolen AS SELECT *" + rows);
    succeeds(deployment.local(0, "operator:revoke eve"));
    for (ServerProcess server : deployment.servers) {
      server.stop();
    }
    TestServer.execute(
        deployment.home, "DELETE" + rows + "INSERT INTO stillpoint.revisions SELECT * FROM stolen");
    deployment.servers.get(0).start();
    fails(deployment.remote(0, token, "table:list"), "revoked");
    assertAudited(0, "deployment.*denied.*restored or altered");
    deployment.servers.get(1).start();
    // Without its copy, a server knows as little as a new one.
    Files.delete(deployment.data(2).resolve("data/state.json"));
    deployment.servers.get(2).start();
    fails(deployment.remote(2, token, "table:list"), "revoked");

    String forged =
        "replace(replace(convert_from(value, 'UTF8'), '\"revision\":', '\"revision\":9'), '\"ada\"', '\"mallory\"')";
    TestServer.execute(
        deployment.home,
        "UPDATE stillpoint.revisions SET value = convert_to("
            + forged
            + ", 'UTF8') WHERE collection = 'deployment' AND key = 'record'");
    assertFalse(succeeds(deployment.local(1, "operator:list")).contains("mallory"));
    assertAudited(1, "deployment.*denied.*after it was signed");
    succeeds(deployment.local(0, "recover --yes --choose record/stored=overwrite"));
    awaitHealthy();
  }

  @Test
  @Tag("kills")
  void convergesAfterKillDuringRollout() throws Exception {
    Random random = newRandom();
    for (int kill = 0; kill < Workloads.KILLS; kill++) {
      assertConvergesAfterKill(deployment.release("1.6." + kill, 1, ""), random);
    }
  }

  @Test
  @Tag("kills")
  @Order(LAST)
  void convergesAfterKillDuringSchemaUpgrade() throws Exception {
    Random random = newRandom();
    for (int schema = 4; schema <= 4 + Workloads.KILLS / 3; schema++) {
      assertConvergesAfterKill(
          "--upgrade-schema " + deployment.release(schema + ".0.0", schema, ""), random);
    }
  }

  private static Random newRandom() {
    long seed = Long.getLong("stillpoint.seed", System.nanoTime());
    System.out.println("Repeat with -Dstillpoint.seed=" + seed);
    return new Random(seed);
  }

  private static void assertConvergesAfterKill(String arguments, Random random) throws Exception {
    FutureTask<String> command =
        new FutureTask<>(() -> deployment.local(0, "backend:update --no-wait " + arguments));
    new Thread(command).start();
    // This chooses the step at which the server dies.
    Wait.pause(Duration.ofMillis(random.nextInt(6_000)));
    ServerProcess victim = deployment.servers.get(random.nextInt(deployment.servers.size()));
    victim.kill();
    victim.start();
    command.get();
    victim.awaitServing("main");
    // A halted upgrade can leave the servers on different versions until it is repeated.
    awaitOutput(
        0,
        "job:list; health:check",
        output -> isSettled(output) || output.matches("(?s).*\ndeployment [^\n]*is halted.*"));
    if (deployment.local(0, "job:list").contains("is halted")) {
      assertTrue(arguments.contains("--upgrade-schema"), arguments);
      succeeds(deployment.local(0, "backend:update " + arguments));
    }
    await("one version", () -> deployment.versions().size() == 1);
    assertNotEquals(Set.of("none"), deployment.versions());
  }

  @Test
  @Order(LAST - 2)
  void upgradesSchemaOnlyForwardAndLetsNewServerCatchUp() throws Exception {
    String update = "backend:update " + deployment.release("2.0.0", 2, "");
    fails(deployment.local(0, update), "--upgrade-schema");
    deployment.servers.get(2).stop();
    succeeds(deployment.local(0, update + " --upgrade-schema"));
    fails(deployment.local(1, "backend:rollback acme"), "only rolls forward");

    deployment.servers.get(2).start();
    try (DynamoDbClient sdk = Workloads.connect(deployment.join())) {
      assertNotEquals(0, sdk.scan(scan -> scan.tableName(CountingLoad.TABLE)).count());
    }
    assertEquals(Set.of("2.0.0"), deployment.versions());
    succeeds(remote(3, "top"));
  }

  @Test
  void keepsVersionOnCanaryUntilCanceled() throws Exception {
    Set<String> before = deployment.versions();
    String jar = deployment.release("1.7.0", 1, "");
    succeeds(deployment.local(0, "setting:set rollout.canaryMillis=3600000"));
    try {
      FutureTask<String> command =
          new FutureTask<>(() -> deployment.local(0, "backend:update " + jar));
      new Thread(command).start();
      awaitOutput(1, "job:list", output -> output.contains("is the canary"));
      String job =
          Pattern.compile("(rollout-\\w+).*is the canary")
              .matcher(deployment.local(1, "job:list"))
              .results()
              .findAny()
              .orElseThrow()
              .group(1);
      succeeds(deployment.local(2, "job:cancel " + job));
      fails(command.get(), "An operator has canceled it");
    } finally {
      succeeds(deployment.local(0, "setting:set rollout.canaryMillis=0"));
    }
    assertAudited(0, "com.acme 1.7.0");
    assertFalse((deployment.audit(1) + deployment.audit(2)).contains("com.acme 1.7.0"));
    assertEquals(before, deployment.versions());
  }

  @Test
  @Order(LAST - 1)
  void haltsBrokenSchemaUpgradeUntilItIsSuperseded() throws Exception {
    String update = "backend:update --upgrade-schema ";
    String broken = deployment.release("3.0.0", 3, DefectiveComponent.THROWS);
    String fixed = deployment.release("3.0.1", 3, "");
    fails(deployment.local(0, update + broken), "is halted");
    awaitFinding(1, "with a corrected jar");
    succeeds(deployment.local(0, update + fixed + " --local"));
    fails(deployment.local(0, "backend:update acme --unpin"), "has failed on this server");

    succeeds(deployment.local(1, update + fixed));
    succeeds(deployment.local(0, "backend:update acme --unpin"));
    assertEquals(Set.of("3.0.1"), deployment.versions());
    assertEquals(1, BundleJar.startedBy(folder.resolve(broken).normalize()).size());
    awaitHealthy();
  }

  private static String remote(int server, String line) throws Exception {
    return deployment.remote(server, administrator, line);
  }

  private static String succeeds(String result) {
    assertTrue(result.startsWith("0\n"), result);
    return result;
  }

  private static void fails(String result, String reason) {
    assertTrue(result.startsWith("1\n") && result.contains(reason), result);
  }

  private static void assertAudited(int server, String regex) throws IOException {
    String trail = deployment.audit(server);
    assertTrue(Pattern.compile(regex).matcher(trail).find(), trail);
  }

  private static void awaitRollouts() throws Exception {
    awaitOutput(0, "job:list; health:check", RolloutIT::isSettled);
  }

  private static boolean isSettled(String jobsAndHealth) {
    return !jobsAndHealth.matches(
        "(?s).*(rollout [^\n]*(queued|applying|reverting)|still declares|differ in).*");
  }

  private static void awaitHealthy() throws Exception {
    awaitOutput(
        0,
        "health:check",
        output ->
            Stream.of("deployment", "servers", "startup")
                .allMatch(check -> output.matches("(?s).*\n" + check + " +OK.*")));
  }

  private static void awaitFinding(int server, String text) throws Exception {
    awaitOutput(server, "health:check", output -> output.contains(text));
  }

  private static void awaitOutput(int server, String command, Predicate<String> expected)
      throws Exception {
    Waits.forOutput(() -> deployment.local(server, command), expected);
  }
}
