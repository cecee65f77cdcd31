package io.stillpoint.engine.dynamodb.dispatch;

import static java.util.Objects.requireNonNull;

import io.stillpoint.engine.dynamodb.Call;
import io.stillpoint.engine.dynamodb.Operation;
import io.stillpoint.engine.dynamodb.auth.Authenticator;
import io.stillpoint.engine.request.ApiOperation;
import io.stillpoint.engine.request.Caller;
import io.stillpoint.engine.request.Envelope;
import io.stillpoint.protocol.error.ErrorType;
import io.stillpoint.protocol.error.ServiceException;
import io.stillpoint.protocol.json.Json;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Looks up operations by API name. An unimplemented operation fails with {@code
 * UnknownOperationException}, which SDKs and tools expect in that case; a {@code
 * ValidationException} would wrongly blame the parameters.
 */
public final class OperationRegistry {

  private final Map<String, Operation> operations;
  private final ArnResolver arns;

  public OperationRegistry(Map<String, Operation> operations, Supplier<String> region) {
    for (String name : operations.keySet()) {
      if (ApiOperation.find(name) == null) {
        throw new IllegalArgumentException(name + " is not listed in ApiOperation");
      }
    }
    this.operations = new ConcurrentHashMap<>(operations);
    arns = new ArnResolver(region);
  }

  public void addAll(Map<String, Operation> more) {
    operations.putAll(more);
  }

  /**
   * Rejects a name that DynamoDB does not know either. DynamoDB does so before it authenticates.
   */
  void checkName(String name) {
    if (ApiOperation.find(name) == null) {
      get(name);
    }
  }

  /**
   * Parses a request, and checks that its ARNs name resources of the caller on this server.
   *
   * @param envelope carries the signature, whose region an ARN may have; null within the server
   * @throws ServiceException if the request is invalid, or names another account's resource
   */
  public Call parse(String name, Caller caller, @Nullable Envelope envelope, Json.Obj body) {
    Operation parser = get(name);
    return arns.parse(
        requireNonNull(ApiOperation.find(name)),
        parser,
        caller,
        () -> Authenticator.signedRegion(envelope),
        body);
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
          ApiOperation.find(name) != null ? name + " is not supported by this version" : "");
    }
    return operation;
  }
}
