package io.stillpoint.system.security;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.stillpoint.fixtures.postgres.TestServer;
import io.stillpoint.system.PostgresServers;
import io.stillpoint.system.Waits;
import io.stillpoint.system.kill.ServerProcess;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.Signature;
import java.security.interfaces.RSAPublicKey;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import software.amazon.awssdk.auth.credentials.AwsBasicCredentials;
import software.amazon.awssdk.auth.credentials.AwsCredentials;
import software.amazon.awssdk.auth.credentials.AwsSessionCredentials;
import software.amazon.awssdk.auth.credentials.StaticCredentialsProvider;
import software.amazon.awssdk.http.apache5.Apache5HttpClient;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.services.sts.StsClient;
import software.amazon.awssdk.services.sts.auth.StsAssumeRoleCredentialsProvider;
import software.amazon.awssdk.services.sts.auth.StsWebIdentityTokenFileCredentialsProvider;
import software.amazon.awssdk.services.sts.model.InvalidIdentityTokenException;
import software.amazon.awssdk.services.sts.model.StsException;

/** Obtains sessions from one server with the AWS SDK's providers, and uses them on another. */
@Tag("IAM-4")
class TemporaryCredentialsIT {
  private static final String IAM = "arn:aws:iam::000000000000:";
  private static final String POLICY =
      """
      {"Version":"2012-10-17","Statement":{"Effect":"Allow","Action":"dynamodb:DescribeTable",
       "Resource":"arn:aws:dynamodb:*:*:table/${aws:PrincipalTag/tenant}"}}\
      """;
  private static final String TRUST =
      """
      {"Version":"2012-10-17","Statement":[
       {"Effect":"Allow","Action":["sts:AssumeRole","sts:TagSession"],
        "Principal":{"AWS":"arn:aws:iam::000000000000:user/app"}},
       {"Effect":"Allow","Action":"sts:AssumeRoleWithWebIdentity",
        "Principal":{"Federated":"arn:aws:iam::000000000000:oidc-provider/idp.test"},
        "Condition":{"StringEquals":{"idp.test:sub":"pod-7"}}}]}\
      """;

  /** No table exists, so this is the outcome of a request that is allowed. */
  private static final String ALLOWED = "ResourceNotFound";

  @TempDir static Path folder;
  private static final List<ServerProcess> SERVERS = new ArrayList<>();
  private static String database;
  private static KeyPair issuer;
  private static StsClient sts;

  @BeforeAll
  static void start() throws Exception {
    database = TestServer.createDatabase();
    issuer = KeyPairGenerator.getInstance("RSA").generateKeyPair();
    byte[] modulus = ((RSAPublicKey) issuer.getPublic()).getModulus().toByteArray();
    String jwks =
        "{\"keys\":[{\"kty\":\"RSA\",\"kid\":\"1\",\"e\":\"AQAB\",\"n\":\"%s\"}]}"
            .formatted(base64(Arrays.copyOfRange(modulus, 1, modulus.length)));
    ServerProcess first = startServer("a");
    JsonNode key = new ObjectMapper().readTree(first.command("key:create", "app", "--json"));
    first.command(
        "issuer:add", "https://idp.test", "--audience", "shop", "--jwks", file("jwks.json", jwks));
    first.command(
        "role:create",
        "shop",
        "--tag",
        "tenant=common",
        "--policy",
        file("policy.json", POLICY),
        "--trust",
        file("trust.json", TRUST));
    Files.copy(
        folder.resolve("a/keys/master.key"),
        Files.createDirectories(folder.resolve("b/keys")).resolve("master.key"));
    startServer("b");
    sts =
        StsClient.builder()
            .endpointOverride(first.endpoint())
            .region(Region.US_EAST_1)
            .httpClientBuilder(Apache5HttpClient.builder())
            .credentialsProvider(
                StaticCredentialsProvider.create(
                    AwsBasicCredentials.create(
                        key.get("accessKeyId").asText(), key.get("secretAccessKey").asText())))
            .build();
  }

  private static ServerProcess startServer(String name) throws Exception {
    ServerProcess server =
        ServerProcess.start(folder.resolve(name), PostgresServers.homeConfig(database));
    SERVERS.add(server);
    return server;
  }

  @AfterAll
  static void stop() {
    SERVERS.forEach(ServerProcess::close);
    TestServer.dropDatabase(database);
    if (sts != null) {
      sts.close();
    }
  }

