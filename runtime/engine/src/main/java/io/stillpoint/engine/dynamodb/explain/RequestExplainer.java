package io.stillpoint.engine.dynamodb.explain;

import static java.util.Objects.requireNonNull;

import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.api.storage.Deadline;
import io.stillpoint.engine.admin.AccessDecisions.Check;
import io.stillpoint.engine.admin.AccessDecisions.Explanation;
import io.stillpoint.engine.admin.AccessDecisions.Statement;
import io.stillpoint.engine.dynamodb.Access;
import io.stillpoint.engine.dynamodb.Call;
import io.stillpoint.engine.dynamodb.authorization.Authorizer;
import io.stillpoint.engine.dynamodb.authorization.Verdict;
import io.stillpoint.engine.dynamodb.dispatch.OperationRegistry;
import io.stillpoint.engine.policy.AccessRequest;
import io.stillpoint.engine.policy.ConditionKeys;
import io.stillpoint.engine.policy.Principal;
import io.stillpoint.engine.policy.RequestContext;
import io.stillpoint.engine.policy.StatementResult;
import io.stillpoint.engine.request.ApiOperation;
import io.stillpoint.engine.request.Caller;
import io.stillpoint.protocol.error.ServiceException;
import io.stillpoint.protocol.json.Json;
import io.stillpoint.protocol.json.JsonReader;
import io.stillpoint.protocol.memory.MemoryBudget;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Takes a request through the dispatcher's own parser and authorizer, and stops before it would
 * run. Thread-safe.
 */
public final class RequestExplainer {
  /** Shown even if no policy uses them, since they tell its author what could be restricted. */
  private static final List<String> ITEM_KEYS =
      List.of(
          ConditionKeys.LEADING_KEYS,
          ConditionKeys.ATTRIBUTES,
          ConditionKeys.SELECT,
          ConditionKeys.RETURN_VALUES,
          ConditionKeys.ENCLOSING_OPERATION,
          ConditionKeys.FULL_TABLE_SCAN);

  private final OperationRegistry operations;
  private final Authorizer authorizer;
  private final Function<String, MemoryBudget> requestBudgets;

  public RequestExplainer(
      OperationRegistry operations,
      Authorizer authorizer,
      Function<String, MemoryBudget> requestBudgets) {
    this.operations = operations;
    this.authorizer = authorizer;
    this.requestBudgets = requestBudgets;
  }

  /**
   * Explains the request of an authenticated caller. Blocks.
   *
   * @param operationName empty to infer the operation
   * @throws ServiceException if the request is invalid
   */
  public Explanation explain(
      Caller caller, Optional<String> operationName, String json, Deadline deadline) {
    try (MemoryBudget.Reservation memory =
        requestBudgets.apply(caller.account()).newReservation()) {
      Json.Obj body = JsonReader.parse(Bytes.utf8(json), memory);
      String name =
          operationName.map(RequestExplainer::named).orElseGet(() -> inferred(body)).apiName();
      Call call = operations.parse(name, caller, null, body);
      Principal principal = requireNonNull(caller.principal());
      List<Check> checks =
          authorizer.explain(caller, call, deadline).stream()
              .map(verdict -> describe(verdict.principal(), verdict))
              .toList();
      return new Explanation(
          principal.arn(), name, checks.stream().allMatch(Check::allowed), checks);
    }
  }

  /** Also accepts the AWS CLI's spelling, as in {@code get-item}. */
  private static ApiOperation named(String name) {
    return Stream.of(ApiOperation.values())
        .filter(operation -> operation.apiName().equalsIgnoreCase(name.replace("-", "")))
        .findAny()
        .orElseThrow(
            () -> ServiceException.validation("DynamoDB has no operation '" + name + "'."));
  }

  private static ApiOperation inferred(Json.Obj body) {
    return OperationInference.infer(body)
        .orElseThrow(() ->
            ServiceException.validation(
                "Cannot infer the operation from this request. Name it, as in --operation GetItem."));
  }

  private static Check describe(Principal principal, Verdict verdict) {
    AccessRequest request = verdict.request();
    List<StatementResult> results =
        verdict.access().kind() == Access.Kind.ALL_TABLES
            ? principal.explainForAllTables(request)
            : principal.explain(request);
    return new Check(
        request.action(),
        request.resource(),
        contextOf(principal, request),
        verdict.decision().isAllowed(),
        verdict.decision().describe(),
        results.stream().map(RequestExplainer::describe).toList());
  }

  private static Statement describe(StatementResult result) {
    return new Statement(
        result.source().describe(), result.effect().toString(), result.matched(), result.reason());
  }

  private static Map<String, List<String>> contextOf(Principal principal, AccessRequest request) {
    RequestContext context = principal.context().or(request.context());
    Map<String, List<String>> values = new TreeMap<>();
    Stream.concat(
            ITEM_KEYS.stream().filter(key -> !context.values(key).isEmpty()),
            principal.policies().stream().flatMap(policy -> policy.usedKeys().stream()))
        .forEach(key -> values.put(key, context.values(key)));
    return values;
  }
}
