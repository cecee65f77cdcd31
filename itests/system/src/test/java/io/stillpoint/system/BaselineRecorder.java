package io.stillpoint.system;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static software.amazon.awssdk.services.dynamodb.model.AttributeValue.fromB;
import static software.amazon.awssdk.services.dynamodb.model.AttributeValue.fromBool;
import static software.amazon.awssdk.services.dynamodb.model.AttributeValue.fromBs;
import static software.amazon.awssdk.services.dynamodb.model.AttributeValue.fromL;
import static software.amazon.awssdk.services.dynamodb.model.AttributeValue.fromM;
import static software.amazon.awssdk.services.dynamodb.model.AttributeValue.fromN;
import static software.amazon.awssdk.services.dynamodb.model.AttributeValue.fromNs;
import static software.amazon.awssdk.services.dynamodb.model.AttributeValue.fromNul;
import static software.amazon.awssdk.services.dynamodb.model.AttributeValue.fromS;
import static software.amazon.awssdk.services.dynamodb.model.AttributeValue.fromSs;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.stillpoint.system.interop.Programs;
import io.stillpoint.system.kill.ServerProcess;
import io.stillpoint.system.kill.Workloads;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyPairGenerator;
import java.security.interfaces.RSAPublicKey;
import java.sql.DriverManager;
import java.time.Instant;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import software.amazon.awssdk.core.SdkBytes;
import software.amazon.awssdk.services.dynamodb.DynamoDbClient;
import software.amazon.awssdk.services.dynamodb.model.AttributeValue;
import software.amazon.awssdk.services.dynamodb.model.DescribeTableRequest;
import software.amazon.awssdk.services.dynamodb.model.TimeToLiveStatus;
import software.amazon.awssdk.services.dynamodb.model.TransactWriteItem;

/**
 * Fills the built server with sample data, and packs what the server has stored. {@link BaselineIT}
 * expects this sample in every release, so later versions may only add to it.
 */
record BaselineRecorder(ServerProcess server, DynamoDbClient client) {
  static final String DUMP = "database.dump";
  static final String CREDENTIALS = "credentials.json";
  static final String ISSUER = "https://issuer.example.org";

  private static final Path DISTRIBUTION = Path.of(System.getProperty("stillpoint.distribution"));
  private static final String SECOND = "data/second.db";
  private static final String MUSIC =
      """
      {"TableName": "Music", "BillingMode": "PAY_PER_REQUEST",
       "KeySchema": [{"AttributeName": "artist", "KeyType": "HASH"}, {"AttributeName": "song", "KeyType": "RANGE"}],
       "AttributeDefinitions": [
         {"AttributeName": "artist", "AttributeType": "S"}, {"AttributeName": "song", "AttributeType": "N"},
         {"AttributeName": "year", "AttributeType": "N"}, {"AttributeName": "genre", "AttributeType": "S"},
         {"AttributeName": "cover", "AttributeType": "B"}],
       "LocalSecondaryIndexes": [
         {"IndexName": "local", "Projection": {"ProjectionType": "KEYS_ONLY"}, "KeySchema": [
           {"AttributeName": "artist", "KeyType": "HASH"}, {"AttributeName": "year", "KeyType": "RANGE"}]}],
       "GlobalSecondaryIndexes": [
         {"IndexName": "global", "Projection": {"ProjectionType": "ALL"}, "KeySchema": [
           {"AttributeName": "genre", "KeyType": "HASH"}, {"AttributeName": "year", "KeyType": "RANGE"}]},
         {"IndexName": "multi", "Projection": {"ProjectionType": "INCLUDE", "NonKeyAttributes": ["other"]},
          "KeySchema": [
           {"AttributeName": "genre", "KeyType": "HASH"}, {"AttributeName": "artist", "KeyType": "HASH"},
           {"AttributeName": "cover", "KeyType": "RANGE"}, {"AttributeName": "year", "KeyType": "RANGE"}]}],
       "VectorIndexes": [
         {"IndexName": "vector", "VectorAttribute": {"AttributeName": "sound"}, "Dimensions": 2,
          "DistanceFunction": "EUCLIDEAN", "Projection": {"ProjectionType": "KEYS_ONLY"}},
         {"IndexName": "dividedVector", "VectorAttribute": {"AttributeName": "sound"}, "Dimensions": 2,
          "DistanceFunction": "COSINE", "Projection": {"ProjectionType": "ALL"},
          "SearchSchema": [{"AttributeName": "genre", "SearchSchemaElementType": "HASH"}]}],
       "StreamSpecification": {"StreamEnabled": true, "StreamViewType": "NEW_AND_OLD_IMAGES"},
       "Tags": [{"Key": "team", "Value": "red"}]}
      """;
  private static final String MOVED =
      """
      {"TableName": "Moved", "ProvisionedThroughput": {"ReadCapacityUnits": 5, "WriteCapacityUnits": 5},
       "KeySchema": [{"AttributeName": "song", "KeyType": "HASH"}],
       "AttributeDefinitions": [{"AttributeName": "song", "AttributeType": "N"}]}
      """;
  private static final String POLICY =
      """
      {"Version": "2012-10-17", "Statement": [{"Effect": "Allow", "Action": "dynamodb:GetItem", "Resource": "*",
        "Condition": {"ForAllValues:StringEquals": {"dynamodb:LeadingKeys": "${aws:PrincipalTag/artist}"}}}]}
      """;
  private static final String TRUST =
      """
      {"Version": "2012-10-17", "Statement": [{"Effect": "Allow", "Action": "sts:AssumeRole",
        "Principal": {"AWS": "arn:aws:iam::000000000000:user/app"}}]}
      """;

