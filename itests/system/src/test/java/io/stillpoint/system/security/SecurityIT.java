package io.stillpoint.system.security;

import static io.stillpoint.system.security.SecuredServer.ACCOUNT;
import static io.stillpoint.system.security.SecuredServer.OTHER_ACCOUNT;
import static io.stillpoint.system.security.SecuredServer.PLANTED;
import static io.stillpoint.system.security.SecuredServer.ROLES;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stillpoint.system.Waits;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import java.util.zip.GZIPOutputStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import software.amazon.awssdk.auth.credentials.AwsBasicCredentials;
import software.amazon.awssdk.auth.credentials.StaticCredentialsProvider;
import software.amazon.awssdk.core.interceptor.Context;
import software.amazon.awssdk.core.interceptor.ExecutionAttributes;
import software.amazon.awssdk.core.interceptor.ExecutionInterceptor;
import software.amazon.awssdk.core.sync.RequestBody;
import software.amazon.awssdk.http.SdkHttpRequest;
import software.amazon.awssdk.http.auth.aws.signer.AwsV4HttpSigner;
import software.amazon.awssdk.identity.spi.AwsCredentialsIdentity;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.services.dynamodb.DynamoDbClient;
import software.amazon.awssdk.services.dynamodb.model.AttributeValue;
import software.amazon.awssdk.services.dynamodb.model.GetItemResponse;

