package io.stillpoint.system.kill;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stillpoint.system.FelixServer;
import io.stillpoint.system.RawClient;
import io.stillpoint.system.SharedServer;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Moves legal items of very many tiny values through a server with a heap of 128 MB. */
@Tag("BKP-7")
@Tag("BKP-10")
@ExtendWith(SharedServer.class)
class DenseItemsIT {
  private static final int ITEMS = 16;
  static final Map<String, String> ENVIRONMENT =
      Map.of(
          "AWS_ACCESS_KEY_ID",
          "local",
          "AWS_SECRET_ACCESS_KEY",
          "local",
          "STILLPOINT_JAVA_OPTS",
          "-Xmx128m -XX:+ExitOnOutOfMemoryError -XX:TieredStopAtLevel=1 -XX:+UseSerialGC");

  /** Values of almost 400 KB. */
  enum Shape {
    DIGITS,
    EMPTY_STRINGS,
    NESTED_MAPS;

    String json() {
      return switch (this) {
        case DIGITS -> "{'L':[" + join(130_000, i -> "{'N':'" + (1 + i % 9) + "'}") + "]}";
        case EMPTY_STRINGS -> "{'L':[" + join(400_000, i -> "{'S':''}") + "]}";
        case NESTED_MAPS ->
            "{'M':{" + join(28_000, i -> "'" + (10_000 + i) + "':{'M':{'a':{'M':{}}}}") + "}}";
      };
    }
  }

  @TempDir Path data;
  private final FelixServer origin;
  private final RawClient source;
  private ServerProcess server;
  private RawClient target;
  private String table;
  private String value;

  DenseItemsIT(FelixServer origin) {
    this.origin = origin;
    source = new RawClient(origin.endpoint());
  }

  @BeforeEach
  void start() throws Exception {
    Files.write(
        Files.createDirectories(data.resolve("etc")).resolve("io.stillpoint.sqlite-local.cfg"),
        List.of("instance=local", "path=data/local.db"));
    Files.write(
        data.resolve("etc/io.stillpoint.sqlite-other.cfg"),
        List.of("instance=other", "path=data/other.db"));
    server = ServerProcess.start(data, List.of(), ENVIRONMENT);
    target = new RawClient(server.endpoint());
  }

  @AfterEach
  void stop() throws Exception {
    try {
      assertEquals(0, server.stop(), server::output);
    } finally {
      server.close();
      send(source, "DeleteTable", "{'TableName':'$T'}");
    }
  }

  @Test
  void migratesListsOfDigits() throws Exception {
    startMigration("dense", Shape.DIGITS);
    assertCopied(table);
  }

  @Tag("slow")
  @ParameterizedTest
  @EnumSource
  void survivesEveryPath(Shape shape) throws Exception {
    startMigration("dense-" + shape, shape);
    for (int i = 0; i < ITEMS; i++) {
      ok(source, "UpdateItem", "{" + increment(i) + "}");
    }
    server.command("migration:compare", table);
    server.command("migration:finish", table);
    assertCopied(table);

    backfillAndEnableLog();
    overloadWithRequests();
    readStream();
    server.command("backup:sync");
    server.command("table:verify", table, "--archive");
    server.command("backup:restore", table, "latest", "--time", "latest");
    assertCopied("latest");
    server.command("backup:create", table, "--name", "first");
    server.command("backup:verify", "first");
    server.command("backup:restore", "first", "restored");
    assertCopied("restored");
    String file = data.resolve("export.jsonl").toString();
    server.command("snapshot:export", table, file);
    server.command("table:import", "imported", file, "--key", "k:N");
    assertCopied("imported");
    server.awaitServing("other");
    server.command("swap:start", table, "--to", "other");
    server.command("swap:status", table, "--wait");
    assertCopied(table);
  }

  private void startMigration(String name, Shape shape) throws Exception {
    table = name;
    value = shape.json().replace('\'', '"');
    ok(
        source,
        "CreateTable",
        """
        {'TableName':'$T','BillingMode':'PAY_PER_REQUEST',
         'AttributeDefinitions':[{'AttributeName':'k','AttributeType':'N'}],
         'KeySchema':[{'AttributeName':'k','KeyType':'HASH'}],
         'StreamSpecification':{'StreamEnabled':true,'StreamViewType':'NEW_AND_OLD_IMAGES'}}
        """);
    awaitActive(source);
    for (int i = 0; i < ITEMS; i++) {
      ok(source, "PutItem", "{'TableName':'$T','Item':{'k':{'N':'" + i + "'},'v':" + value + "}}");
    }
    server.command("migration:start", table, "--from", origin.endpoint().toString());
    server.command("migration:status", table, "--wait");
  }

