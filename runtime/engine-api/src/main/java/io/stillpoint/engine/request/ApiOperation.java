package io.stillpoint.engine.request;

import java.util.Arrays;
import java.util.Map;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Every operation of DynamoDB and DynamoDB Streams, implemented or not, and the reset. The engine
 * refuses to register an operation that is not listed here.
 */
public enum ApiOperation {
  GET_ITEM("GetItem", Kind.READ),
  BATCH_GET_ITEM("BatchGetItem", Kind.READ),
  TRANSACT_GET_ITEMS("TransactGetItems", Kind.READ),
  QUERY("Query", Kind.READ),
  SCAN("Scan", Kind.READ),
  SEARCH_VECTORS("SearchVectors", Kind.READ),
  DESCRIBE_TABLE("DescribeTable", Kind.READ),
  DESCRIBE_TIME_TO_LIVE("DescribeTimeToLive", Kind.READ),
  DESCRIBE_CONTINUOUS_BACKUPS("DescribeContinuousBackups", Kind.READ),
  DESCRIBE_BACKUP("DescribeBackup", Kind.READ),
  DESCRIBE_EXPORT("DescribeExport", Kind.READ),
  DESCRIBE_IMPORT("DescribeImport", Kind.READ),
  DESCRIBE_CONTRIBUTOR_INSIGHTS("DescribeContributorInsights", Kind.READ),
  DESCRIBE_KINESIS_STREAMING_DESTINATION("DescribeKinesisStreamingDestination", Kind.READ),
  DESCRIBE_TABLE_REPLICA_AUTO_SCALING("DescribeTableReplicaAutoScaling", Kind.READ),
  DESCRIBE_GLOBAL_TABLE("DescribeGlobalTable", Kind.READ),
  DESCRIBE_GLOBAL_TABLE_SETTINGS("DescribeGlobalTableSettings", Kind.READ),
  DESCRIBE_BULK_OPERATION("DescribeBulkOperation", Kind.READ),
  GET_RESOURCE_POLICY("GetResourcePolicy", Kind.READ),
  LIST_TAGS_OF_RESOURCE("ListTagsOfResource", Kind.READ),
  DESCRIBE_STREAM("DescribeStream", Kind.READ),
  GET_SHARD_ITERATOR("GetShardIterator", Kind.READ),
  GET_RECORDS("GetRecords", Kind.READ),

  DESCRIBE_ENDPOINTS("DescribeEndpoints", Kind.READ),
  DESCRIBE_LIMITS("DescribeLimits", Kind.READ),
  LIST_TABLES("ListTables", Kind.READ),
  LIST_BACKUPS("ListBackups", Kind.READ),
  LIST_EXPORTS("ListExports", Kind.READ),
  LIST_IMPORTS("ListImports", Kind.READ),
  LIST_CONTRIBUTOR_INSIGHTS("ListContributorInsights", Kind.READ),
  LIST_GLOBAL_TABLES("ListGlobalTables", Kind.READ),
  LIST_BULK_OPERATIONS("ListBulkOperations", Kind.READ),
  LIST_STREAMS("ListStreams", Kind.READ),

  PUT_ITEM("PutItem", Kind.WRITE),
  UPDATE_ITEM("UpdateItem", Kind.WRITE),
  DELETE_ITEM("DeleteItem", Kind.WRITE),
  BATCH_WRITE_ITEM("BatchWriteItem", Kind.WRITE),
  TRANSACT_WRITE_ITEMS("TransactWriteItems", Kind.WRITE),
  EXECUTE_STATEMENT("ExecuteStatement", Kind.WRITE),
  BATCH_EXECUTE_STATEMENT("BatchExecuteStatement", Kind.WRITE),
  EXECUTE_TRANSACTION("ExecuteTransaction", Kind.WRITE),

