package io.stillpoint.engine.policy;

import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;

/** The evaluator's answer. It contains no value of an item or key. */
public sealed interface Decision {
  /**
   * Identifies a statement.
   *
   * @param number its position in the policy, from 1, or {@link #UNUSABLE_POLICY}
   * @param sid empty if it has none
   */
  record Source(Policy.Kind kind, String policy, int number, String sid) {
    /** Stands for the whole of a policy that has a {@link Policy#problem}. */
    public static final int UNUSABLE_POLICY = 0;

    /** Returns text such as "statement 2 (OwnItems) of identity policy shop". */
    public String describe() {
      String whole = noun(kind) + " " + policy;
      if (number == UNUSABLE_POLICY) {
        return whole + ", which this server cannot evaluate";
      }
      return "statement " + number + (sid.isEmpty() ? "" : " (" + sid + ")") + " of " + whole;
    }
  }

  record Allowed(Source statement) implements Decision {
    @Override
    public String describe() {
      return "allowed by " + statement.describe();
    }
  }

  record ExplicitDeny(Source statement) implements Decision {
    @Override
    public String describe() {
      return "denied by " + statement.describe();
    }
  }

  /**
   * No statement of the policies of this kind allows the request.
   *
   * @param mismatches why each Allow of a trust policy does not match. Empty for the other kinds,
   *     which {@code policy:explain} covers
   */
  record ImplicitDeny(Policy.Kind kind, List<StatementResult> mismatches) implements Decision {
    public ImplicitDeny(Policy.Kind kind) {
      this(kind, List.of());
    }

    @Override
    public String describe() {
      return "denied because no "
          + noun(kind)
          + " allows it"
          + mismatches.stream()
              .map(each -> "; statement " + each.source().number() + ": " + each.reason())
              .collect(Collectors.joining());
    }
  }

  /** Returns a phrase for operators, which begins with "allowed" or "denied". */
  String describe();

  private static String noun(Policy.Kind kind) {
    return kind.name().toLowerCase(Locale.ROOT) + " policy";
  }

  default boolean isAllowed() {
    return this instanceof Allowed;
  }
}
