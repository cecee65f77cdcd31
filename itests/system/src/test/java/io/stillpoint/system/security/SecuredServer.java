package io.stillpoint.system.security;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.stillpoint.system.Waits;
import io.stillpoint.system.kill.ServerProcess;
import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import software.amazon.awssdk.identity.spi.AwsCredentialsIdentity;

/**
 * Runs a server with access keys and a resource of each kind. Its configuration exists before the
 * first start, uses environment variables and lacks the default instance.
 */
final class SecuredServer implements AutoCloseable {
  static final String ACCOUNT = "111111111111";
  static final String OTHER_ACCOUNT = "222222222222";
  static final int MAX_QUEUED_BYTES = 1 << 20;

  /** In ascending order. Each is also the name of a key that has the role. */
  static final List<String> ROLES = List.of("read-only", "read-write", "admin");

  /** Serves as the master key and as every configured password. */
  static final String PLANTED = "planted-0123456789-0123456789-0123456789";

  private static final ObjectMapper JSON = new ObjectMapper();
  private static final String SCHEMA =
      "'BillingMode':'PAY_PER_REQUEST','KeySchema':[{'AttributeName':'k','KeyType':'HASH'}],'AttributeDefinitions':[{'AttributeName':'k','AttributeType':'N'}],"
          + "'VectorIndexes':[{'IndexName':'near','VectorAttribute':{'AttributeName':'e'},'Dimensions':1,'DistanceFunction':'COSINE','Projection':{'ProjectionType':'ALL'}}]";

  final ServerProcess process;
  final Map<String, AwsCredentialsIdentity> keys = new HashMap<>();

  /** The X-Amz-Target header of each operation that the engine knows. */
  final Map<String, String> targets = new TreeMap<>();

  private final Map<String, String> placeholders =
      new HashMap<>(Map.of("$NAME", "hidden", "$NEW", "fresh"));

  SecuredServer(Path data) throws Exception {
    loadOperations();
    Path etc = Files.createDirectories(data.resolve("etc"));
    Files.write(
        etc.resolve("stillpoint.cfg"),
        List.of("masterKey=env:PLANTED", "slowRequestMillis=${env:NOT_SET:-1}"));
    Files.writeString(etc.resolve("io.stillpoint.http.cfg"), "maxQueuedBytes=" + MAX_QUEUED_BYTES);
    Files.write(
        etc.resolve("io.stillpoint.backup.cfg"),
        List.of("bucket.files.location=files", "bucket.files.accounts=${env:ACCOUNT}"));
    for (Map.Entry<String, String> password :
        Map.of("unreachable", "env:PLANTED", "literal", PLANTED).entrySet()) {
      Files.write(
          etc.resolve("io.stillpoint.postgres-" + password.getKey() + ".cfg"),
          List.of(
              "instance=" + password.getKey(),
              "host=127.0.0.1",
              "port=1",
              "database=none",
              "user=none",
              "password=" + password.getValue()));
    }
    Files.writeString(
        Files.createDirectory(data.resolve("files")).resolve("items.json"),
        "{\"Item\":{\"k\":{\"N\":\"1\"}}}\n");
    process =
        ServerProcess.start(
            data,
            List.of(),
            Map.of("PLANTED", PLANTED, "ACCOUNT", ACCOUNT, "STILLPOINT_ADMIN_PORT", "0"));
  }

  /** Reads the engine's own list, outside of which no operation can be registered. */
  private void loadOperations() throws Exception {
    Path jar =
        Path.of(
            System.getProperty("stillpoint.distribution"),
            "bundles/3-engine/stillpoint-engine.jar");
    try (URLClassLoader loader = new URLClassLoader(new URL[] {jar.toUri().toURL()}, null)) {
      Class<?> type = loader.loadClass("io.stillpoint.engine.request.ApiOperation");
      for (Object operation : type.getEnumConstants()) {
        String name = (String) type.getMethod("apiName").invoke(operation);
        targets.put(name, type.getMethod("targetPrefix").invoke(operation) + name);
      }
      // It exists only with --dev. ResetIT checks who may call it.
      targets.remove("Reset");
    }
  }

