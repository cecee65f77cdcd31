package io.stillpoint.support.config;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/**
 * Creates the usual types of settings. All ranges include both ends.
 *
 * <p>Declarations run while the server starts, so a type compiles no pattern and builds no text
 * until it is used.
 */
public final class SettingTypes {
  private SettingTypes() {}

  /** Accepts any text. See {@link SettingType#allowed} for the form of {@code allowed}. */
  public static SettingType<String> text(String allowed) {
    return new AnyText(allowed);
  }

  /** Accepts text that matches a regular expression as a whole. */
  public static SettingType<String> matching(String regex, String allowed) {
    return new MatchingText(regex, allowed);
  }

  /** Accepts one of at least two words, in exactly this spelling. */
  public static SettingType<String> oneOf(String... words) {
    return new Word(List.of(words));
  }

  /**
   * Accepts the name of one of an enum's constants, of which there are at least two, in any case.
   */
  public static <E extends Enum<E>> SettingType<E> constantOf(Class<E> type) {
    return new Constant<>(type);
  }

  /** Accepts {@code true} and {@code false}. */
  public static SettingType<Boolean> flag() {
    return new Flag();
  }

  /** Accepts a decimal {@code int}. */
  public static SettingType<Integer> integer(int min, int max) {
    return new IntRange(new LongRange(min, max));
  }

  /** Accepts a decimal {@code long}. */
  public static SettingType<Long> longInteger(long min, long max) {
    return new LongRange(min, max);
  }

  /** Accepts a whole number of milliseconds. */
  public static SettingType<Duration> millis(long min, long max) {
    return new Millis(new LongRange(min, max));
  }

  /**
   * Accepts the path of a PEM file, or nothing. It rejects a key that was pasted in place of the
   * path, which later messages would show. Declare the setting as {@link
   * Setting.Builder#concealed}.
   */
  public static SettingType<String> pemPath() {
    return matching("(?!.*-----)\\P{Cntrl}*", "the path of a PEM file");
  }

  /** Accepts a reference to a secret, but never the secret itself. */
  public static SettingType<SecretReference> secret() {
    return new Secret();
  }

  /** Accepts values that are separated by commas, and skips the blank ones. */
  public static <T> SettingType<List<T>> listOf(SettingType<T> element) {
    return new CommaList<>(element, 0);
  }

  /** Like {@link #listOf}, but needs at least one value. */
  public static <T> SettingType<List<T>> nonEmptyListOf(SettingType<T> element) {
    return new CommaList<>(element, 1);
  }

  private record AnyText(String allowed) implements SettingType<String> {
    @Override
    public Optional<String> parse(String text) {
      return Optional.of(text);
    }
  }

  private record MatchingText(String regex, String allowed) implements SettingType<String> {
    @Override
    public Optional<String> parse(String text) {
      return text.matches(regex) ? Optional.of(text) : Optional.empty();
    }
  }

  private record Word(List<String> words) implements SettingType<String> {
    @Override
    public Optional<String> parse(String text) {
      return words.contains(text) ? Optional.of(text) : Optional.empty();
    }

    @Override
    public String allowed() {
      int last = words.size() - 1;
      return String.join(", ", words.subList(0, last)) + " or " + words.get(last);
    }
  }

  private record Constant<E extends Enum<E>>(Class<E> type) implements SettingType<E> {
    @Override
    public Optional<E> parse(String text) {
      for (E constant : type.getEnumConstants()) {
        if (constant.name().equalsIgnoreCase(text)) {
          return Optional.of(constant);
        }
      }
      return Optional.empty();
    }

    @Override
    public String allowed() {
      List<String> names = new ArrayList<>();
      for (E constant : type.getEnumConstants()) {
        names.add(constant.name().toLowerCase(Locale.ROOT));
      }
      return new Word(names).allowed();
    }
  }

  private record Flag() implements SettingType<Boolean> {
    @Override
    public Optional<Boolean> parse(String text) {
      return switch (text) {
        case "true" -> Optional.of(true);
        case "false" -> Optional.of(false);
        default -> Optional.empty();
      };
    }

    @Override
    public String allowed() {
      return "true or false";
    }
  }

  private record LongRange(long min, long max) implements SettingType<Long> {
    @Override
    public Optional<Long> parse(String text) {
      try {
        long number = Long.parseLong(text);
        return number >= min && number <= max ? Optional.of(number) : Optional.empty();
      } catch (NumberFormatException e) {
        return Optional.empty();
      }
    }

    @Override
    public String allowed() {
      return "a whole number from " + min + " to " + max;
    }
  }

  private record IntRange(LongRange range) implements SettingType<Integer> {
    @Override
    public Optional<Integer> parse(String text) {
      return range.parse(text).map(Long::intValue);
    }

    @Override
    public String allowed() {
      return range.allowed();
    }
  }

  private record Millis(LongRange range) implements SettingType<Duration> {
    @Override
    public Optional<Duration> parse(String text) {
      return range.parse(text).map(Duration::ofMillis);
    }

    @Override
    public String allowed() {
      return range.allowed() + " (milliseconds)";
    }
  }

  private record Secret() implements SettingType<SecretReference> {
    @Override
    public Optional<SecretReference> parse(String text) {
      return SecretReference.tryParse(text);
    }

    @Override
    public String allowed() {
      return "file:PATH or env:NAME";
    }

    @Override
    public boolean isSecret() {
      return true;
    }
  }

  private record CommaList<T>(SettingType<T> element, int minSize) implements SettingType<List<T>> {
    @Override
    public Optional<List<T>> parse(String text) {
      List<T> values = new ArrayList<>();
      for (String part : text.split(",", -1)) {
        if (part.isBlank()) {
          continue;
        }
        Optional<T> value = element.parse(part.strip());
        if (value.isEmpty()) {
          return Optional.empty();
        }
        values.add(value.get());
      }
      return values.size() < minSize ? Optional.empty() : Optional.of(List.copyOf(values));
    }

    @Override
    public String allowed() {
      return element.allowed() + ", or several separated by commas";
    }

    @Override
    public boolean isSecret() {
      return element.isSecret();
    }
  }
}
