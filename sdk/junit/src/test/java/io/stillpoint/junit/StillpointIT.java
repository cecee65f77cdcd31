package io.stillpoint.junit;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.platform.engine.discovery.DiscoverySelectors.selectClass;

import java.io.File;
import java.io.IOException;
import java.net.Socket;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CyclicBarrier;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder;
import org.junit.platform.launcher.core.LauncherFactory;
import org.junit.platform.launcher.listeners.SummaryGeneratingListener;

/** Runs sample test classes, whose class path has none of the server's libraries. */
@Tag("RUN-1")
@EnabledOnOs(value = OS.LINUX, disabledReason = "needs /proc")
class StillpointIT {
  private static final String TABLE =
      "{'TableName':'Music','BillingMode':'PAY_PER_REQUEST',"
          + "'AttributeDefinitions':[{'AttributeName':'k','AttributeType':'S'}],"
          + "'KeySchema':[{'AttributeName':'k','KeyType':'HASH'}],"
          + "'StreamSpecification':{'StreamEnabled':true,'StreamViewType':'KEYS_ONLY'}}";

  private static final Set<Path> folders = ConcurrentHashMap.newKeySet();

  static class Parallel {
    private static final CyclicBarrier BOTH = new CyclicBarrier(2);

    @Stillpoint String field;

    @BeforeEach
    void createTable(@Stillpoint URI endpoint) throws IOException {
      call(endpoint, "CreateTable", TABLE);
    }

    @RepeatedTest(2)
    @Execution(ExecutionMode.CONCURRENT)
    void ownsItsServer(@Stillpoint URI endpoint) throws Exception {
      assertEquals(field, endpoint.toString());
      call(endpoint, "PutItem", "{'TableName':'Music','Item':{'k':{'S':'a'}}}");
      call(endpoint, "CreateBackup", "{'TableName':'Music','BackupName':'first'}");
      BOTH.await(5, TimeUnit.MINUTES);
    }
  }

  static class Shared {
    @Stillpoint static URI shared;

    @BeforeAll
    static void createTable(@Stillpoint URI endpoint) throws IOException {
      call(endpoint, "CreateTable", TABLE);
    }

    @Nested
    class Inner {
      @Test
      void seesBothServers(@Stillpoint URI own) throws IOException {
        assertNotEquals(shared, own);
        assertTrue(call(shared, "ListTables", "{}").contains("Music"));
        assertFalse(call(own, "ListTables", "{}").contains("Music"));
      }
    }
  }

  abstract static class Base {
    @Stillpoint static URI inherited;

    @Test
    void reachesServer() throws IOException {
      call(inherited, "ListTables", "{}");
    }
  }

  static class First extends Base {}

  static class Second extends Base {}

  /** Each run leaves what the next must not find. Only the backup costs a new server. */
  static class Consecutive {
    private static final Set<URI> endpoints = new HashSet<>();

    @RepeatedTest(3)
    void findsOnlyTheSeed(
        @Stillpoint(
                seed = {
                  "../../examples/cities/seed/Cities.table.json",
                  "../../examples/cities/seed/Cities.jsonl.gz"
                })
            URI endpoint)
        throws IOException {
      assertTrue(call(endpoint, "ListTables", "{}").endsWith("[\"Cities\"]}"));
      assertFalse(
          (call(endpoint, "ListStreams", "{}") + call(endpoint, "ListBackups", "{}"))
              .contains("Music"));
      assertTrue(
          call(endpoint, "Scan", "{'TableName':'Cities','Select':'COUNT'}").contains(":3740"));
      call(
          endpoint,
          "PutItem",
          "{'TableName':'Cities','Item':{'country':{'S':'a'},'place':{'S':'b'}}}");
      call(
          endpoint,
          "CreateTable",
          TABLE.replace("'Music',", "'Music','DeletionProtectionEnabled':true,"));
      call(
          endpoint,
          "TransactWriteItems",
          "{'ClientRequestToken':'t','TransactItems':[{'Put':{'TableName':'Music','Item':{'k':{'S':'"
              + endpoint
              + "'}}}}]}");
      assertTrue(call(endpoint, "Scan", "{'TableName':'Music'}").contains(endpoint.toString()));
      if (endpoints.add(endpoint) && endpoints.size() == 2) {
        call(endpoint, "CreateBackup", "{'TableName':'Music','BackupName':'first'}");
      }
    }
  }

