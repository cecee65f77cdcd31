package io.stillpoint.engine.policy;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * An authenticated access key or session. Immutable.
 *
 * @param name for logs and the audit trail: a key's name, or {@code ROLE/SESSION}
 * @param arn as GetCallerIdentity and errors show it
 * @param policies one identity or resource policy must allow a request, and so must a session
 *     policy if there is any. None may deny it
 * @param context the keys that describe the principal, such as its tags
 */
public record Principal(String name, String arn, List<Policy> policies, RequestContext context) {
  /**
   * Decides a request, whose context this principal's completes.
   *
   * @see <a
   *     href="https://docs.aws.amazon.com/IAM/latest/UserGuide/reference_policies_evaluation-logic.html">Policy
   *     evaluation logic</a>
   */
  public Decision evaluate(AccessRequest request) {
    AccessRequest complete = complete(request);
    boolean narrowed = false;
    for (Policy policy : policies) {
      Decision.Source denial = policy.findMatch(Effect.DENY, arnsFor(policy), complete);
      if (denial != null) {
        return new Decision.ExplicitDeny(denial);
      }
      narrowed |= policy.kind() == Policy.Kind.SESSION;
    }
    Decision grant = findAllow(Policy.Kind.IDENTITY, complete);
    if (!grant.isAllowed()
        && findAllow(Policy.Kind.RESOURCE, complete) instanceof Decision.Allowed byResource) {
      grant = byResource;
    }
    if (!grant.isAllowed() || !narrowed) {
      return grant;
    }
    Decision session = findAllow(Policy.Kind.SESSION, complete);
    return session.isAllowed() ? grant : session;
  }

  /** Returns this principal for the requests on a resource that has a policy. */
  public Principal under(Policy resourcePolicy) {
    return new Principal(
        name, arn, Stream.concat(policies.stream(), Stream.of(resourcePolicy)).toList(), context);
  }

  /** Only a resource policy names principals. */
  private List<String> arnsFor(Policy policy) {
    return policy.kind() == Policy.Kind.RESOURCE ? arns() : List.of();
  }

  /** Returns its own ARN, and that of its role. */
  private List<String> arns() {
    List<String> arns = new ArrayList<>(context.values(ConditionKeys.PRINCIPAL_ARN));
    arns.addAll(context.values(ConditionKeys.KEY_ROLE_ARN));
    arns.add(arn);
    return arns;
  }

  public boolean hasSessionPolicy() {
    return policies.stream().anyMatch(policy -> policy.kind() == Policy.Kind.SESSION);
  }

  /** Allows a request on {@code table/*} only if no table, item or attribute could be denied. */
  public Decision evaluateForAllTables(AccessRequest request) {
    return rewrite(each -> AllTables.rewrite(each, complete(request))).evaluate(request);
  }

  /**
   * Returns a principal for requests that differ from this one only in their partition keys. It has
   * decided all other conditions, so that 50 alternatives do not compare 2,000 attributes 50 times.
   */
  public Principal forOtherPartitionsOf(AccessRequest request) {
    List<String> arns = arns();
    return rewrite(each -> each.forOtherPartitionsOf(arns, complete(request)));
  }

  private Principal rewrite(Function<Statement, Optional<Statement>> rule) {
    return new Principal(
        name, arn, policies.stream().map(policy -> policy.rewrite(rule)).toList(), context);
  }

  /** Returns whether there is no session policy, or one of its Allows matches. Ignores any Deny. */
  public boolean isWithinSessionPolicy(AccessRequest request) {
    return !hasSessionPolicy() || findAllow(Policy.Kind.SESSION, complete(request)).isAllowed();
  }

  /** Says why each statement matches a request or not, except those for other services. */
  public List<StatementResult> explain(AccessRequest request) {
    return explainEach(statement -> statement.explain(arns(), complete(request)));
  }

  /** Like {@link #explain}, by the rules of {@link #evaluateForAllTables}. */
  public List<StatementResult> explainForAllTables(AccessRequest request) {
    return explainEach(statement -> AllTables.explain(statement, complete(request)));
  }

  private List<StatementResult> explainEach(Function<Statement, StatementResult> explainer) {
    return policies.stream().flatMap(policy -> policy.explain(explainer).stream()).toList();
  }

  /** The principal's keys come first, so that no request can replace them. */
  private AccessRequest complete(AccessRequest request) {
    return new AccessRequest(request.action(), request.resource(), context.or(request.context()));
  }

  private Decision findAllow(Policy.Kind kind, AccessRequest request) {
    for (Policy policy : policies) {
      Decision.Source grant =
          policy.kind() == kind ? policy.findMatch(Effect.ALLOW, arnsFor(policy), request) : null;
      if (grant != null) {
        return new Decision.Allowed(grant);
      }
    }
    return new Decision.ImplicitDeny(kind);
  }
}