  @Test
  void providerRefreshesAfterRevocation() throws Exception {
    try (StsAssumeRoleCredentialsProvider provider =
        StsAssumeRoleCredentialsProvider.builder()
            .stsClient(sts)
            // Every session is due for renewal at once.
            .staleTime(Duration.ofHours(1))
            .prefetchTime(Duration.ofHours(1))
            .refreshRequest(request ->
                request
                    .roleArn(IAM + "role/shop")
                    .roleSessionName("ada")
                    .policy(POLICY)
                    .tags(
                        software.amazon.awssdk.services.sts.model.Tag.builder()
                            .key("tenant")
                            .value("acme")
                            .build()))
            .build()) {
      AwsCredentials session = provider.resolveCredentials();
      await(ALLOWED, describe("acme").signed(session));
      assertEquals(ALLOWED, describe("acme").presigned(session, 0).outcome());
      assertEquals("AccessDenied", describe("common").signed(session).outcome());

      SERVERS.get(0).command("role:revoke-sessions", "shop");
      await("UnrecognizedClient", describe("acme").signed(session));
      Waits.until(
          "the provider has a new session",
          () -> describe("acme").signed(provider.resolveCredentials()).outcome().equals(ALLOWED));
    }
  }

  @Test
  void providerExchangesTokenFile() throws Exception {
    String token = token();
    try (StsWebIdentityTokenFileCredentialsProvider provider =
        StsWebIdentityTokenFileCredentialsProvider.builder()
            .stsClient(sts)
            .roleArn(IAM + "role/shop")
            .roleSessionName("web")
            .webIdentityTokenFile(Path.of(file("token", token + "\n")))
            .build()) {
      AwsSessionCredentials session = (AwsSessionCredentials) provider.resolveCredentials();
      await(ALLOWED, describe("common").signed(session));
      assertEquals(
          "arn:aws:sts::000000000000:assumed-role/shop/web",
          sts.getCallerIdentity(request ->
                  request.overrideConfiguration(call -> call.credentialsProvider(provider)))
              .arn());

      String logs = log("audit-data") + log("audit") + log("stillpoint");
      assertTrue(
          Stream.of("pod-7", "shop/web", session.accessKeyId()).allMatch(logs::contains), logs);
      assertTrue(
          Stream.of(token, session.secretAccessKey(), session.sessionToken())
              .noneMatch(logs::contains));
    }
  }

  @Test
  void sdkReadsErrorsAndTheTrailExplainsThem() throws IOException {
    assertThrows(
        InvalidIdentityTokenException.class,
        () ->
            sts.assumeRoleWithWebIdentity(request ->
                request
                    .roleArn(IAM + "role/shop")
                    .roleSessionName("web")
                    .webIdentityToken("x".repeat(20_000))));
    StsException denial =
        assertThrows(
            StsException.class,
            () ->
                sts.assumeRole(
                    request -> request.roleArn(IAM + "role/none").roleSessionName("ada")));
    assertEquals(
        "403 AccessDenied", denial.statusCode() + " " + denial.awsErrorDetails().errorCode());
    assertTrue(
        log("audit")
            .lines()
            .anyMatch(line ->
                line.contains(denial.requestId()) && line.contains("the role does not exist")),
        log("audit"));
  }

  private static ApiRequest describe(String table) {
    return ApiRequest.of(
        SERVERS.get(1).endpoint(),
        "DynamoDB_20120810.DescribeTable",
        "{'TableName':'" + table + "'}");
  }

  private static void await(String outcome, ApiRequest request) {
    Waits.until("the outcome is " + outcome, () -> request.outcome().equals(outcome));
  }

  private static String token() throws GeneralSecurityException {
    long expiry = Instant.now().plusSeconds(3600).getEpochSecond();
    String signed =
        Stream.of(
                "{'alg':'RS256','kid':'1'}",
                "{'iss':'https://idp.test','aud':'shop','sub':'pod-7','exp':" + expiry + "}")
            .map(json -> base64(json.replace("'", "\"").getBytes(StandardCharsets.UTF_8)))
            .collect(Collectors.joining("."));
    Signature rsa = Signature.getInstance("SHA256withRSA");
    rsa.initSign(issuer.getPrivate());
    rsa.update(signed.getBytes(StandardCharsets.UTF_8));
    return signed + "." + base64(rsa.sign());
  }

  private static String base64(byte[] bytes) {
    return Base64.getUrlEncoder().withoutPadding().encodeToString(bytes);
  }

  private static String file(String name, String content) throws IOException {
    return Files.writeString(folder.resolve(name), content).toString();
  }

  private static String log(String name) throws IOException {
    return Files.readString(folder.resolve("a/log/" + name + ".log"));
  }
}
