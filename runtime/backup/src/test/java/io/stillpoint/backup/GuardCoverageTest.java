package io.stillpoint.backup;

import static io.stillpoint.engine.dynamodb.dispatch.PolicyClients.ALLOW_ALL;
import static io.stillpoint.engine.dynamodb.dispatch.PolicyClients.TABLES;
import static io.stillpoint.engine.dynamodb.dispatch.PolicyClients.as;
import static io.stillpoint.engine.dynamodb.dispatch.PolicyClients.conditional;
import static io.stillpoint.engine.dynamodb.dispatch.PolicyClients.principal;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.stillpoint.engine.catalog.CallContext;
import io.stillpoint.engine.dynamodb.authorization.Authorizer;
import io.stillpoint.engine.dynamodb.dispatch.Client;
import io.stillpoint.engine.policy.ConditionKeys;
import io.stillpoint.engine.policy.Principal;
import io.stillpoint.engine.policy.RequestContext;
import io.stillpoint.engine.request.ApiOperation;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Tests that every operation, including any future one, shows its table to the request's guard. An
 * operation that looked the table up with a context of its own would not.
 */
@Tag("IAM-2")
class GuardCoverageTest extends BackupFixture {
  /** These use no existing table, are rejected before any lookup, or are not implemented. */
  private static final String EXEMPT =
      String.join(
          "|",
          "List(?!Tags|Contributor).*",
          "Describe(Limits|Endpoints|Backup|Export|Import)",
          "CreateTable|ImportTable|DeleteBackup|RestoreTableFromBackup|Reset",
          ".*(GlobalTable|AutoScaling|Bulk).*");

  /** Each operation ignores the members that it does not know. */
  private static final String MEMBERS =
      """
      'TableName':'Music','TableArn':'ARN','ResourceArn':'ARN','Key':KEY,'Item':KEY,
      'KeyConditions':{'k':{'ComparisonOperator':'EQ','AttributeValueList':[{'N':'1'}]}},
      SELECT,'Statements':[{SELECT}],'TransactStatements':[{SELECT}],
      'Tags':[{'Key':'a','Value':'b'}],'TagKeys':['a'],'DeletionProtectionEnabled':false,
      'TimeToLiveSpecification':{'Enabled':true,'AttributeName':'t'},
      'PointInTimeRecoverySpecification':{'PointInTimeRecoveryEnabled':true},
      'SourceTableName':'Music','TargetTableName':'Copy','UseLatestRestorableTime':true,
      'BackupName':'test','S3Bucket':'files','ContributorInsightsAction':'DISABLE','Policy':'{}'
      """;

  private final AtomicBoolean consulted = new AtomicBoolean();

  @Test
  void consultsGuardInEveryOperation() {
    String stream = createTableWithStream();
    Client client = as(server.client, deniedOnlyByGuard());
    List<String> unguarded = new ArrayList<>();
    for (ApiOperation operation : ApiOperation.values()) {
      if (!operation.apiName().matches(EXEMPT)) {

        String reply =
            client.send(operation.apiName(), "{" + members(operation) + "," + stream + "}").text();
        if (!consulted.getAndSet(false) || !reply.contains("explicit deny")) {
          unguarded.add(operation.apiName() + reply);
        }
      }
    }
    assertEquals(List.of(), unguarded, "[IAM-2/guarded]");
  }

  /**
   * Shows a forbidden tag to the guard. The decision by the cached definition sees it too, since
   * the guard would not repeat that one. Only the decision just before the call is an Allow.
   */
  private Principal deniedOnlyByGuard() {
    Principal app =
        principal(
            "app",
            ALLOW_ALL,
            conditional(
                "Deny",
                "'Null':{'aws:ResourceTag/team':'true','aws:PrincipalTag/denied':'false'},"
                    + "'StringEquals':{'stillpoint:TableName':'Music'}"));
    RequestContext tags =
        key -> {
          if (!key.startsWith(ConditionKeys.PRINCIPAL_TAG)) {
            return List.of();
          }
          boolean inGuard = isIn(CallContext.class, "authorize");
          if (inGuard) {
            consulted.set(true);
          }
          return inGuard || isIn(Authorizer.class, "check") ? List.of("yes") : List.of();
        };
    return new Principal(app.name(), app.arn(), app.policies(), tags);
  }

  private static boolean isIn(Class<?> type, String method) {
    return StackWalker.getInstance()
        .walk(frames ->
            frames.anyMatch(frame ->
                frame.getClassName().equals(type.getName())
                    && frame.getMethodName().equals(method)));
  }

  private static String members(ApiOperation operation) {
    String members =
        switch (operation) {
          case BATCH_GET_ITEM -> "'RequestItems':{'Music':{'Keys':[KEY]}}";
          case BATCH_WRITE_ITEM -> "'RequestItems':{'Music':[{'PutRequest':{'Item':KEY}}]}";
          case TRANSACT_GET_ITEMS -> "'TransactItems':[{'Get':{'TableName':'Music','Key':KEY}}]";
          case TRANSACT_WRITE_ITEMS -> "'TransactItems':[{'Put':{'TableName':'Music','Item':KEY}}]";
          case SEARCH_VECTORS ->
              "'TableName':'Music','IndexName':'any','TopK':1,'SearchVector':[{'N':'1'}]";
          default -> MEMBERS;
        };
    return members
        .replace("ARN", TABLES + "Music")
        .replace("KEY", "{'k':{'N':'1'}}")
        .replace("SELECT", "'Statement':'SELECT * FROM Music WHERE k = 1'");
  }

  /** Returns the members that the operations of streams need. */
  private String createTableWithStream() {
    String table =
        server.client.ok(
            "CreateTable",
            "{'TableName':'Music','StreamSpecification':{'StreamEnabled':true,'StreamViewType':'NEW_IMAGE'},"
                + BackupServer.SCHEMA
                + "}");
    server.engine.awaitStatus("Music", "ACTIVE");
    String stream = member("LatestStreamArn", table).replace("Latest", "");
    String shard =
        stream
            + ",'ShardIteratorType':'LATEST',"
            + member("ShardId", server.client.ok("DescribeStream", "{" + stream + "}"));
    return shard
        + ","
        + member("ShardIterator", server.client.ok("GetShardIterator", "{" + shard + "}"));
  }

  private static String member(String name, String response) {
    return "'" + name + "':'" + values(name, response).get(0) + "'";
  }
}
