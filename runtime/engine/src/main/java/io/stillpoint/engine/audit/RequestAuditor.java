package io.stillpoint.engine.audit;

import io.stillpoint.engine.backend.settings.EngineSettings.AuditData;
import io.stillpoint.engine.dynamodb.Call;
import io.stillpoint.engine.dynamodb.CallPart;
import io.stillpoint.engine.dynamodb.auth.Authenticator;
import io.stillpoint.engine.dynamodb.authorization.AccessDeniedException;
import io.stillpoint.engine.dynamodb.authorization.Verdict;
import io.stillpoint.engine.dynamodb.explain.RecentDenials;
import io.stillpoint.engine.request.ApiOperation;
import io.stillpoint.engine.request.Caller;
import io.stillpoint.engine.request.Request;
import io.stillpoint.protocol.error.ErrorType;
import io.stillpoint.protocol.error.ServiceException;
import io.stillpoint.protocol.json.Json;
import io.stillpoint.server.audit.Actor;
import io.stillpoint.server.audit.AuditEvent;
import io.stillpoint.server.audit.AuditEvent.Result;
import java.util.HashSet;
import java.util.Set;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Records API requests in the audit trail (OPS-10). An operation is a control-plane change if it
 * needs the admin role. Error messages are left out, because they may quote items. Thread-safe.
 */
public final class RequestAuditor {
  /** The members of a control-plane request whose text is safe to record. */
  private static final Pattern IDENTIFIER =
      Pattern.compile(".*(Name|Arn|Bucket|Prefix)|BillingMode");

  private final Authenticator authenticator;
  private final Supplier<AuditData> auditData;
  private final RecentDenials denials;

  public RequestAuditor(
      Authenticator authenticator, Supplier<AuditData> auditData, RecentDenials denials) {
    this.authenticator = authenticator;
    this.auditData = auditData;
    this.denials = denials;
  }

  /** Records a completed request, if it belongs in the trail. Otherwise allocates nothing. */
  public void record(
      Request request,
      @Nullable ApiOperation operation,
      Json.@Nullable Obj body,
      @Nullable Call call,
      @Nullable ServiceException failure) {
    if (failure instanceof AccessDeniedException denied) {
      remember(request.caller(), denied.verdict());
    }
    if (call != null && !call.parts().isEmpty()) {
      recordDeniedParts(request, operation, call);
    }
    ErrorType error = failure == null ? null : failure.type();
    Result result = resultOf(error, call);
    boolean change = operation != null && operation.kind() == ApiOperation.Kind.MANAGEMENT;
    if (change || result == Result.DENIED) {
      event(request, operation, call, error)
          .with("detail", change && body != null ? outline(body) : "")
          .with(
              "denial",
              failure instanceof AccessDeniedException denied ? describe(denied.verdict()) : "")
          .record();
    } else if (operation != null && isSelected(operation, call)) {
      event(request, operation, call, error).recordData();
    }
  }

  /** Records each distinct denial of a statement as that of a whole request would be. */
  private void recordDeniedParts(Request request, @Nullable ApiOperation operation, Call call) {
    Set<String> recorded = new HashSet<>();
    for (CallPart part : call.parts()) {
      if (part.denial() instanceof AccessDeniedException denied
          && recorded.add(describe(denied.verdict()))) {
        remember(request.caller(), denied.verdict());
        event(request, operation, call, denied.type())
            .with("denial", describe(denied.verdict()))
            .record();
      }
    }
  }

  private void remember(Caller caller, Verdict denial) {
    denials.add(
        caller,
        caller.name(),
        denial.request().action(),
        denial.request().resource(),
        denial.decision().describe());
  }

  private static String describe(Verdict denial) {
    return denial.decision().describe()
        + ": "
        + denial.request().action()
        + " on "
        + denial.request().resource();
  }

  private boolean isSelected(ApiOperation operation, @Nullable Call call) {
    return switch (auditData.get()) {
      case NONE -> false;
      case WRITES ->
          operation.kind() == ApiOperation.Kind.WRITE && (call == null || !call.isReadOnly());
      case ALL -> true;
    };
  }

  private static Result resultOf(@Nullable ErrorType error, @Nullable Call call) {
    if (error == null) {
      return Result.DONE;
    }
    return switch (error) {
      case MISSING_AUTHENTICATION_TOKEN,
          INCOMPLETE_SIGNATURE,
          INVALID_SIGNATURE,
          UNRECOGNIZED_CLIENT,
          EXPIRED_TOKEN,
          ACCESS_DENIED ->
          Result.DENIED;
      // Any key can cause this error with a corrupt body, which never becomes a call.
      case INTERNAL_SERVER_ERROR -> call == null ? Result.FAILED : Result.UNKNOWN;
      default -> Result.FAILED;
    };
  }

  private AuditEvent event(
      Request request,
      @Nullable ApiOperation operation,
      @Nullable Call call,
      @Nullable ErrorType error) {
    Caller caller = request.caller();
    // Authentication removes the envelope.
    boolean verified = request.envelope() == null;
    return new AuditEvent(
            new Actor("api", caller.name(), caller.address()),
            operation == null ? "Unknown" : operation.apiName(),
            call == null ? "" : tables(call),
            resultOf(error, call))
        .with("error", error == null ? "" : error.shortName())
        .with("account", verified ? caller.account() : "")
        .with("claimedKey", verified ? "" : authenticator.claimedKey(request.envelope()))
        .with("requestId", request.id());
  }

  private static String tables(Call call) {
    return call.resources().stream()
        .map(table -> table.account() == null ? table.name() : table.requested())
        .distinct()
        .collect(Collectors.joining(","));
  }

  /** Lists a request's members, with only those values that are identifiers or settings. */
  private static String outline(Json.Obj object) {
    return object.members().entrySet().stream()
        .map(member -> member.getKey() + outline(member.getKey(), member.getValue()))
        .collect(Collectors.joining(" "));
  }

  private static String outline(String name, Json value) {
    if (value instanceof Json.Obj nested) {
      return "(" + outline(nested) + ")";
    }
    if (value instanceof Json.Arr array) {
      return array.elements().stream()
          .map(element -> outline(name, element))
          .distinct()
          .collect(Collectors.joining());
    }
    if (value instanceof Json.Bool) {
      return "=" + (value == Json.Bool.TRUE);
    }
    if (value instanceof Json.Num number) {
      return "=" + number.text();
    }
    return value instanceof Json.Str text && IDENTIFIER.matcher(name).matches()
        ? "=" + text.value()
        : "";
  }
}