  void createKeys() throws Exception {
    List<String> arguments =
        new ArrayList<>(
            List.of(
                "owner",
                "revoked",
                "restricted --tables=public*",
                "other --account=" + OTHER_ACCOUNT));
    ROLES.forEach(
        role -> arguments.add(role + " --role=" + role + " --tables=hidden*,public*,fresh"));
    String commands =
        arguments.stream()
            .map(each -> "key:create --json --account=" + ACCOUNT + " " + each)
            .collect(Collectors.joining("; "));
    for (String line : process.command(commands).lines().toList()) {
      addKey(line);
    }
    assertEquals("OK", request("ListTables", "{}").signed(keys.get("revoked")).outcome());
    process.command("key:revoke", "revoked");
  }

  /** Remembers the key that {@code key:create --json} has printed. */
  void addKey(String output) throws IOException {
    JsonNode key = JSON.readTree(output);
    keys.put(
        key.get("name").asText(),
        AwsCredentialsIdentity.create(
            key.get("accessKeyId").asText(), key.get("secretAccessKey").asText()));
  }

  void createResources() throws IOException {
    remember("$PUBLIC_ARN", "TableArn", "CreateTable", "{'TableName':'public'," + SCHEMA + "}");
    remember(
        "$ARN",
        "TableArn",
        "CreateTable",
        "{'TableName':'$NAME','DeletionProtectionEnabled':true,'StreamSpecification':{'StreamEnabled':true,'StreamViewType':'NEW_IMAGE'},"
            + SCHEMA
            + "}");
    for (String table : List.of("public", "hidden")) {
      awaitStatus("ACTIVE", "DescribeTable", "{'TableName':'" + table + "'}");
    }
    remember("$STREAM", "LatestStreamArn", "DescribeTable", "{'TableName':'$NAME'}");
    Waits.until(
        "the stream has shards",
        () -> asOwner("DescribeStream", "{'StreamArn':'$STREAM'}").contains("ShardId"));
    remember("$SHARD", "ShardId", "DescribeStream", "{'StreamArn':'$STREAM'}");
    remember(
        "$ITERATOR",
        "ShardIterator",
        "GetShardIterator",
        "{'StreamArn':'$STREAM','ShardId':'$SHARD','ShardIteratorType':'LATEST'}");
    remember("$BACKUP", "BackupArn", "CreateBackup", "{'TableName':'$NAME','BackupName':'first'}");
    remember(
        "$SPARE_BACKUP", "BackupArn", "CreateBackup", "{'TableName':'$NAME','BackupName':'spare'}");
    remember(
        "$PUBLIC_BACKUP",
        "BackupArn",
        "CreateBackup",
        "{'TableName':'$PUBLIC_ARN','BackupName':'first'}");
    remember(
        "$EXPORT",
        "ExportArn",
        "ExportTableToPointInTime",
        "{'TableArn':'$ARN','S3Bucket':'files'}");
    remember(
        "$IMPORT",
        "ImportArn",
        "ImportTable",
        "{'S3BucketSource':{'S3Bucket':'files','S3KeyPrefix':'items'},'InputFormat':'DYNAMODB_JSON','TableCreationParameters':{'TableName':'hidden2',"
            + SCHEMA
            + "}}");
    // While these jobs run, their tables and backups refuse changes as being in use.
    for (String backup : List.of("$BACKUP", "$SPARE_BACKUP", "$PUBLIC_BACKUP")) {
      awaitStatus("AVAILABLE", "DescribeBackup", "{'BackupArn':'" + backup + "'}");
    }
    awaitStatus("COMPLETED", "DescribeExport", "{'ExportArn':'$EXPORT'}");
    awaitStatus("COMPLETED", "DescribeImport", "{'ImportArn':'$IMPORT'}");
  }

  private void awaitStatus(String status, String operation, String body) {
    Waits.until(
        operation + " " + body + " says " + status,
        () -> asOwner(operation, body).contains("Status\":\"" + status + '"'));
  }

  private void remember(String placeholder, String member, String operation, String body)
      throws IOException {
    String response = asOwner(operation, body);
    JsonNode value = JSON.readTree(response).findValue(member);
    assertNotNull(value, response);
    placeholders.put(placeholder, value.asText());
  }

  /** Sends a request with an unrestricted admin key, and returns the response. */
  String asOwner(String operation, String body) {
    return request(operation, body).signed(keys.get("owner")).send();
  }

  /** Builds an unsigned request, filling in the placeholders. */
  ApiRequest request(String operation, String body) {
    return ApiRequest.of(
        process.endpoint(),
        targets.get(operation),
        Pattern.compile("\\$[A-Z_]+")
            .matcher(body)
            .replaceAll(name -> placeholders.get(name.group())));
  }

  @Override
  public void close() {
    process.close();
  }
}