  /** Writes {@code BACKEND.tar.gz} to a release's folder. SQLite's recording adds the API jar. */
  static void record(String backend, Path data, Path release) throws Exception {
    try (BaselineDatabase database = BaselineDatabase.create(backend);
        ServerProcess server = ServerProcess.start(data, List.of(), database.environment());
        DynamoDbClient client = SharedServer.client(server.endpoint())) {
      var recorder = new BaselineRecorder(server, client);
      recorder.addMusic();
      if (backend.equals("sqlite")) {
        recorder.addPluginAndSwap();
        Path api = DISTRIBUTION.resolve("bundles/3-engine/stillpoint-api.jar");
        Files.copy(api, release.resolve(api.getFileName()));
      }
      recorder.addDeclarations();
      recorder.addCredentials();
      server.stopThroughScript();
      Files.writeString(data.resolve(DUMP), database.dump());
    }
    if (backend.equals("sqlite")) {
      // The compatibility check of instance:add leaves 13 MB of free pages that do not compress.
      try (var second = DriverManager.getConnection("jdbc:sqlite:" + data.resolve(SECOND));
          var statement = second.createStatement()) {
        statement.execute("VACUUM");
      }
    }
    var tar = new ProcessBuilder("tar", "-czf", release.resolve(backend + ".tar.gz").toString());
    tar.command().addAll(List.of("--owner=0", "--group=0", DUMP, CREDENTIALS));
    tar.command().addAll(List.of("data", "etc", "keys", "store"));
    Programs.run(tar.directory(data.toFile()));
  }

  /** Returns an item with attributes of all types, which expires in the year 2286. */
  static Map<String, AttributeValue> song(int number) {
    SdkBytes bytes = SdkBytes.fromByteArray(new byte[] {0, -1});
    Map<String, AttributeValue> other =
        Map.of(
            "ss", fromSs(List.of("é")),
            "ns", fromNs(List.of("1" + "0".repeat(100))),
            "bs", fromBs(List.of(bytes)),
            "true", fromBool(true),
            "null", fromNul(true));
    return Map.of(
        "artist", fromS("a"),
        "song", fromN("" + number),
        "year", fromN("-" + number + ".5"),
        "genre", fromS("g"),
        "cover", fromB(bytes),
        "expires", fromN("9999999999"),
        "sound", fromL(List.of(fromN("" + number), fromN("1"))),
        "other", fromM(other));
  }

  static Map<String, AttributeValue> key(String artist, int number) {
    return Map.of("artist", fromS(artist), "song", fromN("" + number));
  }

  /** Writes song 3 and deletes song 4, always with the same idempotency token. */
  static void transact(DynamoDbClient client) {
    client.transactWriteItems(r ->
        r.clientRequestToken("kept")
            .transactItems(
                TransactWriteItem.builder()
                    .put(put -> put.tableName("Music").item(song(3)))
                    .build(),
                TransactWriteItem.builder()
                    .delete(delete -> delete.tableName("Music").key(key("a", 4)))
                    .build()));
  }

