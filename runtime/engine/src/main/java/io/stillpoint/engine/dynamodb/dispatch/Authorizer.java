package io.stillpoint.engine.dynamodb.dispatch;

import static java.util.Objects.requireNonNull;

import io.stillpoint.engine.dynamodb.Call;
import io.stillpoint.engine.request.ApiOperation;
import io.stillpoint.engine.request.Caller;
import io.stillpoint.engine.request.Grant;
import io.stillpoint.protocol.error.ErrorType;
import io.stillpoint.protocol.error.ServiceException;
import io.stillpoint.protocol.model.TableRef;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Decides whether a caller may run a call. Every request passes here before it is admitted. */
final class Authorizer {
  private Authorizer() {}

  /**
   * Checks the caller's role, account and table patterns. A request that names several tables is
   * denied as a whole.
   *
   * @throws ServiceException ACCESS_DENIED
   */
  static void check(Caller caller, @Nullable ApiOperation operation, Call call) {
    Grant grant = caller.grant();
    if (grant == null) {
      // The server has no access keys.
      return;
    }
    if (!grant.role().includes(requireNonNull(operation).role()) && !call.isReadOnly()) {
      throw denied(caller, operation, "because its role is " + grant.role());
    }
    List<TableRef> resources = call.resources();
    boolean needsAllTables =
        switch (operation.scope()) {
          case TABLES -> resources.isEmpty();
          case BUCKET -> true;
          case ACCOUNT -> false;
        };
    if (needsAllTables && !grant.tablePatterns().isEmpty()) {
      throw denied(caller, operation, "because it is limited to specific tables");
    }
    for (TableRef table : resources) {
      boolean foreign = table.account() != null && !table.account().equals(caller.account());
      if (foreign || !grant.covers(table.name())) {
        throw denied(caller, operation, "on resource: " + table.requested());
      }
    }
  }

  private static ServiceException denied(Caller caller, ApiOperation operation, String detail) {
    return new ServiceException(
        ErrorType.ACCESS_DENIED,
        "User: arn:aws:iam::%s:user/%s is not authorized to perform: dynamodb:%s %s"
            .formatted(
                caller.account(),
                requireNonNull(caller.grant()).keyName(),
                operation.apiName(),
                detail));
  }
}
