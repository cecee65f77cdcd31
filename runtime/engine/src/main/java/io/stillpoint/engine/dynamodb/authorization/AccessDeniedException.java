package io.stillpoint.engine.dynamodb.authorization;

import io.stillpoint.engine.dynamodb.CallPart;
import io.stillpoint.engine.policy.Decision;
import io.stillpoint.engine.policy.Policy;
import io.stillpoint.protocol.error.ErrorType;
import io.stillpoint.protocol.error.ServiceException;
import org.jspecify.annotations.Nullable;

/**
 * A denial, in the words of the IAM User Guide, "Troubleshoot access denied error messages". The
 * client learns the kind of the deciding policy, and only operators its statement.
 */
public final class AccessDeniedException extends ServiceException {
  private static final long serialVersionUID = 1L;

  private final transient Verdict verdict;

  public AccessDeniedException(String principalArn, Verdict verdict) {
    super(
        ErrorType.ACCESS_DENIED,
        "User: %s is not authorized to perform: %s on resource: %s %s"
            .formatted(
                principalArn,
                verdict.request().action(),
                verdict.request().resource(),
                reason(verdict)));
    this.verdict = verdict;
  }

  /** Returns what was denied. Its context refers to the whole request, so do not keep it. */
  public Verdict verdict() {
    return verdict;
  }

  /** Returns the part of the call that was denied, or null for the whole call. */
  public @Nullable CallPart part() {
    return verdict.access().part();
  }

  @Override
  public boolean dependsOnDefinition() {
    return true;
  }

  private static String reason(Verdict verdict) {
    if (verdict.decision() instanceof Decision.ExplicitDeny deny) {
      Policy.Kind kind = deny.statement().kind();
      return "with an explicit deny in "
          + (kind == Policy.Kind.IDENTITY ? "an " : "a ")
          + name(kind);
    }
    Policy.Kind kind = ((Decision.ImplicitDeny) verdict.decision()).kind();
    return "because no " + name(kind) + " allows the " + verdict.request().action() + " action";
  }

  private static String name(Policy.Kind kind) {
    return switch (kind) {
      case IDENTITY -> "identity-based policy";
      case SESSION -> "session policy";
      case TRUST -> "role trust policy";
      case RESOURCE -> "resource-based policy";
    };
  }
}
