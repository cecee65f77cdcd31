package io.stillpoint.junit;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stillpoint.junit.Wine.Program;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.junit.platform.engine.discovery.DiscoverySelectors;
import org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder;
import org.junit.platform.launcher.core.LauncherFactory;
import org.junit.platform.launcher.listeners.SummaryGeneratingListener;

/** Runs {@code bin/stillpoint.cmd} and the extension under Wine, on paths with spaces. */
@Tag("DEV-5")
@Tag("interop")
class WindowsIT {
  private static final Path ROOT = Path.of("../..").toAbsolutePath().normalize();
  private static final String INSTALLATION = "Program Files (x86)";
  private static final String STILLPOINT = "\"" + INSTALLATION + "\\bin\\stillpoint.cmd\" ";
  private static final String SEED = "my tables\\new seed";
  private static final String ORDERS = "{'TableName':'Orders'}";

  @TempDir static Path folder;
  private static Wine wine;

  @BeforeAll
  static void install() throws Exception {
    wine = new Wine(folder);
    Path bin = Files.createDirectories(folder.resolve(INSTALLATION + "/bin"));
    Files.copy(ROOT.resolve("bin/stillpoint.cmd"), bin.resolve("stillpoint.cmd"));
    for (String part : List.of("lib", "bundles")) {
      Files.createSymbolicLink(
          bin.resolveSibling(part), ROOT.resolve("runtime/launcher/target/stillpoint/" + part));
    }
    Path seed = Files.createDirectories(folder.resolve(SEED.replace('\\', '/')));
    Files.copy(
        ROOT.resolve("examples/tenants/seed/Orders.table.json"), seed.resolve("Orders.table.json"));
    Files.writeString(seed.resolve("Orders.csv"), "tenant,id,product\r\nacme,1,crêpe\r\n");
  }

  @AfterAll
  static void shutDown() throws Exception {
    if (wine != null) {
      wine.shutDown();
    }
  }

  private static Program stillpoint(String arguments) throws IOException {
    return wine.batch("set JAVA_HOME=" + Wine.path(Wine.JDK), STILLPOINT + arguments);
  }

  private static Program startServer() throws Exception {
    Program server = stillpoint("--dev --port 0 --admin-port 0 --seed \"" + SEED + "\"");
    server.await("(#sign-in=)");
    return server;
  }

  @Nested
  @TestInstance(TestInstance.Lifecycle.PER_CLASS)
  class RunningServer {
    private Program server;
    private URI endpoint;

    @BeforeAll
    void start() throws Exception {
      server = startServer();
      endpoint = URI.create(server.await("endpoint +(\\S+)"));
    }

    @AfterAll
    void stop() throws Exception {
      stillpoint("stop").awaitExit(0);
      server.awaitExit(0);
    }

    @Test
    void resetsToSeed() throws Exception {
      call(endpoint, "DeleteTable", ORDERS);
      stillpoint("dev:reset").awaitExit(0);
      assertContains("\"crêpe\"", call(endpoint, "Scan", ORDERS));
    }

    @Test
    void importsFromRelativePath() throws Exception {
      stillpoint("table:import Copy \"" + SEED + "\\Orders.csv\" --key tenant:S").awaitExit(0);
      assertContains("\"crêpe\"", call(endpoint, "Scan", "{'TableName':'Copy'}"));
    }

    @Test
    void runsShellAsTheBannerSays() throws Exception {
      // A file, because Java under Wine cannot read from a Unix pipe.
      Files.writeString(folder.resolve("commands"), "table:list\r\nno:such\r\n");
      Program shell =
          wine.batch(
              "set JAVA_HOME=" + Wine.path(Wine.JDK), server.await("  shell +(.*)") + " <commands");
      assertContains("Orders", shell.awaitExit(127));
    }