  private void backfillAndEnableLog() throws Exception {
    awaitActive(target);
    ok(
        target,
        "UpdateTable",
        """
        {'TableName':'$T','AttributeDefinitions':[{'AttributeName':'n','AttributeType':'N'}],
         'GlobalSecondaryIndexUpdates':[{'Create':{'IndexName':'by-n',
           'KeySchema':[{'AttributeName':'n','KeyType':'HASH'}],'Projection':{'ProjectionType':'ALL'}}}]}
        """);
    awaitActive(target);
    if (!describe(target).contains("\"StreamEnabled\":true")) {
      ok(
          target,
          "UpdateTable",
          "{'TableName':'$T','StreamSpecification':{'StreamEnabled':true,'StreamViewType':'NEW_AND_OLD_IMAGES'}}");
      awaitActive(target);
    }
    ok(
        target,
        "UpdateContinuousBackups",
        "{'TableName':'$T','PointInTimeRecoverySpecification':{'PointInTimeRecoveryEnabled':true}}");
  }

  private void overloadWithRequests() throws Exception {
    String keys = join(ITEMS, DenseItemsIT::key);
    String page =
        "{'TableName':'$T','FilterExpression':'size(v) > :one','ExpressionAttributeValues':{':one':{'N':'1'}}}";
    overload("GetItem", i -> "{'TableName':'$T','ProjectionExpression':'v','Key':" + key(i) + "}");
    overload("Scan", i -> page);
    overload("Scan", i -> "{'TableName':'$T','IndexName':'by-n'}");
    overload("BatchGetItem", i -> "{'RequestItems':{'$T':{'Keys':[" + keys + "]}}}");
    overload("UpdateItem", i -> "{" + increment(i) + ",'ReturnValues':'ALL_NEW'}");

    String gets = join(10, i -> "{'Get':{'TableName':'$T','Key':" + key(i) + "}}");
    assertAnswered(send(target, "TransactGetItems", "{'TransactItems':[" + gets + "]}"));
    String updates = join(ITEMS, i -> "{'Update':{" + increment(i) + "}}");
    assertAnswered(send(target, "TransactWriteItems", "{'TransactItems':[" + updates + "]}"));
  }

  /** Sends a request per item at once. Some may be refused, but not when they come alone. */
  private void overload(String operation, IntFunction<String> body) throws Exception {
    ExecutorService threads = Executors.newCachedThreadPool();
    try {
      List<Callable<Integer>> calls =
          IntStream.range(0, ITEMS)
              .<Callable<Integer>>mapToObj(
                  i -> () -> send(target, operation, body.apply(i)).statusCode())
              .toList();
      for (Future<Integer> status : threads.invokeAll(calls)) {
        assertTrue(Set.of(200, 503).contains(status.get()), operation + ": " + status.get());
      }
    } finally {
      threads.shutdownNow();
    }
    Workloads.await(
        operation + " succeeds", () -> send(target, operation, body.apply(0)).statusCode() == 200);
  }

  private static void assertAnswered(HttpResponse<String> response) {
    assertTrue(
        response.statusCode() == 200 || response.body().contains("a larger heap"), response::body);
  }

  private void readStream() throws Exception {
    String stream = "'StreamArn':'" + member(describe(target), "LatestStreamArn") + "'";
    String shards = ok(target, "DescribeStream", "{" + stream + "}");
    for (String shard : shards.split("(?=\"ShardId\")")) {
      if (shard.startsWith("\"ShardId\"")) {
        String position =
            "'ShardIteratorType':'TRIM_HORIZON','ShardId':'" + member(shard, "ShardId") + "'";
        String iterator =
            member(
                ok(target, "GetShardIterator", "{" + stream + "," + position + "}"),
                "ShardIterator");
        overload("GetRecords", i -> "{'ShardIterator':'" + iterator + "'}");
      }
    }
  }

  private void assertCopied(String copy) throws Exception {
    for (int i = 0; i < ITEMS; i++) {
      String item = ok(target, "GetItem", "{'TableName':'" + copy + "','Key':" + key(i) + "}");
      assertTrue(item.endsWith("\"v\":" + value + "}}"), "item " + i + " of " + copy);
    }
  }

  private void awaitActive(RawClient client) throws Exception {
    Workloads.await(
        table + " is active", () -> !describe(client).matches(".*Status\":\"\\w+ING\".*"));
  }

  private String describe(RawClient client) throws Exception {
    return ok(client, "DescribeTable", "{'TableName':'$T'}");
  }

  private String ok(RawClient client, String operation, String body) throws Exception {
    HttpResponse<String> response = send(client, operation, body);
    assertEquals(200, response.statusCode(), response::body);
    return response.body();
  }

  private HttpResponse<String> send(RawClient client, String operation, String body)
      throws Exception {
    return client.send(operation, body.replace('\'', '"').replace("$T", table));
  }

  private static String member(String json, String name) {
    return json.replaceFirst("(?s).*?\"" + name + "\":\"([^\"]*)\".*", "$1");
  }

  private static String increment(int item) {
    return "'TableName':'$T','UpdateExpression':'ADD n :one','ExpressionAttributeValues':{':one':{'N':'1'}},'Key':"
        + key(item);
  }

  private static String key(int item) {
    return "{'k':{'N':'" + item + "'}}";
  }

  static String join(int count, IntFunction<String> element) {
    return IntStream.range(0, count).mapToObj(element).collect(Collectors.joining(","));
  }
}
