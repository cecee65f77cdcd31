package io.stillpoint.engine.dynamodb.dispatch;

import io.stillpoint.engine.request.ApiOperation;
import io.stillpoint.protocol.json.Json;
import io.stillpoint.protocol.validation.Violation;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Supplier;

/**
 * A member of a request that names an existing or new table, or one of its streams.
 *
 * @param text the name or ARN, not yet validated
 * @param path supplies the member's place in the request, which only an error needs
 */
record TableMember(Kind kind, String text, Supplier<Violation.Path> path) {
  private static final List<String> READS = List.of("Get");
  private static final List<String> WRITES = List.of("ConditionCheck", "Put", "Delete", "Update");

  /** The groups of members whose ARNs DynamoDB refuses in the same way. */
  enum Kind {
    /** The table of an item operation, or of an action in a transaction. */
    ITEMS,
    /** A key of a batch's RequestItems. */
    BATCH,
    /** The table of an operation on the table itself. */
    TABLE,
    /** The ARN of a table or stream, for its tags or its policy. */
    RESOURCE,
    STREAM
  }

  /** Finds the members in a request that has not been validated. Skips those of a wrong type. */
  static List<TableMember> allOf(ApiOperation operation, Json.Obj body) {
    return switch (operation) {
      case GET_ITEM, PUT_ITEM, UPDATE_ITEM, DELETE_ITEM, QUERY, SCAN, SEARCH_VECTORS ->
          member(Kind.ITEMS, body, "TableName");
      case BATCH_GET_ITEM, BATCH_WRITE_ITEM -> ofBatch(body);
      case TRANSACT_GET_ITEMS -> ofTransaction(body, READS);
      case TRANSACT_WRITE_ITEMS -> ofTransaction(body, WRITES);
      case CREATE_TABLE,
          DESCRIBE_TABLE,
          UPDATE_TABLE,
          DELETE_TABLE,
          DESCRIBE_TIME_TO_LIVE,
          UPDATE_TIME_TO_LIVE,
          CREATE_BACKUP,
          DESCRIBE_CONTINUOUS_BACKUPS,
          UPDATE_CONTINUOUS_BACKUPS,
          DESCRIBE_CONTRIBUTOR_INSIGHTS,
          UPDATE_CONTRIBUTOR_INSIGHTS,
          LIST_CONTRIBUTOR_INSIGHTS,
          DESCRIBE_KINESIS_STREAMING_DESTINATION,
          ENABLE_KINESIS_STREAMING_DESTINATION,
          UPDATE_KINESIS_STREAMING_DESTINATION,
          DISABLE_KINESIS_STREAMING_DESTINATION,
          DESCRIBE_TABLE_REPLICA_AUTO_SCALING,
          UPDATE_TABLE_REPLICA_AUTO_SCALING ->
          member(Kind.TABLE, body, "TableName");
      case EXPORT_TABLE_TO_POINT_IN_TIME -> member(Kind.TABLE, body, "TableArn");
      case RESTORE_TABLE_TO_POINT_IN_TIME -> member(Kind.TABLE, body, "SourceTableArn");
      case IMPORT_TABLE ->
          body.get("TableCreationParameters") instanceof Json.Obj table
              ? member(Kind.TABLE, table, "TableName")
              : List.of();
      case LIST_TAGS_OF_RESOURCE,
          TAG_RESOURCE,
          UNTAG_RESOURCE,
          GET_RESOURCE_POLICY,
          PUT_RESOURCE_POLICY,
          DELETE_RESOURCE_POLICY ->
          member(Kind.RESOURCE, body, "ResourceArn");
      case DESCRIBE_STREAM, GET_SHARD_ITERATOR -> member(Kind.STREAM, body, "StreamArn");
      // Backups, exports, imports and iterators keep the region in which they were made, which
      // need not be the server's any more.
      case DESCRIBE_BACKUP,
          DELETE_BACKUP,
          RESTORE_TABLE_FROM_BACKUP,
          LIST_BACKUPS,
          DESCRIBE_EXPORT,
          LIST_EXPORTS,
          DESCRIBE_IMPORT,
          LIST_IMPORTS,
          GET_RECORDS ->
          List.of();
      // These take only names, or no table.
      case EXECUTE_STATEMENT,
          BATCH_EXECUTE_STATEMENT,
          EXECUTE_TRANSACTION,
          LIST_STREAMS,
          LIST_TABLES,
          DESCRIBE_ENDPOINTS,
          DESCRIBE_LIMITS,
          RESET ->
          List.of();
      // These never reach a table.
      case CREATE_GLOBAL_TABLE,
          DESCRIBE_GLOBAL_TABLE,
          UPDATE_GLOBAL_TABLE,
          LIST_GLOBAL_TABLES,
          DESCRIBE_GLOBAL_TABLE_SETTINGS,
          UPDATE_GLOBAL_TABLE_SETTINGS,
          START_BULK_PUT_ITEMS,
          DESCRIBE_BULK_OPERATION,
          CANCEL_BULK_OPERATION,
          LIST_BULK_OPERATIONS ->
          List.of();
    };
  }

  boolean isArn() {
    return text.startsWith("arn:");
  }

  private static Violation.Path path(String... names) {
    Violation.Path path = null;
    for (String name : names) {
      path =
          new Violation.Path(path, name, Character.toLowerCase(name.charAt(0)) + name.substring(1));
    }
    return Objects.requireNonNull(path);
  }

  private static List<TableMember> member(Kind kind, Json.Obj parent, String name) {
    return parent.get(name) instanceof Json.Str text
        ? List.of(new TableMember(kind, text.value(), () -> path(name)))
        : List.of();
  }

  private static List<TableMember> ofBatch(Json.Obj body) {
    List<TableMember> members = new ArrayList<>();
    if (body.get("RequestItems") instanceof Json.Obj tables) {
      for (String table : tables.members().keySet()) {
        members.add(new TableMember(Kind.BATCH, table, () -> path("RequestItems")));
      }
    }
    return members;
  }

  private static List<TableMember> ofTransaction(Json.Obj body, List<String> actions) {
    List<TableMember> members = new ArrayList<>();
    List<Json> items =
        body.get("TransactItems") instanceof Json.Arr all ? all.elements() : List.of();
    for (int i = 0; i < items.size(); i++) {
      int position = i + 1;
      for (String name : actions) {
        if (items.get(i) instanceof Json.Obj item
            && item.get(name) instanceof Json.Obj action
            && action.get("TableName") instanceof Json.Str table) {
          Supplier<Violation.Path> path =
              () -> path("TransactItems", position + ".member", name, "TableName");
          members.add(new TableMember(Kind.ITEMS, table.value(), path));
        }
      }
    }
    return members;
  }
}