    @Test
    void backsUpIntoTemporaryFolder() throws Exception {
      stillpoint("backup:create Orders").awaitExit(0);
      assertContains("AVAILABLE", call(endpoint, "ListBackups", "{}"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"snapshot:export Orders ", "instance:add kept --backend sqlite path="})
    void refusesLastingFile(String command) throws Exception {
      Path target = Files.createTempDirectory(folder, "lasting");
      assertContains(
          "cannot be written durably",
          stillpoint(command + Wine.path(target.resolve("file"))).awaitExit(1));
      assertEquals(List.of(), List.of(target.toFile().list()));
    }

    /** Wine turns an ACL into a mode. */
    @Test
    void closesItsFoldersToOtherUsers() throws Exception {
      assertFalse(temporaryFolders().isEmpty());
      for (Path each : temporaryFolders()) {
        assertEquals(
            "---", PosixFilePermissions.toString(Files.getPosixFilePermissions(each)).substring(6));
      }
    }

    @Test
    void extensionRunsTestsAndDeletesOnlyItsOwnFolder() throws Exception {
      List<Path> before = temporaryFolders();
      String classPath =
          Stream.of(System.getProperty("java.class.path").split(":"))
              .map(entry -> Wine.path(Path.of(entry)))
              .collect(Collectors.joining(";"));
      Files.writeString(
          folder.resolve("arguments"),
          "-cp \"%s\" %s".formatted(classPath.replace('\\', '/'), Sample.class.getName()));
      Program tests = wine.batch("\"" + Wine.path(Wine.JDK) + "\\bin\\java.exe\" @arguments");
      assertContains("2 passed, 0 failed", tests.awaitExit(0));
      assertEquals(before, temporaryFolders());
      stillpoint("table:list").awaitExit(0);
    }
  }

  /** Runs on Windows. */
  static class Sample {
    @RepeatedTest(2)
    void findsSeed(@Stillpoint(seed = SEED) URI endpoint) throws Exception {
      assertContains("\"crêpe\"", call(endpoint, "Scan", ORDERS));
      call(endpoint, "DeleteTable", ORDERS);
    }

    public static void main(String[] args) {
      var listener = new SummaryGeneratingListener();
      LauncherFactory.create()
          .execute(
              LauncherDiscoveryRequestBuilder.request()
                  .selectors(DiscoverySelectors.selectClass(Sample.class))
                  .build(),
              listener);
      var summary = listener.getSummary();
      summary.getFailures().forEach(failure -> failure.getException().printStackTrace());
      System.out.printf(
          "%d passed, %d failed%n",
          summary.getTestsSucceededCount(), summary.getTotalFailureCount());
    }
  }

  @Test
  void leavesNoFolderOfKilledOrStoppedServer() throws Exception {
    startServer();
    wine.shutDown();
    Path unrelated = Files.createTempDirectory(wine.temporaryFolder(), "stillpoint-");

    Program server = startServer();
    stillpoint("stop").awaitExit(0);
    server.awaitExit(0);

    assertEquals(List.of(unrelated), temporaryFolders());
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "--dev --data stillpoint-data"})
  void refusesDataFolder(String arguments) throws Exception {
    assertContains("cannot be written durably", stillpoint(arguments).awaitExit(6));
    assertFalse(Files.exists(folder.resolve("stillpoint-data")));
  }

  @Test
  void prefersOwnJavaToJavaHomeAndThatToPath() throws Exception {
    Path old = Files.createDirectories(folder.resolve("old java/bin")).getParent();
    Files.createFile(old.resolve("bin/java.exe"));
    Files.writeString(old.resolve("release"), "JAVA_VERSION=\"21.0.8\"\r\n");
    String path = "set PATH=" + Wine.path(Wine.JDK.resolve("bin"));
    String oldHome = "set JAVA_HOME=" + Wine.path(old);
    String version = STILLPOINT + "--version";

    assertContains("needs Java 25", wine.batch(version).awaitExit(2));
    assertContains("on Java 25", wine.batch(path, version).awaitExit(0));
    assertContains("needs Java 25", wine.batch(path, oldHome, version).awaitExit(2));
    Path own = Files.createSymbolicLink(folder.resolve(INSTALLATION + "/jre"), Wine.JDK);
    assertContains("on Java 25", wine.batch(oldHome, version).awaitExit(0));
    Files.delete(own);
  }

  private static List<Path> temporaryFolders() throws IOException {
    try (Stream<Path> paths = Files.list(wine.temporaryFolder())) {
      return paths
          .filter(path -> path.getFileName().toString().startsWith("stillpoint"))
          .sorted()
          .toList();
    }
  }

  private static String call(URI endpoint, String operation, String body) throws Exception {
    HttpRequest request =
        HttpRequest.newBuilder(endpoint)
            .timeout(Duration.ofMinutes(1))
            .header("Content-Type", "application/x-amz-json-1.0")
            .header("X-Amz-Target", "DynamoDB_20120810." + operation)
            .POST(HttpRequest.BodyPublishers.ofString(body.replace('\'', '"')))
            .build();
    var response = HttpClient.newHttpClient().send(request, HttpResponse.BodyHandlers.ofString());
    assertEquals(200, response.statusCode(), response.body());
    return response.body();
  }

  private static void assertContains(String part, String text) {
    assertTrue(text.contains(part), text);
  }
}
