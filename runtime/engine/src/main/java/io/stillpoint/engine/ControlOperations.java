package io.stillpoint.engine;

import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.engine.catalog.CallContext;
import io.stillpoint.engine.dynamodb.Access;
import io.stillpoint.engine.dynamodb.Call;
import io.stillpoint.engine.dynamodb.Operation;
import io.stillpoint.engine.dynamodb.authorization.Authorizer;
import io.stillpoint.engine.dynamodb.table.AccountOperations;
import io.stillpoint.engine.dynamodb.table.AwsOnlyOperations;
import io.stillpoint.engine.dynamodb.table.PolicyOperations;
import io.stillpoint.engine.dynamodb.table.TableOperations;
import io.stillpoint.engine.dynamodb.table.TagOperations;
import io.stillpoint.engine.dynamodb.table.TimeToLiveOperations;
import io.stillpoint.protocol.json.Json;
import io.stillpoint.protocol.model.CreateTable;
import io.stillpoint.protocol.model.ListTables;
import io.stillpoint.protocol.model.ListTagsOfResource;
import io.stillpoint.protocol.model.StreamRef;
import io.stillpoint.protocol.model.TableRef;
import io.stillpoint.protocol.model.TableRequest;
import io.stillpoint.protocol.model.TagChange;
import io.stillpoint.protocol.model.UpdateTable;
import io.stillpoint.protocol.model.UpdateTimeToLive;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Registers the table and account operations under their API names. */
final class ControlOperations {
  private ControlOperations() {}

  /**
   * Runs a parsed request and returns the response as JSON.
   *
   * @param <R> the request type
   */
  @FunctionalInterface
  private interface Handler<R> {
    Bytes run(R request, CallContext context);
  }

  static Map<String, Operation> of(
      TableOperations tables, AccountOperations account, Authorizer authorizer) {
    Map<String, Operation> operations = new LinkedHashMap<>(tables.streams().byName());
    PolicyOperations policies = new PolicyOperations(tables, authorizer);
    operations.putAll(policies.byName());
    operations.put(
        "CreateTable",
        (caller, json) -> {
          CreateTable request = CreateTable.from(json);
          return Call.control(
              Access.creation("CreateTable", request),
              context -> {
                policies.requireNoLockOut(caller, request);
                return tables.createTable(request, context);
              });
        });
    operations.put(
        "DescribeTable",
        lookup(
            TableRequest::from,
            request -> Access.table("DescribeTable", request.table()),
            tables::describeTable));
    operations.put(
        "ListTables",
        (caller, json) -> {
          ListTables request = ListTables.from(json);
          return Call.control(
              TableOperations.LIST_TABLES, context -> tables.listTables(caller, request, context));
        });
    operations.put(
        "UpdateTable",
        operation(
            UpdateTable::from,
            request -> List.of(Access.table("UpdateTable", request.table())),
            tables::updateTable));
    operations.put(
        "DeleteTable",
        operation(
            TableRequest::from,
            request -> List.of(Access.table("DeleteTable", request.table())),
            tables::deleteTable));
    operations.put(
        "DescribeLimits",
        (caller, json) ->
            Call.control(Access.account("DescribeLimits"), context -> account.describeLimits()));
    operations.put(
        "DescribeEndpoints",
        (caller, json) ->
            Call.control(
                Access.account("DescribeEndpoints"),
                context -> account.describeEndpoints(caller.host())));
    TimeToLiveOperations ttl = new TimeToLiveOperations(tables);
    operations.put(
        "UpdateTimeToLive",
        operation(
            UpdateTimeToLive::from,
            request -> List.of(Access.table("UpdateTimeToLive", request.table())),
            ttl::update));
    operations.put(
        "DescribeTimeToLive",
        lookup(
            TableRequest::from,
            request -> Access.table("DescribeTimeToLive", request.table()),
            ttl::describe));
    TagOperations tags = new TagOperations(tables);
    operations.put(
        "ListTagsOfResource",
        lookup(
            ListTagsOfResource::from,
            request -> tagged("ListTagsOfResource", request.table(), request.stream()),
            tags::list));
    operations.put(
        "TagResource",
        operation(TagChange::fromTagResource, ControlOperations::accessesOf, tags::change));
    operations.put(
        "UntagResource",
        operation(TagChange::fromUntagResource, ControlOperations::accessesOf, tags::change));
    operations.putAll(new AwsOnlyOperations(tables).byName());

    return operations;
  }

  private static List<Access> accessesOf(TagChange change) {
    Collection<String> keys = change.added().isEmpty() ? change.removed() : change.added().keySet();
    return List.of(
        tagged(change.operation(), change.table(), change.stream()).withTags(change.added(), keys));
  }

  private static Access tagged(String action, TableRef table, @Nullable StreamRef stream) {
    return stream == null ? Access.table(action, table) : Access.stream(action, stream);
  }

  /**
   * Creates an operation on one table that is admitted through the home instance, which holds the
   * name registry.
   */
  private static <R> Operation operation(
      Function<Json.Obj, R> parser, Function<R, List<Access>> accesses, Handler<R> handler) {
    return (caller, json) -> {
      R request = parser.apply(json);
      return Call.control(accesses.apply(request), context -> handler.run(request, context));
    };
  }

  /**
   * Creates an operation that reads one table's definition. The table's own instance admits it, so
   * that it does not queue behind the calls to a home instance that hangs.
   */
  private static <R> Operation lookup(
      Function<Json.Obj, R> parser, Function<R, Access> access, Handler<R> handler) {
    return (caller, json) -> {
      R request = parser.apply(json);
      return Call.blocking(access.apply(request), context -> handler.run(request, context));
    };
  }
}
