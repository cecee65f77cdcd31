package io.stillpoint.engine.policy;

import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;

/** The resources of a statement, its principals in a trust policy, or both in a resource policy. */
sealed interface Target {
  boolean matches(List<String> callerArns, AccessRequest request);

  /** Names the element that keeps a request from matching. */
  default String mismatch(List<String> callerArns, AccessRequest request) {
    return switch (this) {
      case Resources _ -> "resource";
      case Principals _ -> "principal";
      case Both both -> both.principals().matches(callerArns, request) ? "resource" : "principal";
    };
  }

  record Both(Principals principals, Target resources) implements Target {
    @Override
    public boolean matches(List<String> callerArns, AccessRequest request) {
      return resources.matches(callerArns, request) && principals.matches(callerArns, request);
    }
  }

  record Resources(Operand<String> patterns, boolean negated) implements Target {
    @Override
    public boolean matches(List<String> callerArns, AccessRequest request) {
      return patterns.bind(request.context()).test(request.resource()) != negated;
    }
  }

  /**
   * The principals that a trust policy or resource policy names.
   *
   * @param arns may include an account's root, or {@code *} for everyone
   */
  record Principals(Set<String> arns) implements Target {
    static final Principals EVERYONE = new Principals(Set.of("*"));

    /**
     * A key or session. An issuer's ARN has an account too, but its users do not belong to that.
     */
    private static final Pattern MEMBER =
        Pattern.compile("arn:aws:(?:iam|sts)::([^:]+):(?:user|role|assumed-role)/.+");

    @Override
    public boolean matches(List<String> callerArns, AccessRequest request) {
      return arns.contains("*")
          || names(callerArns)
          || callerArns.stream()
              .map(MEMBER::matcher)
              .anyMatch(member -> member.matches() && arns.contains(IamArns.root(member.group(1))));
    }

    boolean names(List<String> callerArns) {
      return callerArns.stream().anyMatch(arns::contains);
    }
  }
}
