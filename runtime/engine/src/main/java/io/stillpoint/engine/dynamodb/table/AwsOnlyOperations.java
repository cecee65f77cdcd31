package io.stillpoint.engine.dynamodb.table;

import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.engine.catalog.CallContext;
import io.stillpoint.engine.catalog.TableInfo;
import io.stillpoint.engine.dynamodb.Access;
import io.stillpoint.engine.dynamodb.Call;
import io.stillpoint.engine.dynamodb.Operation;
import io.stillpoint.engine.request.Caller;
import io.stillpoint.protocol.error.ErrorType;
import io.stillpoint.protocol.error.ServiceException;
import io.stillpoint.protocol.json.Json;
import io.stillpoint.protocol.json.JsonWriter;
import io.stillpoint.protocol.model.AwsOnlyRequest;
import io.stillpoint.protocol.model.AwsOnlyRequest.Destination;
import io.stillpoint.protocol.model.TableRef;
import java.util.List;
import java.util.Map;
import java.util.function.Function;

/**
 * Implements the operations of global tables, Kinesis destinations and Contributor Insights, which
 * depend on other AWS services. Reads report the feature as off, so that tools that inspect every
 * setting of a table work. Attempts to enable a feature are rejected.
 */
public record AwsOnlyOperations(TableOperations tables) {
  private static final String TABLE = "TableName";
  private static final String GLOBAL_TABLE = "GlobalTableName";

  @FunctionalInterface
  private interface Handler {
    Bytes run(AwsOnlyRequest request, CallContext context);
  }

  /** Returns the operations by API name. */
  public Map<String, Operation> byName() {
    return Map.ofEntries(
        Map.entry("ListGlobalTables", AwsOnlyOperations::listGlobalTables),
        noGlobalTable("DescribeGlobalTable", GLOBAL_TABLE, ErrorType.GLOBAL_TABLE_NOT_FOUND),
        noGlobalTable(
            "DescribeGlobalTableSettings", GLOBAL_TABLE, ErrorType.GLOBAL_TABLE_NOT_FOUND),
        noGlobalTable("DescribeTableReplicaAutoScaling", TABLE, ErrorType.RESOURCE_NOT_FOUND),
        rejected("CreateGlobalTable", GLOBAL_TABLE),
        rejected("UpdateGlobalTable", GLOBAL_TABLE),
        rejected("UpdateGlobalTableSettings", GLOBAL_TABLE),
        rejected("UpdateTableReplicaAutoScaling", TABLE),
        operation("DescribeKinesisStreamingDestination", TABLE, this::describeKinesis),
        destination(
            "EnableKinesisStreamingDestination",
            _ -> unsupported("EnableKinesisStreamingDestination")),
        destination("UpdateKinesisStreamingDestination", AwsOnlyOperations::noDestinationToUpdate),
        destination(
            "DisableKinesisStreamingDestination", AwsOnlyOperations::noDestinationToDisable),
        Map.entry("ListContributorInsights", this::listInsights),
        operation("DescribeContributorInsights", TABLE, this::describeInsights),
        operation("UpdateContributorInsights", TABLE, this::updateInsights));
  }

  private Bytes describeKinesis(AwsOnlyRequest request, CallContext context) {
    TableInfo table = tables.find(request.table(), context);
    JsonWriter out = new JsonWriter().object().member(TABLE, table.name());
    return out.name("KinesisDataStreamDestinations").array().endArray().endObject().toBytes();
  }

  private Bytes describeInsights(AwsOnlyRequest request, CallContext context) {
    TableInfo table = tables.find(request.table(), context);
    String index = request.indexName();
    if (index != null && table.definition().index(index).isEmpty()) {
      throw new ServiceException(
          ErrorType.RESOURCE_NOT_FOUND,
          "Requested resource not found: Index: "
              + index
              + " not found for table: "
              + table.name());
    }
    JsonWriter out =
        new JsonWriter().object().member(TABLE, table.name()).member("IndexName", index);
    return out.member("ContributorInsightsStatus", "DISABLED").endObject().toBytes();
  }

  private Bytes updateInsights(AwsOnlyRequest request, CallContext context) {
    Bytes disabled = describeInsights(request, context);
    if (!"DISABLE".equals(request.action())) {
      throw unsupported("UpdateContributorInsights with an action other than DISABLE");
    }
    return disabled;
  }

  private static ServiceException unsupported(String subject) {
    return ServiceException.validation(
        subject + " is not supported: the feature exists only in AWS");
  }

  private static Call listGlobalTables(Caller caller, Json.Obj json) {
    AwsOnlyRequest.checkListing(json);
    return Call.control(Access.account("ListGlobalTables"), context -> emptyList("GlobalTables"));
  }

  private Call listInsights(Caller caller, Json.Obj json) {
    String action = "ListContributorInsights";
    TableRef table = AwsOnlyRequest.checkListing(json);
    // The answer tells whether the table exists, so the caller's policies must cover it.
    List<Access> accesses =
        table == null
            ? List.of(Access.account(action))
            : List.of(Access.account(action), Access.table(action, table));
    return Call.control(
        accesses,
        context -> {
          if (table != null) {
            tables.find(table, context);
          }
          return emptyList("ContributorInsightsSummaries");
        });
  }

  private static Bytes emptyList(String member) {
    return new JsonWriter().object().name(member).array().endArray().endObject().toBytes();
  }

  /** Returns an operation on a Kinesis destination, which fails once it has found the table. */
  private Map.Entry<String, Operation> destination(
      String name, Function<Destination, ServiceException> refusal) {
    return Map.entry(
        name,
        (caller, json) -> {
          Destination request = Destination.from(json);
          return Call.control(
              Access.table(name, request.table()),
              context -> {
                tables.find(request.table(), context);
                throw refusal.apply(request);
              });
        });
  }

  private static ServiceException noDestinationToUpdate(Destination request) {
    return invalidState(
        "No streaming destination with streamArn: %s found for table with tableName: %s"
            .formatted(request.streamArn(), request.table().name()));
  }

  private static ServiceException noDestinationToDisable(Destination request) {
    return invalidState("KinesisStreamingDestination must be ACTIVE to perform DISABLE operation.");
  }

  private static ServiceException invalidState(String reason) {
    return ServiceException.validation(
        "Table is not in a valid state to enable Kinesis Streaming Destination: " + reason);
  }

  private static Map.Entry<String, Operation> noGlobalTable(
      String name, String tableMember, ErrorType type) {
    return operation(
        name,
        tableMember,
        (request, context) -> {
          throw new ServiceException(
              type, "Global table with name: '" + request.table().name() + "' does not exist.");
        });
  }

  private static Map.Entry<String, Operation> rejected(String name, String tableMember) {
    return operation(
        name,
        tableMember,
        (request, context) -> {
          throw unsupported(name);
        });
  }

  private static Map.Entry<String, Operation> operation(
      String name, String tableMember, Handler handler) {
    return Map.entry(
        name,
        (caller, json) -> {
          AwsOnlyRequest request = AwsOnlyRequest.from(json, tableMember);
          String index = name.endsWith("ContributorInsights") ? request.indexName() : null;
          return Call.control(
              Access.index(name, request.table(), index), context -> handler.run(request, context));
        });
  }
}
