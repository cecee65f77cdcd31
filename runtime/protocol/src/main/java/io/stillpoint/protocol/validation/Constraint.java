package io.stillpoint.protocol.validation;

import static java.util.Objects.requireNonNull;

import io.stillpoint.protocol.json.Json;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A constraint on a request member, with DynamoDB's message for a violation.
 *
 * @param message the text that follows "failed to satisfy constraint: " in the error
 * @param test tests a member that is present and has passed {@link TypeCheck}
 * @param parts the constraints on each value, if the kind is {@code MAP_VALUES}
 */
public record Constraint(Kind kind, String message, Predicate<Json> test, List<Constraint> parts) {
  /** Decides how a validation layer words a violation, and beside which others it lists it. */
  public enum Kind {
    /** The only kind that an absent member violates. */
    PRESENT,
    /** A bound on a number or a length. */
    SIZE,
    /** Any other rule for a value, such as an enumeration. */
    CONTENT,
    /** All the rules of {@link #brokenByName}, because each layer reports others. */
    TABLE_NAME,
    MAP_KEYS,
    MAP_VALUES
  }

  /** The pattern of table and index names. */
  public static final String NAME_PATTERN = "[a-zA-Z0-9_.-]+";

  private static final Pattern NAME = Pattern.compile(NAME_PATTERN);
  private static final int MIN_NAME_LENGTH = 3;
  private static final int MAX_NAME_LENGTH = 255;

  private Constraint(Kind kind, String message, Predicate<Json> test) {
    this(kind, message, test, List.of());
  }

  /** Requires the member to be present. */
  public static Constraint present() {
    return new Constraint(Kind.PRESENT, "Member must not be null", value -> true);
  }

  public static Constraint atLeast(long min) {
    return new Constraint(
        Kind.SIZE,
        "Member must have value greater than or equal to " + min,
        value -> number(value) >= min);
  }

  public static Constraint atMost(long max) {
    return new Constraint(
        Kind.SIZE,
        "Member must have value less than or equal to " + max,
        value -> number(value) <= max);
  }

  /** Bounds the length of a string, list or map. */
  public static Constraint minLength(int min) {
    return new Constraint(
        Kind.SIZE,
        "Member must have length greater than or equal to " + min,
        value -> length(value) >= min);
  }

  /** Bounds the length of a string, list or map. */
  public static Constraint maxLength(int max) {
    return new Constraint(
        Kind.SIZE,
        "Member must have length less than or equal to " + max,
        value -> length(value) <= max);
  }

  public static Constraint matching(String regex) {
    Pattern pattern = Pattern.compile(regex);
    return new Constraint(
        Kind.CONTENT,
        "Member must satisfy regular expression pattern: " + regex,
        value -> pattern.matcher(text(value)).matches());
  }

  public static Constraint oneOf(String... values) {
    List<String> allowed = List.of(values);
    return new Constraint(
        Kind.CONTENT,
        "Member must satisfy enum value set: " + allowed,
        value -> allowed.contains(text(value)));
  }

  /** Requires a name of at least three characters, however many UTF-16 units they take. */
  public static Constraint nameLongEnough() {
    return new Constraint(
        Kind.CONTENT,
        minLength(MIN_NAME_LENGTH).message,
        value -> characters(value) >= MIN_NAME_LENGTH);
  }

  /** Requires a name of at most 255 characters, however many UTF-16 units they take. */
  public static Constraint nameShortEnough() {
    return new Constraint(
        Kind.CONTENT,
        maxLength(MAX_NAME_LENGTH).message,
        value -> characters(value) <= MAX_NAME_LENGTH);
  }

  /** Requires a table name, unless the text is empty, which {@code minLength(1)} reports. */
  public static Constraint tableName() {
    return new Constraint(
        Kind.TABLE_NAME,
        "Member must be a table name",
        value -> text(value).isEmpty() || brokenByName(text(value), length(value)).isEmpty());
  }

  /**
   * Returns the rules that a table name breaks: first its length, then its pattern.
   *
   * @param length the name's length, in the unit that the validation layer counts
   */
  static List<Constraint> brokenByName(String name, int length) {
    List<Constraint> broken = new ArrayList<>();
    if (length < MIN_NAME_LENGTH) {
      broken.add(minLength(MIN_NAME_LENGTH));
    } else if (length > MAX_NAME_LENGTH) {
      broken.add(maxLength(MAX_NAME_LENGTH));
    }
    if (!NAME.matcher(name).matches()) {
      broken.add(matching(NAME_PATTERN));
    }
    return broken;
  }

  /** Applies a constraint to a table name, but accepts any valid table ARN. */
  public static Constraint nameOrArn(Constraint name) {
    return new Constraint(
        name.kind,
        name.message,
        value -> TableNames.isArn(text(value)) || name.isSatisfiedBy(value));
  }

  /** Applies constraints to every key of a map. */
  public static Constraint mapKeys(Constraint... constraints) {
    return new Constraint(
        Kind.MAP_KEYS,
        "Map keys must satisfy constraint: " + messages(constraints),
        map ->
            ((Json.Obj) map)
                .members().keySet().stream()
                    .allMatch(key -> satisfiesAll(new Json.Str(key), constraints)));
  }

  /** Applies constraints to every value of a map. */
  public static Constraint mapValues(Constraint... constraints) {
    return new Constraint(
        Kind.MAP_VALUES,
        "Map value must satisfy constraint: " + messages(constraints),
        map ->
            ((Json.Obj) map)
                .members().values().stream().allMatch(value -> satisfiesAll(value, constraints)),
        List.of(constraints));
  }

  /** Tests a member's value. Both null and JSON null mean that it is absent. */
  boolean isSatisfiedBy(@Nullable Json value) {
    return (value == null || value == Json.Null.INSTANCE) ? kind != Kind.PRESENT : test.test(value);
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

  private static int characters(Json value) {
    return text(value).codePointCount(0, text(value).length());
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
