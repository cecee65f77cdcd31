package io.stillpoint.engine.policy;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * A policy's text with variables, such as {@code ${aws:PrincipalTag/tenant, 'none'}#*}. If a
 * variable has neither a value nor a default, the text matches nothing.
 *
 * @see <a
 *     href="https://docs.aws.amazon.com/IAM/latest/UserGuide/reference_policies_variables.html">Variables
 *     and tags</a>
 */
record Template(List<Part> parts) {
  private static final Pattern VARIABLE =
      Pattern.compile("\\$\\{([^,{}]++)(?:, *+'([^']*+)' *+)?}");

  sealed interface Part {}

  /** Text whose wildcards count. */
  private record Plain(String text) implements Part {}

  /** One of {@code ${*}}, {@code ${?}} and {@code ${$}}. */
  private record Escape(String text) implements Part {}

  private record Variable(String key, @Nullable String fallback) implements Part {}

  static Template withoutVariables(String text) {
    return new Template(List.of(new Plain(text)));
  }

  static Template parse(Element element) {
    String text = element.text();
    List<Part> parts = new ArrayList<>();
    Matcher variable = VARIABLE.matcher(text);
    int at = 0;
    for (int start = text.indexOf("${"); start >= 0; start = text.indexOf("${", at)) {
      if (!variable.region(start, text.length()).lookingAt()) {
        throw element.refuse(
            "a variable is malformed",
            "Write ${KEY} or ${KEY, 'default'}, or ${$} for a dollar sign");
      }
      parts.add(new Plain(text.substring(at, start)));
      parts.add(parseVariable(variable.group(1).strip(), variable.group(2), element));
      at = variable.end();
    }
    parts.add(new Plain(text.substring(at)));
    return new Template(parts);
  }

  private static Part parseVariable(String name, @Nullable String fallback, Element element) {
    if (fallback == null && List.of("*", "?", "$").contains(name)) {
      return new Escape(name);
    }
    String key = ConditionKeys.parse(name, element);
    if (ConditionKeys.isMultivalued(key)) {
      throw element.refuse(
          name + " can have several values, so it cannot be a variable",
          "Test it with ForAllValues or ForAnyValue");
    }
    return new Variable(key, fallback);
  }

  List<String> keys() {
    return parts.stream()
        .filter(Variable.class::isInstance)
        .map(part -> ((Variable) part).key())
        .toList();
  }

  /**
   * Returns an operand that compares values with the text.
   *
   * @param test makes a test from the text
   */
  Operand<String> asText(Function<String, Predicate<String>> test) {
    return operand(UnaryOperator.identity(), UnaryOperator.identity(), test);
  }

  /**
   * Returns an operand for a pattern. A substituted value is never a wildcard, or a tenant named
   * {@code *} would match every other.
   *
   * @param test makes a test from a pattern in the syntax of {@link Wildcard}
   */
  Operand<String> asPattern(Function<String, Predicate<String>> test) {
    return operand(Wildcard::quoteBackslashes, Wildcard::quote, test);
  }

  private Operand<String> operand(
      UnaryOperator<String> encodePlain,
      UnaryOperator<String> encodeLiteral,
      Function<String, Predicate<String>> test) {
    List<Part> encoded =
        parts.stream()
            .map(part ->
                part instanceof Plain plain ? new Plain(encodePlain.apply(plain.text())) : part)
            .toList();
    Operand<String> operand =
        context -> {
          StringBuilder text = new StringBuilder();
          for (Part part : encoded) {
            if (part instanceof Plain plain) {
              text.append(plain.text());
            } else if (part instanceof Escape escape) {
              text.append(encodeLiteral.apply(escape.text()));
            } else if (part instanceof Variable variable) {
              List<String> values = context.values(variable.key());
              String value = values.isEmpty() ? variable.fallback() : values.get(0);
              if (value == null || values.size() > 1) {
                return anything -> false;
              }
              text.append(encodeLiteral.apply(value));
            }
          }
          return test.apply(text.toString());
        };
    return keys().isEmpty() ? Operand.of(operand.bind(RequestContext.EMPTY)) : operand;
  }
}