/** Attacks every operation of the API, and then searches the server's output for secrets. */
@Tag("DDB-10")
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class SecurityIT {
  private static final String INVALID = "InvalidSignature";
  private static final String DENIED = "AccessDenied";

  @TempDir static Path data;
  private static SecuredServer server;

  @BeforeAll
  static void start() throws Exception {
    server = new SecuredServer(data);
    server.createKeys();
    server.createResources();
  }

  @AfterAll
  static void stop() {
    if (server != null) {
      server.close();
    }
  }

  private static AwsCredentialsIdentity key(String name) {
    return server.keys.get(name);
  }

  @TestFactory
  Stream<DynamicTest> everyOperationIsProtected() throws IOException {
    Map<String, List<Sample>> samples =
        Sample.load().stream().collect(Collectors.groupingBy(Sample::operation));
    for (String operation : server.targets.keySet()) {
      if (!samples.containsKey(operation)) {
        ApiRequest request = server.request(operation, "{}");
        assertAuthenticates(request);
        assertEquals(
            "UnknownOperation",
            request.signed(key("owner")).outcome(),
            operation + " needs a row in security/operations.tsv");
      }
    }
    return server.targets.keySet().stream()
        .flatMap(operation -> samples.getOrDefault(operation, List.of()).stream())
        .map(sample ->
            DynamicTest.dynamicTest(
                sample.operation() + " " + sample.body(),
                () -> {
                  ApiRequest request = server.request(sample.operation(), sample.body());
                  assertAuthenticates(request);
                  if (sample.namesResource()) {
                    assertGuardsResource(sample, request);
                  } else {
                    assertFiltersResponse(request);
                  }
                  assertRequiresRole(sample, request);
                }));
  }

  /** Waits for a line of the audit trail that has all the given fields. */
  private static void awaitAudited(String file, String... fields) {
    Waits.until(
        file + " has " + List.of(fields),
        () ->
            auditTrail(file).lines().anyMatch(line -> Stream.of(fields).allMatch(line::contains)));
  }

  private static String auditTrail(String file) {
    try {
      return Files.readString(data.resolve("log/" + file)).replace("\"", "");
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Runs first, because the other tests are a flood. */
  @Test
  @Order(0)
  @Tag("OPS-10")
  void auditsChangesDenialsAndSelectedDataRequests() throws Exception {
    String put = "{'TableName':'public','Item':{'k':{'N':'31415926'},'v':{'S':'private'}}}";
    ApiRequest delete = server.request("DeleteTable", "{'TableName':'hidden'}");
    String secret = key("owner").secretAccessKey();
    assertEquals("Validation", delete.signed(key("owner")).outcome());
    delete.signed(key("read-only")).withHeader("X-Forwarded-For", "a, 192.0.2.7").send();
    delete.signed(AwsCredentialsIdentity.create(key("admin").accessKeyId(), "wrong")).send();
    delete.signed(AwsCredentialsIdentity.create(secret.replace('/', 'x'), "mixed up")).send();
    delete.signed(key("revoked")).send();
    delete.signed(key("read-only")).withHeader("Content-Encoding", "gzip").send();
    server.request("PutItem", put).signed(key("read-only")).send();
    String statements =
        "[{'Statement':'DELETE FROM \\'public\\' WHERE k = 1'},{'Statement':'DELETE FROM hidden WHERE k = 1'}]}";
    server
        .request("BatchExecuteStatement", "{'Statements':" + statements)
        .signed(key("restricted"))
        .send();
    server
        .request("ExecuteTransaction", "{'TransactStatements':" + statements)
        .signed(key("restricted"))
        .send();
    server.asOwner("DeleteBackup", "{'BackupArn':'$ARN/backup/01700000000000-0123abcd'}");
    server.asOwner(
        "UpdateTable", "{'TableName':'absent','OnDemandThroughput':{'MaxReadRequestUnits':7}}");
    server.asOwner("PutItem", put);
    server.process.command("scr:list");
    server.process.shell("partiql:rnu \"SELECT * FROM hidden WHERE pk = 'a value'\"");
    for (String fields :
        List.of(
            "source:api,user:owner,address:127.0.0.1,action:CreateTable,resource:public,result:done",
            "action:CreateTable,resource:hidden|DeletionProtectionEnabled=true",
            "user:owner|DeleteTable,resource:hidden,result:failed,error:ValidationException",
            "user:read-only,address:127.0.0.1 for 192.0.2.7|resource:hidden,result:denied",
            "result:denied,error:InvalidSignatureException,claimedKey:admin",
            "claimedKey:(not a key ID)",
            "user:read-only|action:DeleteTable,result:failed,error:InternalServerError",
            "claimedKey:" + key("revoked").accessKeyId(),
            "user:read-only|PutItem,resource:public,result:denied,error:AccessDeniedException",
            "user:read-only|denial:denied because no identity policy allows it: dynamodb:PutItem on arn",
            "action:BatchExecuteStatement|result:denied,error:AccessDeniedException|PartiQLDelete on arn|table/hidden",
            "action:ExecuteTransaction|result:denied,error:AccessDeniedException|PartiQLDelete on arn|table/hidden",
            "action:UpdateTable|OnDemandThroughput(MaxReadRequestUnits=7)",
            "action:DeleteBackup|table/hidden/backup/01700000000000-0123abcd",
            "source:shell|action:key:revoke,resource:revoked,result:done",
            "source:shell|action:partiql:rnu,result:failed",
            "source:shell|action:scr:list,result:done")) {
      awaitAudited("audit.log", fields.split("\\|", -1));
    }
    assertEquals("", auditTrail("audit-data.log"));

    Files.writeString(
        data.resolve("etc/stillpoint.cfg"), "auditData=writes\n", StandardOpenOption.APPEND);
    awaitAudited("audit.log", "etc/stillpoint.cfg,result:started,detail:Changed keys: auditData}");
    awaitAudited("audit.log", "etc/stillpoint.cfg,result:done");
    Waits.until(
        "writes are audited",
        () -> server.asOwner("PutItem", put) != null && !auditTrail("audit-data.log").isEmpty());
    for (String verb : List.of("SELECT *", "DELETE")) {
      server.asOwner(
          "ExecuteStatement", "{'Statement':'" + verb + " FROM \\'public\\' WHERE k=31415926'}");
    }
    awaitAudited("audit-data.log", "user:owner", "action:PutItem,resource:public,result:done");
    String trail = auditTrail("audit.log") + auditTrail("audit-data.log");
    assertEquals(1, trail.lines().filter(line -> line.contains("action:ExecuteStatement")).count());
    assertFalse(trail.contains("31415926") || trail.contains("private"), trail);
  }

  private static void assertAuthenticates(ApiRequest request) {
    ApiRequest signed = request.signed(key("owner"));
    assertEquals("MissingAuthenticationToken", request.outcome());
    assertEquals(INVALID, signed.withBody(request.body() + " ").outcome(), "tampered body");
    assertEquals(
        INVALID,
        signed.withHeader("Content-Type", "application/json").outcome(),
        "tampered header");
    assertEquals(INVALID, request.signed(key("owner"), 16).outcome(), "expired");
    assertEquals("UnrecognizedClient", request.signed(key("revoked")).outcome());
  }

  private static void assertGuardsResource(Sample sample, ApiRequest request) {
    assertEquals(DENIED, request.signed(key("restricted")).outcome(), "outside the table patterns");
    String body = request.body();
    if (body.contains(ACCOUNT)) {
      // These samples also name one of the sender's tables, so they have two accounts.
      boolean mixed = sample.operation().matches("(Batch|Transact)(Get|Write)Items?");
      String refusal = mixed ? "from a single account" : DENIED;
      String response = request.signed(key("other")).send();
      assertTrue(response.contains(refusal), "ARN of another account: " + response);
    }

    // A name, or an ARN that is relabeled as the caller's, must not lead to the owner's resource.
    ApiRequest relabeled =
        request.withBody(body.replace(ACCOUNT, OTHER_ACCOUNT)).signed(key("other"));
    if (sample.operation().equals("CreateTable")) {
      assertTrue(relabeled.send().contains(OTHER_ACCOUNT + ":table/fresh"));
    } else {
      assertFindsNothing(relabeled);
    }
    String moved = body.replaceAll("table/hidden2?/", "table/public/");
    if (!moved.equals(body)) {
      assertFindsNothing(request.withBody(moved).signed(key("restricted")));
    }
  }

  private static void assertFindsNothing(ApiRequest request) {
    String response = request.send();
    assertTrue(
        response.matches(
            ".*(NotFound|exists only in AWS|Invalid ShardIterator|not configured for this account).*"),
        response);
  }

  private static void assertFiltersResponse(ApiRequest request) {
    for (String name : List.of("restricted", "other")) {
      String response = request.signed(key(name)).send();
      assertFalse(response.contains("hidden") || response.contains("__type"), response);
    }
  }

  private static void assertRequiresRole(Sample sample, ApiRequest request) {
    // A key with patterns may never import, since a bucket can hold exports of other tables.
    String sufficient = sample.operation().equals("ImportTable") ? "owner" : sample.role();
    for (String role : ROLES.subList(0, ROLES.indexOf(sample.role()))) {
      String response = request.signed(key(role)).send();
      assertTrue(
          response.contains(DENIED) && response.contains("no identity-based policy allows"),
          response);
    }
    if (!sufficient.equals(sample.role())) {
      assertEquals(DENIED, request.signed(key(sample.role())).outcome());
    }
    String outcome = request.signed(key(sufficient)).outcome();
    assertFalse(Set.of(DENIED, INVALID, "InternalServerError").contains(outcome), outcome);
  }

  @Test
  void filtersListsBeforePaging() {
    for (String operation :
        List.of("ListTables", "ListStreams", "ListBackups", "ListExports", "ListImports")) {
      assertTrue(server.asOwner(operation, "{}").contains("hidden"), operation);
    }
    assertEquals(
        "{\"TableNames\":[\"public\"]}",
        server.request("ListTables", "{'Limit':1}").signed(key("restricted")).send());
  }

  @Test
  void verifiesSignatureInQueryString() {
    ApiRequest request =
        server
            .request("ListTables", "{}")
            .with(head ->
                head.putRawQueryParameter("a", List.of("z *~+/", "b"))
                    .putRawQueryParameter("a-b", ""));
    assertEquals("OK", request.presigned(key("owner"), 50).outcome());
    assertEquals(INVALID, request.presigned(key("owner"), 0).withBody("{ }").outcome());
    ApiRequest expired = request.presigned(key("owner"), 61);
    assertEquals(INVALID, expired.outcome());
    assertEquals(
        INVALID,
        expired.with(head -> head.putRawQueryParameter("X-Amz-Expires", "7200")).outcome());
    assertEquals("UnrecognizedClient", request.presigned(key("revoked"), 0).outcome());
  }

  @Test
  void acceptsVariationsOfValidRequests() {
    ApiRequest request = server.request("ListTables", "{}");
    for (ApiRequest valid :
        List.of(
            request.signed(key("owner"), 14),
            request.signed(key("owner"), -14),
            request.signed(
                key("owner"),
                0,
                signing -> signing.putProperty(AwsV4HttpSigner.REGION_NAME, "eu-west-1")),
            request
                .with(head -> head.putHeader("X-Note", List.of("b   c", "a")))
                .signed(key("owner")),
            request.withBody("{" + " ".repeat(100_000) + "}").signed(key("owner")))) {
      assertEquals("OK", valid.outcome());
    }
  }

  @Test
  void rejectsSignaturesMadeForSomethingElse() {
    ApiRequest request = server.request("ListTables", "{}");
    String target = server.targets.get("DescribeLimits");
    for (ApiRequest invalid :
        List.of(
            request.signed(key("owner"), -17),
            request.signed(
                AwsCredentialsIdentity.create(
                    key("owner").accessKeyId(), key("other").secretAccessKey())),
            request.signed(
                key("owner"),
                0,
                signing -> signing.putProperty(AwsV4HttpSigner.SERVICE_SIGNING_NAME, "s3")),
            request.signed(key("owner")).withHeader("X-Amz-Target", target),
            request
                .with(head -> head.removeHeader("X-Amz-Target"))
                .signed(key("owner"))
                .withHeader("X-Amz-Target", target))) {
      assertEquals(INVALID, invalid.outcome());
    }
  }

  /** Each request also has the faults of those below it. TODAY stands for the current date. */
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "x|AWS4|Request is missing Authentication Token",
        "x|AWS4- Signature=1|'Credential' parameter. Authorization header requires 'SignedHeaders'",
        "x|AWS4-X Credential=a SignedHeaders=z;a Signature=1|ISO-8601",
        "20200101T000000Z|AWS4-X Credential=a SignedHeaders=z;a Signature=1|Signature expired",
        "30200101T000000Z|AWS4-X Credential=a SignedHeaders=z;a Signature=1|not yet current",
        "|AWS4-X Credential=a SignedHeaders=z;a Signature=1|must be a 'SignedHeader'",
        "|AWS4-X Credential=a SignedHeaders=z;host Signature=1|Unsupported AWS 'algorithm'",
        "|AWS4-HMAC-SHA256 Credential=a,SignedHeaders=z;host,Signature=1|exactly 5",
        "|AWS4-HMAC-SHA256 Credential=a/b/c/d/e,SignedHeaders=z;host,Signature=1|service: 'dynamodb'. Cred",
        "|AWS4-HMAC-SHA256 Credential=a/TODAY/c/dynamodb/aws4_request SignedHeaders=z;host Signature=1|token"
      },
      quoteCharacter = '"')
  void checksSignaturesInDynamoDbOrder(String date, String authorization, String message) {
    ApiRequest request = server.request("ListTables", "{}").signed(key("owner"));
    String now = request.head().firstMatchingHeader("X-Amz-Date").orElseThrow();
    request =
        request
            .withHeader("X-Amz-Date", date == null ? now : date)
            .withHeader("Authorization", authorization.replace("TODAY", now.substring(0, 8)));
    String response = request.send();
    assertTrue(response.contains(message), response);
    assertEquals(
        "UnknownOperation", request.withHeader("X-Amz-Target", "DynamoDB_20120810.No").outcome());
  }

  /** The SDK signs the compressed request, and verifies the checksum of the compressed response. */
  @Test
  @Tag("DDB-9")
  void servesCompressionToSignedRequestsOnly() {
    ApiRequest invalid = server.request("ListTables", "{}").withHeader("Content-Encoding", "gzip");
    assertEquals("InternalServerError", invalid.signed(key("owner")).outcome());
    assertEquals(INVALID, invalid.signed(key("owner")).withBody("{ }").outcome(), "not inflated");

    ExecutionInterceptor gzip =
        new ExecutionInterceptor() {
          @Override
          public SdkHttpRequest modifyHttpRequest(
              Context.ModifyHttpRequest context, ExecutionAttributes attributes) {
            return context
                .httpRequest()
                .copy(head ->
                    head.putHeader("Accept-Encoding", "gzip")
                        .putHeader("Content-Encoding", "gzip")
                        .putHeader("Content-Length", "" + gzip(context).length));
          }

          @Override
          public Optional<RequestBody> modifyHttpContent(
              Context.ModifyHttpRequest context, ExecutionAttributes attributes) {
            return Optional.of(RequestBody.fromBytes(gzip(context)));
          }
        };
    Map<String, AttributeValue> key = Map.of("k", AttributeValue.fromN("7"));
    Map<String, AttributeValue> item =
        Map.of("k", key.get("k"), "v", AttributeValue.fromS("x".repeat(9_000)));
    try (DynamoDbClient client =
        DynamoDbClient.builder()
            .endpointOverride(server.process.endpoint())
            .region(Region.US_EAST_1)
            .credentialsProvider(
                StaticCredentialsProvider.create(
                    AwsBasicCredentials.create(
                        key("owner").accessKeyId(), key("owner").secretAccessKey())))
            .overrideConfiguration(settings -> settings.addExecutionInterceptor(gzip))
            .build()) {
      client.putItem(put -> put.tableName("public").item(item));
      GetItemResponse read = client.getItem(get -> get.tableName("public").key(key));
      assertEquals(item, read.item());
      assertEquals(
          Optional.of("gzip"), read.sdkHttpResponse().firstMatchingHeader("Content-Encoding"));
    }
  }

  private static byte[] gzip(Context.ModifyHttpRequest context) {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    try (OutputStream out = new GZIPOutputStream(bytes)) {
      context.requestBody().orElseThrow().contentStreamProvider().newStream().transferTo(out);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return bytes.toByteArray();
  }

  @Test
  void buffersNoBodyWithoutValidKey() {
    ApiRequest request =
        server.request("ListTables", "{}" + " ".repeat(SecuredServer.MAX_QUEUED_BYTES));
    assertEquals("ServiceUnavailable", request.signed(key("owner")).outcome());
    assertEquals("MissingAuthenticationToken", request.outcome());
    assertEquals("UnrecognizedClient", request.signed(key("revoked")).outcome());
    assertEquals(INVALID, request.signed(key("owner"), 16).outcome());
  }

  @Test
  void rejectsTruncatedSignatures() {
    ApiRequest signed = server.request("ListTables", "{}").signed(key("owner"));
    for (String header : List.of("Authorization", "X-Amz-Date")) {
      String value = signed.head().firstMatchingHeader(header).orElseThrow();
      for (int length = 0; length < value.length(); length++) {
        String outcome = signed.withHeader(header, value.substring(0, length)).outcome();
        assertTrue(
            Set.of("MissingAuthenticationToken", "IncompleteSignature", INVALID).contains(outcome),
            outcome);
      }
    }
  }

  @Test
  @Tag("OPS-5")
  @Order(Integer.MAX_VALUE)
  void revealsNoSecret() throws Exception {
    Map<String, String> outputs = new TreeMap<>();
    ApiRequest request = server.request("ListTables", "{}");
    outputs.put(
        "secret as key ID", request.signed(AwsCredentialsIdentity.create(PLANTED, "x")).send());
    outputs.put(
        "secret as header",
        request.withHeader("Authorization", "AWS4-HMAC-SHA256 " + PLANTED).send());
    outputs.put(
        "secret as operation",
        request.withHeader("X-Amz-Target", "DynamoDB_20120810." + PLANTED).send());
    outputs.put(
        "shell",
        server.process.command(
            "key:list; key:list --json; backend:list --json; instance:diag unreachable; instance:diag literal"));
    String admin =
        Pattern.compile("console +(http\\S+)")
            .matcher(server.process.output())
            .results()
            .findFirst()
            .orElseThrow()
            .group(1);
    for (String path :
        List.of(
            "/",
            "/metrics",
            "/health/live",
            "/health/ready",
            "/api/requests",
            "/api/backends",
            "/api/tables",
            "/api/swaps",
            "/api/jobs",
            "/api/poller",
            "/api/health",
            "/api/metrics")) {
      HttpResponse<String> page =
          ApiRequest.exchange(HttpRequest.newBuilder(URI.create(admin).resolve(path)));
      assertEquals(200, page.statusCode(), path + ": " + page.body());
      outputs.put(path, page.body());
    }
    outputs.put("terminal", server.process.output());
    // Kill the server, so that no file disappears during the search.
    server.close();
    assertFalse(Files.exists(data.resolve("keys")), "the master key is configured");
    for (String folder : List.of("log", "data", "store")) {
      try (Stream<Path> files = Files.walk(data.resolve(folder))) {
        for (Path file : files.filter(Files::isRegularFile).toList()) {
          outputs.put(
              data.relativize(file).toString(),
              Files.readString(file, StandardCharsets.ISO_8859_1));
        }
      }
    }
    String log = outputs.get("log/stillpoint.log");
    assertTrue(log.contains("Slow request") && log.contains("literal"), log);
    assertTrue(outputs.get("log/audit.log").contains("key:create"));
    Stream.concat(
            Stream.of(PLANTED),
            server.keys.values().stream().map(AwsCredentialsIdentity::secretAccessKey))
        .forEach(
            secret -> outputs.forEach((place, text) -> assertFalse(text.contains(secret), place)));
  }
}
