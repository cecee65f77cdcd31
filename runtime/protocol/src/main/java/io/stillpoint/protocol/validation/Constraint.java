package io.stillpoint.protocol.validation;

import java.util.List;
import java.util.regex.Pattern;

/** A constraint on a request member, with DynamoDB's message for a violation. */
public sealed interface Constraint {
  /** The pattern of table and index names. */
  String NAME_PATTERN = "[a-zA-Z0-9_.-]+";

  /** Returns the text that follows "failed to satisfy constraint: " in the error. */
  String message();

  /** Requires the member to be present. */
  record Present() implements Constraint {
    @Override
    public String message() {
      return "Member must not be null";
    }
  }

  record AtLeast(long min) implements Constraint {
    @Override
    public String message() {
      return "Member must have value greater than or equal to " + min;
    }
  }

  record AtMost(long max) implements Constraint {
    @Override
    public String message() {
      return "Member must have value less than or equal to " + max;
    }
  }

  /** Bounds the length of a string, list or map. */
  record MinLength(int min) implements Constraint {
    @Override
    public String message() {
      return "Member must have length greater than or equal to " + min;
    }
  }

  /** Bounds the length of a string, list or map. */
  record MaxLength(int max) implements Constraint {
    @Override
    public String message() {
      return "Member must have length less than or equal to " + max;
    }
  }

  record Matching(Pattern pattern) implements Constraint {
    @Override
    public String message() {
      return "Member must satisfy regular expression pattern: " + pattern.pattern();
    }
  }

  record OneOf(List<String> values) implements Constraint {
    @Override
    public String message() {
      return "Member must satisfy enum value set: [" + String.join(", ", values) + "]";
    }
  }

  /** Applies constraints to every key of a map. */
  record MapKeys(List<Constraint> constraints) implements Constraint {
    @Override
    public String message() {
      return "Map keys must satisfy constraint: " + messages(constraints);
    }
  }

  /** Applies constraints to every value of a map. */
  record MapValues(List<Constraint> constraints) implements Constraint {
    @Override
    public String message() {
      return "Map value must satisfy constraint: " + messages(constraints);
    }
  }

  /** Applies a constraint to a table name, but accepts any valid table ARN. */
  record NameOrArn(Constraint name) implements Constraint {
    @Override
    public String message() {
      return name.message();
    }
  }

  private static String messages(List<Constraint> constraints) {
    return constraints.stream().map(Constraint::message).toList().toString();
  }

  static Constraint present() {
    return new Present();
  }

  static Constraint atLeast(long min) {
    return new AtLeast(min);
  }

  static Constraint atMost(long max) {
    return new AtMost(max);
  }

  static Constraint minLength(int min) {
    return new MinLength(min);
  }

  static Constraint maxLength(int max) {
    return new MaxLength(max);
  }

  static Constraint matching(String pattern) {
    return new Matching(Pattern.compile(pattern));
  }

  static Constraint oneOf(String... values) {
    return new OneOf(List.of(values));
  }
}