  /** The backup and the archive's base copy have songs 1, 2 and 4. The log has the transaction. */
  private void addMusic() throws Exception {
    createTable("Music", MUSIC);
    client.updateTimeToLive(r ->
        r.tableName("Music")
            .timeToLiveSpecification(ttl -> ttl.enabled(true).attributeName("expires")));
    Waits.until(
        "TTL is enabled",
        () ->
            client
                    .describeTimeToLive(r -> r.tableName("Music"))
                    .timeToLiveDescription()
                    .timeToLiveStatus()
                == TimeToLiveStatus.ENABLED);
    List.of(1, 2, 4).forEach(n -> client.putItem(r -> r.tableName("Music").item(song(n))));
    server.command("backup:create Music --name kept");
    client.updateContinuousBackups(r ->
        r.tableName("Music")
            .pointInTimeRecoverySpecification(p -> p.pointInTimeRecoveryEnabled(true)));
    Waits.untilRestorable(client, "Music", Instant.now());
    transact(client);
    Waits.untilRestorable(client, "Music", Instant.now());
  }

  /** Leaves a swap after its cutover, with a write that the table's old copy must get. */
  private void addPluginAndSwap() throws Exception {
    server.command(
        "backend:install " + DISTRIBUTION.resolve("lib/examples/stillpoint-example-vendor.jar"));
    server.command("instance:add second --backend sqlite path=" + SECOND);
    createTable("Moved", MOVED);
    server.command("swap:start Moved --to second");
    server.command("swap:status Moved --wait");
    client.putItem(r -> r.tableName("Moved").item(song(1)));
    server.command("backup:create Moved");
  }

  private void addDeclarations() throws Exception {
    // Nothing listens on this port.
    server.command("trigger:create Music --url http://127.0.0.1:1/");
    server.command("setting:set", "account.*.maxTables=7");
    server.command("role:create fan --policy " + file(POLICY) + " --trust " + file(TRUST));
    var key = (RSAPublicKey) KeyPairGenerator.getInstance("RSA").generateKeyPair().getPublic();
    String modulus =
        Base64.getUrlEncoder().withoutPadding().encodeToString(key.getModulus().toByteArray());
    Path keys =
        file(
            "{\"keys\": [{\"kty\": \"RSA\", \"kid\": \"1\", \"e\": \"AQAB\", \"n\": \""
                + modulus
                + "\"}]}");
    server.command("issuer:add " + ISSUER + " --audience stillpoint --jwks " + keys);
  }

  private void addCredentials() throws Exception {
    ObjectNode credentials = JsonNodeFactory.instance.objectNode();
    create(credentials, "ada", "operator:create");
    create(credentials, "revoked", "key:create");
    server.command("key:revoke revoked");
    create(credentials, "fan", "key:create --role fan --tag artist=a");
    create(credentials, "app", "key:create");
    Files.writeString(server.data().resolve(CREDENTIALS), credentials.toPrettyString());
    Workloads.await("the saved state has the last key", () -> hasSavedKey("app"));
  }

  private void create(ObjectNode credentials, String name, String command) throws Exception {
    credentials.set(name, AdminClient.parse(server.command(command + " --json " + name)));
  }

  private boolean hasSavedKey(String name) throws Exception {
    Path folder = server.data().resolve("store/deployments");
    try (DirectoryStream<Path> states = Files.newDirectoryStream(folder, "*.json")) {
      String file = Files.readString(states.iterator().next());
      return AdminClient.parse(AdminClient.parse(file).get("content").asText())
          .path("keys")
          .has(name);
    }
  }

  private void createTable(String name, String request) throws Exception {
    var response = new RawClient(server.endpoint()).send("CreateTable", request);
    assertEquals(200, response.statusCode(), response.body());
    client
        .waiter()
        .waitUntilTableExists(
            DescribeTableRequest.builder().tableName(name).build(), Waits.fastPolling());
  }

  private Path file(String json) throws Exception {
    return Files.writeString(Files.createTempFile(server.data(), "", ".json"), json);
  }
}
