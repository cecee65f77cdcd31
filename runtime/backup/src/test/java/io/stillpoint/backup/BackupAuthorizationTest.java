package io.stillpoint.backup;

import static io.stillpoint.engine.dynamodb.dispatch.PolicyClients.ALLOW_ALL;
import static io.stillpoint.engine.dynamodb.dispatch.PolicyClients.RED;
import static io.stillpoint.engine.dynamodb.dispatch.PolicyClients.TABLES;
import static io.stillpoint.engine.dynamodb.dispatch.PolicyClients.as;
import static io.stillpoint.engine.dynamodb.dispatch.PolicyClients.assertAllowed;
import static io.stillpoint.engine.dynamodb.dispatch.PolicyClients.assertDenied;
import static io.stillpoint.engine.dynamodb.dispatch.PolicyClients.conditional;
import static io.stillpoint.engine.dynamodb.dispatch.PolicyClients.statement;
import static io.stillpoint.engine.dynamodb.dispatch.PolicyClients.tagging;
import static io.stillpoint.engine.dynamodb.dispatch.PolicyClients.with;
import static io.stillpoint.engine.testing.Waits.await;

import io.stillpoint.engine.access.BuiltInPolicies;
import io.stillpoint.engine.dynamodb.dispatch.Client;
import io.stillpoint.engine.request.Caller;
import io.stillpoint.engine.request.Role;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests what backups, restores, exports and imports require of a policy. */
@Tag("IAM-2")
class BackupAuthorizationTest extends BackupFixture {
  private static final String ARN = TABLES + "Music";
  private static final String NAME = "{'TableName':'Music'}";
  private static final String BACKUP = "{'TableName':'Music','BackupName':'test'}";

  @BeforeEach
  void createTable() {
    server.createTable("Music", 1, 1);
  }

  private Client allExcept(String action, String resource) {
    return with(server.client, ALLOW_ALL, statement("Deny", action, resource));
  }

  @ParameterizedTest
  @CsvSource({
    "ListBackups, TableName, /backup/*",
    "ListExports, TableArn, ''",
    "ListImports, TableArn, ''"
  })
  void judgesListingByTheTableThatItNames(String action, String member, String path) {
    String request = "{'" + member + "':'" + ARN + "'}";
    assertDenied(allExcept(action, ARN + path), action, request);
    Client limited = with(server.client, statement("Allow", action, ARN + path));
    assertAllowed(limited, action, request);
    assertDenied(limited, action, request.replace("Music", "Other"));
    assertDenied(limited, action, "{}");
  }

  @Test
  void needsSourceAndTargetToRestore() {
    String arn = values("BackupArn", server.client.ok("CreateBackup", BACKUP)).get(0);
    server.awaitIdle();
    String request = "{'TargetTableName':'Copy','BackupArn':'" + arn + "'}";
    for (String action : List.of("DescribeBackup", "DeleteBackup", "RestoreTableFromBackup")) {
      assertDenied(allExcept(action, arn), action, request.replace("us-east-1", "eu-west-1"));
    }
    assertDenied(allExcept("Restore*", TABLES + "Copy"), "RestoreTableFromBackup", request);
    assertDenied(allExcept("PutItem", TABLES + "Copy"), "RestoreTableFromBackup", request);
    assertAllowed(allExcept("*", ARN), "RestoreTableFromBackup", request);
    server.awaitIdle();
  }

  @Test
  void importsOnlyForThoseWhoMayReadAllTables() {
    String request =
        "{'S3BucketSource':{'S3Bucket':'files'},'InputFormat':'DYNAMODB_JSON','TableCreationParameters':{'TableName':'Copy',"
            + BackupServer.SCHEMA
            + "}}";
    assertDenied(allExcept("*", ARN), "ImportTable", request);
    assertDenied(allExcept("ImportTable", TABLES + "Copy"), "ImportTable", request);
    assertDenied(
        as(
            server.client,
            BuiltInPolicies.principal(Caller.DEFAULT_ACCOUNT, "key", Role.ADMIN, List.of("*"))),
        "ImportTable",
        request);
    server.client.ok("ExportTableToPointInTime", "{'TableArn':'" + ARN + "','S3Bucket':'files'}");
    server.awaitIdle();
    assertAllowed(allExcept("DeleteTable", "*"), "ImportTable", request);
    server.awaitIdle();
  }

  @Test
  void judgesSourcesByTheirTagsEvenAfterDeletion() {
    server.client.ok("TagResource", tagging(ARN, "red"));
    server.client.ok(
        "UpdateContinuousBackups",
        "{'TableName':'Music','PointInTimeRecoverySpecification':{'PointInTimeRecoveryEnabled':true}}");
    await(
        "the table is restorable",
        () -> server.client.ok("DescribeContinuousBackups", NAME).contains("LatestRestorable"));
    Client notRed = with(server.client, ALLOW_ALL, conditional("Deny", RED));
    String restore =
        "{'SourceTableName':'Music','TargetTableName':'Copy','UseLatestRestorableTime':true}";
    assertDenied(notRed, "CreateBackup", BACKUP);
    assertDenied(
        notRed, "ExportTableToPointInTime", "{'TableArn':'" + ARN + "','S3Bucket':'files'}");
    assertDenied(notRed, "RestoreTableToPointInTime", restore);

    server.client.ok("DeleteTable", NAME);
    server.awaitAbsent("Music");
    assertDenied(notRed, "RestoreTableToPointInTime", restore);
  }
}
