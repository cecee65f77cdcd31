package io.stillpoint.engine.dispatch;

import io.stillpoint.engine.dynamodb.Operation;
import io.stillpoint.engine.error.ErrorType;
import io.stillpoint.engine.error.ServiceException;
import java.util.Map;
import java.util.Set;

/**
 * Looks up operations by API name. An unimplemented operation fails with {@code
 * UnknownOperationException}, which SDKs and tools expect in that case; a {@code
 * ValidationException} would wrongly blame the parameters.
 */
final class OperationRegistry {
  /** DynamoDB operations that this version does not implement. */
  private static final Set<String> UNIMPLEMENTED =
      Set.of(
          "BatchExecuteStatement",
          "CreateBackup",
          "CreateGlobalTable",
          "DeleteBackup",
          "DeleteResourcePolicy",
          "DescribeBackup",
          "DescribeContributorInsights",
          "DescribeExport",
          "DescribeGlobalTable",
          "DescribeGlobalTableSettings",
          "DescribeImport",
          "DescribeKinesisStreamingDestination",
          "DescribeTableReplicaAutoScaling",
          "DisableKinesisStreamingDestination",
          "EnableKinesisStreamingDestination",
          "ExecuteStatement",
          "ExecuteTransaction",
          "ExportTableToPointInTime",
          "GetResourcePolicy",
          "ImportTable",
          "ListBackups",
          "ListContributorInsights",
          "ListExports",
          "ListGlobalTables",
          "ListImports",
          "PutResourcePolicy",
          "RestoreTableFromBackup",
          "RestoreTableToPointInTime",
          "TagResource",
          "UntagResource",
          "UpdateContinuousBackups",
          "UpdateContributorInsights",
          "UpdateGlobalTable",
          "UpdateGlobalTableSettings",
          "UpdateKinesisStreamingDestination",
          "UpdateTableReplicaAutoScaling",
          "UpdateTimeToLive");

  private final Map<String, Operation> operations;

  OperationRegistry(Map<String, Operation> operations) {
    this.operations = Map.copyOf(operations);
  }

  /**
   * Returns the operation with the given name.
   *
   * @throws ServiceException UNKNOWN_OPERATION if there is none
   */
  Operation get(String name) {
    Operation operation = operations.get(name);
    if (operation == null) {
      throw new ServiceException(
          ErrorType.UNKNOWN_OPERATION,
          UNIMPLEMENTED.contains(name) ? name + " is not supported by this version" : "");
    }
    return operation;
  }
}