  CREATE_TABLE("CreateTable", Kind.MANAGEMENT),
  UPDATE_TABLE("UpdateTable", Kind.MANAGEMENT),
  DELETE_TABLE("DeleteTable", Kind.MANAGEMENT),
  UPDATE_TIME_TO_LIVE("UpdateTimeToLive", Kind.MANAGEMENT),
  TAG_RESOURCE("TagResource", Kind.MANAGEMENT),
  UNTAG_RESOURCE("UntagResource", Kind.MANAGEMENT),
  CREATE_BACKUP("CreateBackup", Kind.MANAGEMENT),
  DELETE_BACKUP("DeleteBackup", Kind.MANAGEMENT),
  RESTORE_TABLE_FROM_BACKUP("RestoreTableFromBackup", Kind.MANAGEMENT),
  RESTORE_TABLE_TO_POINT_IN_TIME("RestoreTableToPointInTime", Kind.MANAGEMENT),
  UPDATE_CONTINUOUS_BACKUPS("UpdateContinuousBackups", Kind.MANAGEMENT),
  EXPORT_TABLE_TO_POINT_IN_TIME("ExportTableToPointInTime", Kind.MANAGEMENT),
  IMPORT_TABLE("ImportTable", Kind.MANAGEMENT),
  START_BULK_PUT_ITEMS("StartBulkPutItems", Kind.MANAGEMENT),
  CANCEL_BULK_OPERATION("CancelBulkOperation", Kind.MANAGEMENT),
  UPDATE_CONTRIBUTOR_INSIGHTS("UpdateContributorInsights", Kind.MANAGEMENT),
  PUT_RESOURCE_POLICY("PutResourcePolicy", Kind.MANAGEMENT),
  DELETE_RESOURCE_POLICY("DeleteResourcePolicy", Kind.MANAGEMENT),
  ENABLE_KINESIS_STREAMING_DESTINATION("EnableKinesisStreamingDestination", Kind.MANAGEMENT),
  DISABLE_KINESIS_STREAMING_DESTINATION("DisableKinesisStreamingDestination", Kind.MANAGEMENT),
  UPDATE_KINESIS_STREAMING_DESTINATION("UpdateKinesisStreamingDestination", Kind.MANAGEMENT),
  UPDATE_TABLE_REPLICA_AUTO_SCALING("UpdateTableReplicaAutoScaling", Kind.MANAGEMENT),
  CREATE_GLOBAL_TABLE("CreateGlobalTable", Kind.MANAGEMENT),
  UPDATE_GLOBAL_TABLE("UpdateGlobalTable", Kind.MANAGEMENT),
  UPDATE_GLOBAL_TABLE_SETTINGS("UpdateGlobalTableSettings", Kind.MANAGEMENT),

  /** Stillpoint's own: returns a development server to its seed. */
  RESET("Reset", Kind.MANAGEMENT);

  /** What an operation can change. Audits and throttles depend on this; authorization does not. */
  public enum Kind {
    /** Changes nothing. */
    READ,
    /** Can change items. A PartiQL request has this kind even if its statements only read. */
    WRITE,
    /** Changes tables, backups or their settings, or starts a job. */
    MANAGEMENT
  }

  /** The prefix of the X-Amz-Target header for DynamoDB. */
  public static final String TARGET_PREFIX = "DynamoDB_20120810.";

  private static final String STREAMS_TARGET_PREFIX = "DynamoDBStreams_20120810.";
  private static final Map<String, ApiOperation> BY_NAME =
      Arrays.stream(values()).collect(Collectors.toMap(ApiOperation::apiName, each -> each));

  private final String apiName;
  private final Kind kind;

  ApiOperation(String apiName, Kind kind) {
    this.apiName = apiName;
    this.kind = kind;
  }

  /** Returns the operation with a name such as {@code GetItem}, or null if there is none. */
  public static @Nullable ApiOperation find(String apiName) {
    return BY_NAME.get(apiName);
  }

  public String apiName() {
    return apiName;
  }

  public Kind kind() {
    return kind;
  }

  /** Returns the text that precedes the name in the X-Amz-Target header. */
  public String targetPrefix() {
    return switch (this) {
      case LIST_STREAMS, DESCRIBE_STREAM, GET_SHARD_ITERATOR, GET_RECORDS -> STREAMS_TARGET_PREFIX;
      case RESET -> "Stillpoint.";
      default -> TARGET_PREFIX;
    };
  }
}
