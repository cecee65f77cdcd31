package io.stillpoint.system;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import ch.qos.logback.classic.Level;
import io.stillpoint.tck.history.load.SdkTable;
import java.io.IOException;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import software.amazon.awssdk.services.dynamodb.DynamoDbClient;

/**
 * Sends hostile input to every route and command of the admin listener, as a stranger and as a
 * viewer. Nothing may fail unexpectedly, reveal a secret or change the server. The properties
 * {@code stillpoint.seed} and {@code stillpoint.fuzz.rounds} select other and more input.
 */
@Tag("OPS-7")
@Tag("OPS-10")
@Tag("OPS-20")
class AdminFuzzIT {
  private static final long SEED = Long.getLong("stillpoint.seed", 1);
  private static final int ROUNDS = Integer.getInteger("stillpoint.fuzz.rounds", 4);
  private static final String AUTHORIZATION = "Authorization";
  private static final Pattern OPTION = Pattern.compile("--[a-z][\\w-]*=?");
  private static final List<String> HEADERS =
      List.of("Accept", "Origin", "Content-Type", "X-Forwarded-For", "X-Stillpoint-Upload");

  /** The fixed start of a route's path, and whether an account and a table follow it. */
  private static final Pattern ROUTE =
      Pattern.compile("\\b(?:get|post)\\(\\s*\"([\\w/:-]+)[^\"]*\"( \\+ OF_TABLE)?");

  @TempDir static Path data;
  private static FelixServer server;
  private static AdminClient admin;
  private static String viewer;
  private static List<String> secrets;

  private final Random random = new Random(SEED);
  private final HostileInput input = new HostileInput(random);
  private final CapturedLog audit = new CapturedLog("stillpoint.audit", Level.INFO);
  private List<String> stateBefore;

  /** Reads the routes from their declarations, so that a new one is covered too. */
  private static List<String> routes() throws IOException {
    Path source =
        SourceTree.ROOT.resolve("console/src/main/java/io/stillpoint/console/web/Routes.java");
    List<String> routes = new ArrayList<>(List.of("/index.html", "/webjars/uplot/"));
    ROUTE
        .matcher(Files.readString(source))
        .results()
        .map(route -> route.group(1) + (route.group(2) == null ? "" : ":000000000000:"))
        .forEach(routes::add);
    assertTrue(
        routes.containsAll(List.of("/api/instances/change", "/api/table:000000000000:")),
        routes::toString);
    return routes;
  }

  @BeforeAll
  static void start() throws Exception {
    System.out.println("Repeat with -Dstillpoint.seed=" + SEED);
    System.setProperty(HostileInput.PROPERTY, "a-secret-of-the-process");
    server = FelixServer.start(data, "path=data/local.db");
    admin = new AdminClient(server);
    try (DynamoDbClient sdk = SharedServer.client(server.endpoint())) {
      SdkTable.create(sdk, "Music", Duration.ofMinutes(1));
    }
    viewer = "Bearer " + created("token", "operator:create", "vic");
    secrets =
        List.of(
            System.getProperty(HostileInput.PROPERTY),
            admin.newToken(),
            created("token", "operator:create", "ada"),
            created("secretAccessKey", "key:create", "app"));
  }

  private static String created(String member, String command, String name) {
    return AdminClient.parse(admin.shell(command, name, "--json")).get(member).asText();
  }

  @AfterAll
  static void stop() {
    System.clearProperty(HostileInput.PROPERTY);
    server.close();
  }

  @BeforeEach
  void rememberState() {
    stateBefore = state();
  }

  private static List<String> state() {
    Stream<String> listings =
        Stream.of("operator", "key", "instance", "setting", "backup", "trigger")
            .map(kind -> admin.shell(kind + ":list", "--json"));
    return Stream.concat(listings, Stream.of(admin.shell("server:complete", "table:describe ")))
        .toList();
  }

  @AfterEach
  void assertUnharmed() throws Exception {
    audit.close();
    assertEquals(stateBefore, state());
    assertEquals(0, audit.count("result=started"), "a command that changes something has run");
    for (String line : audit.lines()) {
      assertNoSecret(line);
      assertFalse(line.contains(HostileInput.TYPED_SECRET), line);
      assertTrue(line.length() < 9_000, line);
    }
    Waits.until("readiness", () -> admin.get("/health/ready").statusCode() == 200);
  }

  @Test
  void withstandsHostileRequestsOnEveryRoute() throws IOException {
    for (String route : routes()) {
      for (int round = 0; round < ROUNDS; round++) {
        String path = route + (random.nextBoolean() ? "" : input.pathSuffix());
        String credential =
            round % 2 == 0 ? viewer : input.oneOf(List.of("", "Bearer " + input.header()));
        String[] headers = {AUTHORIZATION, credential, input.oneOf(HEADERS), input.header()};
        assertHandled(path, admin.get(path, headers));
        HttpResponse<String> posted = admin.post(path, input.json(), headers);
        assertHandled(path, posted);
        assertTrue(posted.statusCode() >= 400 || path.equals("/api/sign-out"), path);
      }
    }
  }

  @Test
  void withstandsHostileArgumentsToEveryCommand() {
    List<?> commands =
        (List<?>)
            ServiceHandle.of(server.context(), "io.stillpoint.console.command.Shell")
                .call("commandNames");
    for (Object command : commands) {
      String name = command.toString();
      List<String> options =
          OPTION.matcher(admin.shell(name, "--help")).results().map(MatchResult::group).toList();
      assertEquals(401, run("", name).statusCode());
      for (int round = 0; round < 2 * ROUNDS; round++) {
        String line = commandLine(name, options);
        assertHandled(line, run(viewer, line));
      }
    }
  }

  private String commandLine(String name, List<String> options) {
    List<String> words = new ArrayList<>(List.of(name));
    for (int i = random.nextInt(3); i > 0; i--) {
      words.add(input.word());
    }
    for (int i = random.nextInt(3); i > 0; i--) {
      String option = input.oneOf(options);
      words.add(option.endsWith("=") ? option + input.word() : option);
    }
    return String.join("\0", words);
  }

  @Test
  void refusesAndAuditsLongCommandsWithoutParsingThem() {
    for (String arguments : List.of("://".repeat(8_000), "a\0".repeat(300))) {
      String output = run(viewer, "setting:set\0--no-such-option\0" + arguments).body();
      assertTrue(output.contains("command may have at most"), output);
    }
    assertEquals(2, audit.count("action=setting:set, result=denied"));
  }

  @Test
  void keepsNoLargeBodyOfAViewer() {
    assertEquals(413, run(viewer, "help\0" + "a".repeat(70_000)).statusCode());
  }

  @Test
  void masksASecretBeforeItShortensTheRecord() {
    run(viewer, "setting:set\0x=https://a:" + HostileInput.TYPED_SECRET.repeat(1_000) + "@host");
    assertEquals(1, audit.count("x=https://***@host"));
  }

  private static HttpResponse<String> run(String credential, String words) {
    return admin.post(
        "/api/shell", words.getBytes(StandardCharsets.UTF_8), AUTHORIZATION, credential);
  }

  private static void assertHandled(String request, HttpResponse<String> response) {
    String label = request.substring(0, Math.min(request.length(), 200)).replace('\0', ' ');
    assertNotEquals(500, response.statusCode(), label);
    // This is how a command or a shared read reports an unexpected exception.
    assertFalse(response.body().contains("See log/stillpoint.log"), label);
    assertNoSecret(response.body());
  }

  private static void assertNoSecret(String text) {
    assertTrue(secrets.stream().noneMatch(text::contains), text);
  }
}