  static class WrongType {
    @Test
    void fails(@Stillpoint int port) {}
  }

  /** Starts a server and dies without cleaning up. */
  static class Crash {
    public static void main(String[] args) throws Exception {
      call(ServerProcess.start().open(List.of()), "ListTables", "{}");
      System.out.print(folders.iterator().next());
      System.out.flush();
      Runtime.getRuntime().halt(0);
    }
  }

  @Test
  void givesParallelTestsTheirOwnServers() {
    assertCleanRun(2, Parallel.class);
  }

  @Test
  @Tag("slow")
  void sharesServerWithinClassAndAmongSubclasses() {
    assertCleanRun(2, Shared.class);
    assertCleanRun(1, First.class, Second.class);
  }

  @Test
  void reusesServerWithoutItsState() {
    assertCleanRun(2, Consecutive.class);
  }

  @Test
  void explainsWrongType() {
    assertTrue(run(WrongType.class).toString().contains("supplies a URI or a String"));
  }

  @Test
  @Tag("slow")
  void cleansUpAfterKilledTestJvm() throws Exception {
    String java = System.getProperty("java.home") + "/bin/java";
    Process tests =
        new ProcessBuilder(
                java, "-cp", System.getProperty("java.class.path"), Crash.class.getName())
            .redirectError(ProcessBuilder.Redirect.INHERIT)
            .start();
    Path folder =
        Path.of(new String(tests.getInputStream().readAllBytes(), StandardCharsets.UTF_8));
    assertEquals(0, tests.waitFor());
    for (int polls = 0; Files.exists(folder); polls++) {
      assertTrue(polls < 1_200, folder + " remains");
      Thread.sleep(100);
    }
  }

  private static void assertCleanRun(int servers, Class<?>... tests) {
    folders.clear();
    Set<Thread> before = Thread.getAllStackTraces().keySet();
    assertEquals(List.of(), run(tests));
    assertEquals(servers, folders.size());
    assertEquals(List.of(), folders.stream().filter(Files::exists).toList());
    assertEquals(List.of(), ProcessHandle.current().children().toList());
    assertEquals(
        List.of(),
        Thread.getAllStackTraces().keySet().stream()
            .filter(thread -> !before.contains(thread))
            // The pools of the JDK and JUnit.
            .filter(thread -> !thread.getName().matches("process reaper.*|ForkJoinPool.*"))
            .toList());
  }

  /** Returns the failures. */
  private static List<Throwable> run(Class<?>... tests) {
    var request =
        LauncherDiscoveryRequestBuilder.request()
            .configurationParameter("junit.jupiter.execution.parallel.enabled", "true")
            .configurationParameter("junit.jupiter.execution.parallel.config.dynamic.factor", "2");
    Stream.of(tests).forEach(test -> request.selectors(selectClass(test)));
    var listener = new SummaryGeneratingListener();
    LauncherFactory.create().execute(request.build(), listener);
    assertNotEquals(0, listener.getSummary().getTestsFoundCount());
    return listener.getSummary().getFailures().stream().map(each -> each.getException()).toList();
  }

  private static Path folderOf(ProcessHandle server) {
    return Path.of(
        assertDoesNotThrow(() -> new File("/proc/" + server.pid() + "/cwd").getCanonicalPath()));
  }

  /** Notes the running servers' folders, and sends a request without starting any thread. */
  private static String call(URI endpoint, String operation, String body) throws IOException {
    ProcessHandle.current()
        .children()
        .filter(child -> child.info().commandLine().orElse("").endsWith("ChildServer"))
        .forEach(child -> folders.add(folderOf(child)));
    try (Socket socket = new Socket(endpoint.getHost(), endpoint.getPort())) {
      String request =
          "POST / HTTP/1.0\r\nContent-Type: application/x-amz-json-1.0\r\nX-Amz-Target: DynamoDB%s_20120810.%s\r\nContent-Length: %d\r\n\r\n%s"
              .formatted(
                  operation.equals("ListStreams") ? "Streams" : "",
                  operation,
                  body.length(),
                  body.replace('\'', '"'));
      socket.getOutputStream().write(request.getBytes(StandardCharsets.UTF_8));
      String response = new String(socket.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
      assertTrue(response.matches("(?s)HTTP/1.. 200.*"), response);
      return response;
    }
  }
}
