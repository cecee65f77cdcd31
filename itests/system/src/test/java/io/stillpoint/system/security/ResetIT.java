package io.stillpoint.system.security;

import static org.junit.jupiter.api.Assertions.assertAll;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.stillpoint.system.kill.ServerProcess;
import io.stillpoint.system.kill.Workloads;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import software.amazon.awssdk.identity.spi.AwsCredentialsIdentity;

/** Resets one development server over HTTP. The tests that change its setup come last. */
@Tag("DEV-1")
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class ResetIT {
  private static final String SCHEMA =
      """
      'BillingMode':'PAY_PER_REQUEST','KeySchema':[{'AttributeName':'id','KeyType':'HASH'}],
      'AttributeDefinitions':[{'AttributeName':'id','AttributeType':'S'},{'AttributeName':'team','AttributeType':'S'}],
      'GlobalSecondaryIndexes':[{'IndexName':'ByTeam','Projection':{'ProjectionType':'ALL'},
        'KeySchema':[{'AttributeName':'team','KeyType':'HASH'}]}],
      'StreamSpecification':{'StreamEnabled':true,'StreamViewType':'NEW_IMAGE'}
      """;
  private static final String SETTINGS =
      """
      ,'DeletionProtectionEnabled':true,'Tags':[{'Key':'stage','Value':'test'}],
      'TimeToLiveSpecification':{'Enabled':true,'AttributeName':'expires'},
      'PointInTimeRecoverySpecification':{'PointInTimeRecoveryEnabled':true}
      """;
  private static final String ITEM = "{'id':'seeded','team':'red'}\n";
  private static final String ORDERS = "{'TableName':'Orders'}";
  private static final String PUT = "{'TableName':'Orders','Item':{'id':{'S':'written'}}}";

  @TempDir static Path seed;
  private static ServerProcess server;

  @BeforeAll
  static void start() throws Exception {
    writeSeed("", ITEM);
    server = ServerProcess.startWith("--dev", "--seed", seed.toString());
  }

  @AfterAll
  static void stop() throws Exception {
    try (ServerProcess running = server) {
      running.stopThroughScript();
    }
  }

  @BeforeEach
  void restoreSeed() throws IOException {
    writeSeed("", ITEM);
    reset();
  }

  @Test
  void forgetsTablesItemsStreamsAndTokens() {
    String transaction = "{'ClientRequestToken':'once','TransactItems':[{'Put':" + PUT + "}]}";
    call("TransactWriteItems", transaction);
    create("Extra");
    create("Deleted");
    call("DeleteTable", "{'TableName':'Deleted'}");
    reset();

    assertEquals("[\"Orders\"]", call("ListTables", "{}").get("TableNames").toString());
    assertEquals(List.of("seeded"), ids(ORDERS));
    assertEquals(
        call("DescribeTable", ORDERS).findValuesAsText("LatestStreamArn"),
        send(ApiRequest.of(server.endpoint(), "DynamoDBStreams_20120810.ListStreams", "{}"))
            .findValuesAsText("StreamArn"));
    call("TransactWriteItems", transaction);
    assertEquals(List.of("seeded", "written"), ids(ORDERS));
  }

  @Test
  void appliesSettingsAndLeavesNoSystemBackup() throws Exception {
    writeSeed(
        SETTINGS,
        ITEM + "{'id':'expired','expires':" + (Instant.now().getEpochSecond() - 60) + "}");
    reset();
    reset();

    JsonNode table = call("DescribeTable", ORDERS).get("Table");
    assertTrue(table.get("DeletionProtectionEnabled").asBoolean());
    assertEquals(
        List.of("test"),
        call("ListTagsOfResource", "{'ResourceArn':" + table.get("TableArn") + "}")
            .findValuesAsText("Value"));
    assertEquals(
        List.of("ENABLED"),
        call("DescribeTimeToLive", ORDERS).findValuesAsText("TimeToLiveStatus"));
    assertEquals(List.of(), call("ListBackups", "{'BackupType':'ALL'}").findValues("BackupArn"));
    Workloads.await(
        "the archive",
        () ->
            call("DescribeContinuousBackups", ORDERS).findValue("LatestRestorableDateTime")
                != null);
    Workloads.await("the expiry", () -> ids(ORDERS).equals(List.of("seeded")));
  }

  @Test
  void leavesNoArchiveAndNoTraceOfReplacedTrigger() throws Exception {
    writeSeed(SETTINGS, ITEM);
    reset();
    Workloads.await(
        "the archive",
        () ->
            call("DescribeContinuousBackups", ORDERS).findValue("LatestRestorableDateTime")
                != null);
    server.command("trigger:create Orders --url http://127.0.0.1:1/");
    writeSeed("", ITEM);

    String successor = reset().replaceAll(".*\"(\\S+) replaces .*", "$1");

    String state = Files.readString(server.data().resolve("data/state.json"));
    String report = server.command("recover; trigger:delete " + successor);
    // A pass of the archiver may have outlasted the first reset.
    reset();
    assertAll(
        () -> assertFalse(state.contains("TRIGGER/"), "a withdrawal"),
        () -> assertTrue(report.contains("Nothing needs recovery"), report),
        () -> assertFalse(server.command("archive:list").contains("Orders"), "an archive"));
  }

  @Test
  void indexesOnlyLastItemOfRepeatedKey() throws IOException {
    String between =
        IntStream.range(0, 5_000)
            .mapToObj(id -> "{'id':'" + id + "'}\n")
            .collect(Collectors.joining());
    writeSeed("", "{'id':'seeded','team':'blue'}\n" + between + ITEM);
    reset();
    assertEquals(
        "[{\"S\":\"red\"}]",
        call("Scan", "{'TableName':'Orders','IndexName':'ByTeam'}").findValues("team").toString());
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"{'team':'no key'}", "{'id':'b','team':7}", "{'id':'b','team':''}", "{'id':"})
  void changesNothingIfLastItemIsBad(String item) throws IOException {
    call("PutItem", PUT);
    writeSeed("", ITEM + item);
    String error = resetRequest().send();
    assertTrue(error.contains("ValidationException") && error.contains("Orders.jsonl"), error);
    assertEquals(List.of("seeded", "written"), ids(ORDERS));
  }

  @Test
  void refusesBackupStoreOutsideItsDataFolder(@TempDir Path store) throws Exception {
    String output = server.shell("setting:set", "backup.store=" + store);
    assertTrue(output.contains("with --dev"), output);

    Path file = server.data().resolve("etc/io.stillpoint.backup.cfg");
    Files.writeString(file, "store=" + server.data().relativize(store));
    try {
      Workloads.await("the refusal", () -> server.shell("health:check").contains("with --dev"));
    } finally {
      Files.delete(file);
    }
    Workloads.await("the removal", () -> !server.shell("health:check").contains("with --dev"));
  }

  @Test
  void refusesBucketThatCannotBeReached() throws Exception {
    Path secret = Files.writeString(server.data().resolve("secret"), "secret");
    String output =
        server.shell(
            "setting:set",
            "backup.bucket.files.location=s3://files",
            "backup.bucket.files.endpoint=http://127.0.0.1:1",
            "backup.bucket.files.accessKey=key",
            "backup.bucket.files.secretKey=file:" + secret);
    assertTrue(output.contains("The test of the bucket 'files' failed"), output);
  }

  @Test
  void refusesWhatWebPagesCanSend() {
    call("PutItem", PUT);
    resetRequest().withHeader("Origin", "https://evil.example").send();
    resetRequest().withHeader("Content-Type", "text/plain").send();
    assertEquals(List.of("seeded", "written"), ids(ORDERS));
  }

  @Test
  void showsOnlyWholeTablesDuringConcurrentResets() throws Exception {
    Runnable writer =
        () -> {
          String put = request("PutItem", PUT).outcome();
          assertTrue(put.matches("OK|ResourceNotFound"), put);
          String scan = request("Scan", ORDERS).send();
          assertTrue(scan.contains("seeded") || scan.contains("ResourceNotFound"), scan);
        };
    resetBeside(writer);
  }

  @Test
  void replacesTableThatClientCreatesMeanwhile() throws Exception {
    resetBeside(() -> request("CreateTable", "{'TableName':'Orders'," + SCHEMA + "}").send());
  }

  private static void resetBeside(Runnable client) throws Exception {
    ExecutorService threads = Executors.newFixedThreadPool(3);
    try {
      List<Future<?>> resets = new ArrayList<>();
      IntStream.range(0, 12)
          .forEach(i ->
              resets.add(
                  threads.submit(() -> {
                    String messages = reset();
                    assertTrue(messages.contains("Loaded 1 item"), messages);
                  })));
      for (Future<?> reset : resets) {
        while (!reset.isDone()) {
          client.run();
        }
        reset.get();
      }
    } finally {
      threads.shutdownNow();
    }
    assertTrue(ids(ORDERS).contains("seeded"));
  }

  @Test
  @Order(Order.DEFAULT + 1)
  void leavesOtherInstancesAlone() throws Exception {
    Path etc = server.data().resolve("etc");
    Files.write(
        etc.resolve("io.stillpoint.sqlite-other.cfg"), List.of("instance=other", "memory=true"));
    Files.write(
        etc.resolve("stillpoint.cfg"), List.of("home=local", "default=other", "region=eu-west-1"));
    server.awaitServing("other");
    Workloads.await(
        "the settings", () -> call("DescribeTable", ORDERS).toString().contains("eu-west-1"));
    create("Elsewhere");
    call("PutItem", PUT.replace("Orders", "Elsewhere"));
    write("Elsewhere.table.json", "{" + SCHEMA + "}");
    reset();
    call("PutItem", PUT);
    reset();

    assertEquals(List.of("written"), ids("{'TableName':'Elsewhere'}"));
    assertEquals(List.of("seeded"), ids(ORDERS), "the seed stays on the development instance");
  }

  @Test
  @Order(Order.DEFAULT + 2)
  void needsKeyThatMayDeleteAndCreateEveryTable() throws Exception {
    call("PutItem", PUT);
    List<AwsCredentialsIdentity> keys =
        server
            .command(
                "key:create admin --json; key:create writer --json --role=read-write; key:create some --json --tables=Orders; key:create stranger --json --account=111111111111")
            .lines()
            .map(ResetIT::parse)
            .map(key ->
                AwsCredentialsIdentity.create(
                    key.get("accessKeyId").asText(), key.get("secretAccessKey").asText()))
            .toList();
    AwsCredentialsIdentity admin = keys.get(0);
    assertEquals("MissingAuthenticationToken", resetRequest().outcome());
    keys.stream()
        .skip(1)
        .forEach(key -> assertEquals("AccessDenied", resetRequest().signed(key).outcome()));
    assertTrue(request("Scan", ORDERS).signed(admin).send().contains("written"));

    send(resetRequest().signed(admin));
    assertFalse(request("Scan", ORDERS).signed(admin).send().contains("written"));
    server.command("dev:reset");
  }

  private static void writeSeed(String settings, String items) throws IOException {
    write("Orders.table.json", "{" + SCHEMA + settings + "}");
    write("Orders.jsonl", items);
  }

  private static void write(String file, String json) throws IOException {
    Files.writeString(seed.resolve(file), json.replace('\'', '"'));
  }

  private static void create(String table) {
    call("CreateTable", "{'TableName':'" + table + "'," + SCHEMA + "}");
  }

  private static List<String> ids(String scan) {
    return call("Scan", scan).findValues("id").stream()
        .map(id -> id.get("S").asText())
        .sorted()
        .toList();
  }

  private static String reset() {
    return send(resetRequest()).get("Messages").toString();
  }

  private static ApiRequest resetRequest() {
    return ApiRequest.of(server.endpoint(), "Stillpoint.Reset", "{}");
  }

  private static ApiRequest request(String operation, String body) {
    return ApiRequest.of(server.endpoint(), "DynamoDB_20120810." + operation, body);
  }

  private static JsonNode call(String operation, String body) {
    return send(request(operation, body));
  }

  private static JsonNode send(ApiRequest request) {
    JsonNode response = parse(request.send());
    assertFalse(response.has("__type"), response::toString);
    return response;
  }

  private static JsonNode parse(String json) {
    return assertDoesNotThrow(() -> new ObjectMapper().readTree(json));
  }
}
