package io.stillpoint.engine.policy;

import java.util.Set;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;

/**
 * The parts of a condition operator's name, such as {@code ForAllValues:StringNotLikeIfExists}.
 *
 * @param comparison the name without its modifiers, such as {@code StringLike}
 */
record Operator(Quantifier quantifier, String comparison, boolean negated, boolean ifExists) {
  private static final Pattern NAME =
      Pattern.compile("(ForAllValues:|ForAnyValue:|)(.*?)(IfExists|)\\z", Pattern.DOTALL);

  private static final Set<String> NEGATED =
      Set.of(
          "StringNotEquals",
          "StringNotEqualsIgnoreCase",
          "StringNotLike",
          "NumericNotEquals",
          "DateNotEquals",
          "NotIpAddress",
          "ArnNotEquals",
          "ArnNotLike");

  enum Quantifier {
    NONE,
    ALL_VALUES,
    ANY_VALUE
  }

  /** Returns whether a request that lacks the key can pass, also by a negation. */
  boolean canHoldWithoutKey() {
    return negated || ifExists || quantifier == Quantifier.ALL_VALUES || comparison.equals("Null");
  }

  /** Splits any name. {@link ConditionParser} refuses an unknown comparison. */
  static Operator parse(String name) {
    MatchResult parts = NAME.matcher(name).results().findFirst().orElseThrow();
    Quantifier quantifier =
        switch (parts.group(1)) {
          case "ForAllValues:" -> Quantifier.ALL_VALUES;
          case "ForAnyValue:" -> Quantifier.ANY_VALUE;
          default -> Quantifier.NONE;
        };
    String base = parts.group(2);
    boolean negated = NEGATED.contains(base);
    return new Operator(
        quantifier, negated ? base.replace("Not", "") : base, negated, !parts.group(3).isEmpty());
  }
}
