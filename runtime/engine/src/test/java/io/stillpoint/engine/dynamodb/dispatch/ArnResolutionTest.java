package io.stillpoint.engine.dynamodb.dispatch;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stillpoint.engine.request.Envelope;
import io.stillpoint.engine.request.Request;
import io.stillpoint.engine.testing.TestBackend;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests that an ARN reaches a table only if its partition, region and account are the table's. */
@Tag("DDB-10")
class ArnResolutionTest {
  private static final String OWN = "arn:aws:dynamodb:us-east-1:000000000000:table/Music";
  private static final String IRISH = OWN.replace("us-east-1", "eu-west-1");
  private static final String FOREIGN = OWN.replace("000000000000", "111111111111");
  private static final String TABLE = "{'TableName':'%s'}";
  private static final String PUT = "{'TableName':'%s','Item':{'h':{'S':'a'}}}";
  private static final String STREAM = "%s/stream/2027-01-01T00:00:00.000";

  /** A valid request for each place in which an ARN can stand. */
  private static final Map<String, String> REQUESTS =
      Map.of(
          "DeleteTable",
          TABLE,
          "PutItem",
          PUT,
          "BatchWriteItem",
          "{'RequestItems':{'%s':[{'PutRequest':{'Item':{'h':{'S':'a'}}}}]}}",
          "TransactWriteItems",
          "{'TransactItems':[{'Put':" + PUT + "}]}",
          "TagResource",
          "{'ResourceArn':'%s','Tags':[{'Key':'a','Value':'b'}]}",
          "ListTagsOfResource",
          "{'ResourceArn':'" + STREAM + "'}",
          "DescribeStream",
          "{'StreamArn':'" + STREAM + "'}");

  private final TestBackend home = TestBackend.inMemory();
  private final TestBackend far = TestBackend.inMemory();
  private final ApiServer server = new ApiServer(home, home.coordination(), far.storage());
  private final Client client = server.client;

  @BeforeEach
  void createTable() {
    server.create("Music");
    server.awaitActive("Music");
  }

  @AfterEach
  void stop() {
    server.close();
    far.close();
    home.close();
  }

  @Test
  void refusesOtherRegionsAndPartitions() {
    assertAllFail("ValidationException", IRISH);
    assertAllFail("ValidationException", OWN.replace(":aws:", ":aws-cn:"));
  }

  @Test
  void deniesOtherAccountsWithoutKeysToo() {
    assertAllFail("AccessDeniedException", FOREIGN);
  }

  @Test
  void refusesTransactionAcrossAccounts() {
    assertEquals(
        "ValidationException: Invalid request! All tables in the request must be from a single account.",
        client.fails(
            "TransactWriteItems",
            "{'TransactItems':[{'Put':%s},{'Put':%s}]}"
                .formatted(PUT.formatted("Music"), PUT.formatted(FOREIGN).replace("'a'", "'b'"))));
    assertUntouched();
  }

  @Test
  void takesNoArnInStatements() {
    for (String arn : List.of(OWN, IRISH, FOREIGN)) {
      assertEquals(
          "ValidationException",
          client
              .send("ExecuteStatement", "{'Statement':'SELECT * FROM \\'" + arn + "\\''}")
              .type());
    }
  }

  @Test
  void acceptsRegionOfServerOrSignature() {
    Client irish = signingFor("eu-west-1");
    irish.ok("PutItem", PUT.formatted(OWN));
    irish.ok("PutItem", PUT.formatted(IRISH));
    signingFor("cn-north-1")
        .ok("PutItem", PUT.formatted("arn:aws-cn:dynamodb:cn-north-1:000000000000:table/Music"));
    assertEquals(
        "ValidationException: 1 validation error detected: Invalid AWS region in '" + IRISH + "'",
        signingFor("eu-west-2").fails("DeleteTable", TABLE.formatted(IRISH)));
  }

  private void assertAllFail(String type, String arn) {
    REQUESTS.forEach((operation, body) -> {
      String error = client.fails(operation, body.replace("%s", arn));
      assertTrue(error.startsWith(type), operation + ": " + error);
    });
    assertUntouched();
  }

  private void assertUntouched() {
    assertTrue(client.ok("Scan", TABLE.formatted(OWN)).contains("'Count':0"));
    assertEquals("{'Tags':[]}", client.ok("ListTagsOfResource", "{'ResourceArn':'" + OWN + "'}"));
  }

  private Client signingFor(String region) {
    return new Client((request, reply) ->
        client
            .handler()
            .handle(
                new Request(
                    request.caller(),
                    request.operation(),
                    request.body(),
                    request.id(),
                    new Signed(region)),
                reply));
  }

  /** The headers of an SDK whose key the server does not check. */
  private record Signed(String region) implements Envelope {
    @Override
    public List<String> headers(String name) {
      String authorization =
          "AWS4-HMAC-SHA256 Credential=any/20270101/%s/dynamodb/aws4_request, SignedHeaders=host, Signature=0"
              .formatted(region);
      return Stream.ofNullable(
              Map.of("authorization", authorization, "x-amz-date", "20270101T000000Z").get(name))
          .toList();
    }

    @Override
    public String query() {
      return "";
    }

    @Override
    public boolean isLoopback() {
      return true;
    }
  }
}
