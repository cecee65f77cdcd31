package io.stillpoint.engine.dynamodb.table;

import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.engine.catalog.CallContext;
import io.stillpoint.engine.catalog.TableInfo;
import io.stillpoint.engine.dynamodb.Access;
import io.stillpoint.engine.dynamodb.Call;
import io.stillpoint.engine.dynamodb.Operation;
import io.stillpoint.engine.dynamodb.authorization.Authorizer;
import io.stillpoint.engine.request.Caller;
import io.stillpoint.format.table.AttachedPolicy;
import io.stillpoint.format.table.TableDefinition;
import io.stillpoint.protocol.json.Json;
import io.stillpoint.protocol.json.JsonWriter;
import io.stillpoint.protocol.model.CreateTable;
import io.stillpoint.protocol.model.PolicyRequest;
import io.stillpoint.protocol.model.StreamRef;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Implements the operations that read or attach resource policies (IAM-8). The policies of a table
 * and of its streams are part of its definition.
 */
public record PolicyOperations(TableOperations tables, Authorizer authorizer) {
  /** Returns the operations by API name. */
  public Map<String, Operation> byName() {
    return Map.of(
        PolicyRequest.GET,
        this::get,
        PolicyRequest.PUT,
        this::put,
        PolicyRequest.DELETE,
        this::delete);
  }

  private Call get(Caller caller, Json.Obj json) {
    PolicyRequest request = PolicyRequest.fromGet(json);
    return Call.blocking(
        accessOf(request),
        context -> {
          AttachedPolicy policy = policyIn(find(request, context), request);
          if (policy == null) {
            throw PolicyRules.notFound(request.arn());
          }
          return withRevision(
              new JsonWriter().object().member("Policy", policy.document()), policy);
        });
  }

  private Call put(Caller caller, Json.Obj json) {
    PolicyRequest request = PolicyRequest.fromPut(json);
    Access access = accessOf(request);
    return Call.control(
        access,
        context -> {
          TableDefinition proposed = tables.policyRules().apply(find(request, context), request);
          if (!request.confirmsLockOut()) {
            authorizer.requireNoLockOut(caller, access, proposed);
          }
          return withRevision(
              new JsonWriter().object(), policyIn(tables.alter(request, context), request));
        });
  }

  private Call delete(Caller caller, Json.Obj json) {
    PolicyRequest request = PolicyRequest.fromDelete(json);
    return Call.control(
        accessOf(request),
        context -> {
          AttachedPolicy removed = policyIn(find(request, context), request);
          if (removed != null || request.expectedRevision() != null) {
            tables.alter(request, context);
          }
          return withRevision(new JsonWriter().object(), removed);
        });
  }

  /**
   * Refuses a new table whose policy its creator could not replace. CreateTable has no way to
   * confirm that.
   */
  public void requireNoLockOut(Caller caller, CreateTable request) {
    if (request.policy() != null) {
      authorizer.requireNoLockOut(
          caller,
          Access.table(PolicyRequest.PUT, request.table()),
          tables.define(caller.account(), request, null));
    }
  }

  private TableInfo find(PolicyRequest request, CallContext context) {
    StreamRef stream = request.stream();
    return stream == null
        ? tables.find(request.table(), context)
        : tables.streams().find(stream, context);
  }

  private @Nullable AttachedPolicy policyIn(TableInfo table, PolicyRequest request) {
    return tables.policyRules().find(table.definition(), request);
  }

  private static Access accessOf(PolicyRequest request) {
    StreamRef stream = request.stream();
    return stream == null
        ? Access.table(request.operation(), request.table())
        : Access.stream(request.operation(), stream);
  }

  private static Bytes withRevision(JsonWriter response, @Nullable AttachedPolicy policy) {
    return response
        .member("RevisionId", policy == null ? null : Long.toString(policy.revision()))
        .endObject()
        .toBytes();
  }
}
