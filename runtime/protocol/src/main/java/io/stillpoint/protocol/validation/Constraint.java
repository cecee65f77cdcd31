package io.stillpoint.protocol.validation;

import static java.util.Objects.requireNonNull;

import io.stillpoint.protocol.json.Json;
import java.util.List;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A constraint on a request member, with DynamoDB's message for a violation.
 *
 * @param message the text that follows "failed to satisfy constraint: " in the error
 * @param required whether an absent member violates the constraint
 * @param test tests a member that is present and has passed {@link TypeCheck}
 */
public record Constraint(String message, boolean required, Predicate<Json> test) {
  /** The pattern of table and index names. */
  public static final String NAME_PATTERN = "[a-zA-Z0-9_.-]+";

  private Constraint(String message, Predicate<Json> test) {
    this(message, false, test);
  }

  /** Requires the member to be present. */
  public static Constraint present() {
    return new Constraint("Member must not be null", true, value -> true);
  }

  public static Constraint atLeast(long min) {
    return new Constraint(
        "Member must have value greater than or equal to " + min, value -> number(value) >= min);
  }

  public static Constraint atMost(long max) {
    return new Constraint(
        "Member must have value less than or equal to " + max, value -> number(value) <= max);
  }

  /** Bounds the length of a string, list or map. */
  public static Constraint minLength(int min) {
    return new Constraint(
        "Member must have length greater than or equal to " + min, value -> length(value) >= min);
  }

  /** Bounds the length of a string, list or map. */
  public static Constraint maxLength(int max) {
    return new Constraint(
        "Member must have length less than or equal to " + max, value -> length(value) <= max);
  }

  public static Constraint matching(String regex) {
    Pattern pattern = Pattern.compile(regex);
    return new Constraint(
        "Member must satisfy regular expression pattern: " + regex,
        value -> pattern.matcher(text(value)).matches());
  }

  public static Constraint oneOf(String... values) {
    List<String> allowed = List.of(values);
    return new Constraint(
        "Member must satisfy enum value set: " + allowed, value -> allowed.contains(text(value)));
  }

  /** Applies a constraint to a table name, but accepts any valid table ARN. */
  public static Constraint nameOrArn(Constraint name) {
    return new Constraint(
        name.message, value -> TableNames.isArn(text(value)) || name.isSatisfiedBy(value));
  }

  /** Applies constraints to every key of a map. */
  public static Constraint mapKeys(Constraint... constraints) {
    return new Constraint(
        "Map keys must satisfy constraint: " + messages(constraints),
        map ->
            ((Json.Obj) map)
                .members().keySet().stream()
                    .allMatch(key -> satisfiesAll(new Json.Str(key), constraints)));
  }

  /** Applies constraints to every value of a map. */
  public static Constraint mapValues(Constraint... constraints) {
    return new Constraint(
        "Map value must satisfy constraint: " + messages(constraints),
        map ->
            ((Json.Obj) map)
                .members().values().stream().allMatch(value -> satisfiesAll(value, constraints)));
  }

  /** Tests a member's value. Both null and JSON null mean that it is absent. */
  boolean isSatisfiedBy(@Nullable Json value) {
    return (value == null || value == Json.Null.INSTANCE) ? !required : test.test(value);
  }

  private static boolean satisfiesAll(Json value, Constraint[] constraints) {
    return Stream.of(constraints).allMatch(constraint -> constraint.isSatisfiedBy(value));
  }

  private static List<String> messages(Constraint[] constraints) {
    return Stream.of(constraints).map(Constraint::message).toList();
  }

  private static String text(Json value) {
    return ((Json.Str) value).value();
  }

  private static long number(Json value) {
    return requireNonNull(WholeNumber.of((Json.Num) value));
  }

  private static int length(Json value) {
    if (value instanceof Json.Str text) {
      return text.value().length();
    }
    return value instanceof Json.Arr array
        ? array.elements().size()
        : ((Json.Obj) value).members().size();
  }
}
