package io.stillpoint.engine.dynamodb.dispatch;

import io.stillpoint.engine.dynamodb.Access;
import io.stillpoint.engine.dynamodb.Call;
import io.stillpoint.engine.dynamodb.Operation;
import io.stillpoint.engine.dynamodb.authorization.AccessDeniedException;
import io.stillpoint.engine.dynamodb.authorization.Verdict;
import io.stillpoint.engine.policy.AccessRequest;
import io.stillpoint.engine.policy.Decision;
import io.stillpoint.engine.policy.IamArns;
import io.stillpoint.engine.policy.Policy;
import io.stillpoint.engine.policy.Principal;
import io.stillpoint.engine.policy.RequestContext;
import io.stillpoint.engine.request.ApiOperation;
import io.stillpoint.engine.request.Caller;
import io.stillpoint.format.item.Strings;
import io.stillpoint.protocol.error.ServiceException;
import io.stillpoint.protocol.json.Json;
import io.stillpoint.protocol.model.TableRef;
import io.stillpoint.protocol.validation.Constraint;
import io.stillpoint.protocol.validation.Fault;
import io.stillpoint.protocol.validation.FaultException;
import io.stillpoint.protocol.validation.Shape;
import io.stillpoint.protocol.validation.Violation;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Refuses a request unless each of its ARNs names a resource of the caller on this server. The
 * authorizer and the engine then go by table names alone, in the caller's account. Thread-safe.
 *
 * <p>An ARN may have the server's region, as those in responses do, or the region of the request's
 * signature, as those do that an application builds from its own settings.
 */
record ArnResolver(Supplier<String> serverRegion) {
  private static final int MAX_ARN_LENGTH = 1024;

  /**
   * Parses a request with its operation's parser, and checks the ARNs.
   *
   * @param signedRegion supplies an empty string if the request has no signature
   */
  Call parse(
      ApiOperation operation,
      Operation parser,
      Caller caller,
      Supplier<String> signedRegion,
      Json.Obj body) {
    List<TableMember> members = TableMember.allOf(operation, body);
    if (hasArn(members)) {
      checkMembers(operation, members, caller, signedRegion.get());
    }
    Call call = parser.parse(caller, body);
    for (TableRef table : call.resources()) {
      if (isForeign(table, caller)) {
        throw denied(caller, accessTo(table, operation, call));
      }
    }
    return call;
  }

  private static boolean hasArn(List<TableMember> members) {
    for (TableMember member : members) {
      if (member.isArn()) {
        return true;
      }
    }
    return false;
  }

  private void checkMembers(
      ApiOperation operation, List<TableMember> members, Caller caller, String signedRegion) {
    Predicate<String> isLocal = List.of(serverRegion.get(), signedRegion)::contains;
    Set<String> accounts = new HashSet<>();
    for (TableMember member : members) {
      TableRef table = member.isArn() ? tableIn(member, isLocal) : null;
      // DynamoDB reports the faults of an item operation before the account, but no others.
      if (member.kind() == TableMember.Kind.TABLE && table != null && isForeign(table, caller)) {
        throw denied(caller, Access.table(operation.apiName(), table));
      }
      accounts.add(
          Objects.requireNonNullElse(table == null ? null : table.account(), caller.account()));
    }
    if (accounts.size() > 1) {
      throw ServiceException.validation(
          "Invalid request! All tables in the request must be from a single account.");
    }
  }

  /** Checks an ARN and returns its table, or null if the operation's parser will refuse it. */
  private static @Nullable TableRef tableIn(TableMember member, Predicate<String> isLocalRegion) {
    TableRef table =
        switch (member.kind()) {
          case ITEMS, BATCH, TABLE -> TableRef.of(member.text());
          case RESOURCE, STREAM -> tableOrOwner(member.text());
        };
    if (table != null) {
      ArnFault.find(table.requested(), isLocalRegion)
          .ifPresent(fault -> {
            throw refusal(member, fault);
          });
    }
    return table;
  }

  private static @Nullable TableRef tableOrOwner(String arn) {
    TableRef table = TableRef.of(arn);
    return table.account() == null ? TableRef.owning(arn) : table;
  }

  private static ServiceException refusal(TableMember member, ArnFault fault) {
    String arn = Strings.abbreviate(member.text(), MAX_ARN_LENGTH);
    return switch (member.kind()) {
      case ITEMS -> violation(member, arn, fault.message());
      case BATCH ->
          violation(
              member,
              arn,
              "Map keys must satisfy constraint: [Valid resource name or resource arn must be"
                  + " given. Valid resource arn format is "
                  + ArnFault.TEMPLATE
                  + "]");
      case TABLE ->
          fault == ArnFault.FORMAT
              ? violation(member, arn, fault.message())
              : ServiceException.validation(
                  "1 validation error detected: " + fault.message() + " in '" + arn + "'");
      case RESOURCE ->
          ServiceException.validation(
              "Invalid TableArn: Invalid ResourceArn provided as input " + arn);
      case STREAM -> ServiceException.validation("Invalid StreamArn");
    };
  }

  private static ServiceException violation(TableMember member, String arn, String message) {
    Constraint broken = new Constraint(Constraint.Kind.CONTENT, message, _ -> false, List.of());
    return new FaultException(
        new Fault.Violations(
            List.of(
                new Violation(
                    member.path().get(), new Json.Str(arn), Shape.Scalar.STRING, broken))));
  }

  private static boolean isForeign(TableRef table, Caller caller) {
    return table.account() != null && !table.account().equals(caller.account());
  }

  private static Access accessTo(TableRef table, ApiOperation operation, Call call) {
    return call.accesses().stream()
        .filter(access -> table.equals(access.table()))
        .findFirst()
        .orElseGet(() -> Access.table(operation.apiName(), table));
  }

  /** No policy can allow access to another account, not even on a server without keys. */
  private AccessDeniedException denied(Caller caller, Access access) {
    Principal principal =
        Objects.requireNonNullElseGet(
            caller.principal(),
            () ->
                new Principal("", IamArns.root(caller.account()), List.of(), RequestContext.EMPTY));
    AccessRequest request =
        new AccessRequest(
            "dynamodb:" + access.action(),
            access.arn(serverRegion.get(), caller.account()),
            RequestContext.EMPTY);
    return new AccessDeniedException(
        principal.arn(),
        new Verdict(access, principal, request, new Decision.ImplicitDeny(Policy.Kind.RESOURCE)));
  }
}
