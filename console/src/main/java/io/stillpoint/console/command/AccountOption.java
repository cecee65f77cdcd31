package io.stillpoint.console.command;

import io.stillpoint.engine.request.Caller;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Option;
import picocli.CommandLine.TypeConversionException;

/** The {@code --account} option of commands that name a table. */
public final class AccountOption {
  /** ACCOUNT/TABLE, or a table's ARN. */
  private static final Pattern QUALIFIED =
      Pattern.compile("(?:arn:aws:dynamodb:[^:]*:)?(\\d{12})(?::table)?/([\\w.-]+)");

  @Option(
      names = "--account",
      paramLabel = "ACCOUNT",
      converter = TwelveDigits.class,
      description = "The account that owns the table (default: " + Caller.DEFAULT_ACCOUNT + ").")
  @Nullable String id;

  static final class TwelveDigits implements ITypeConverter<String> {
    @Override
    public String convert(String text) {
      if (!text.matches("\\d{12}")) {
        throw new TypeConversionException("An account ID has 12 digits.");
      }
      return text;
    }
  }

  /** Returns the selected account ID, which has 12 digits. */
  public String id() {
    return Objects.requireNonNullElse(id, Caller.DEFAULT_ACCOUNT);
  }

  /** Returns whether a command for all tables covers an account: any, unless one was given. */
  public boolean covers(String account) {
    return id == null || id.equals(account);
  }

  /** Returns an account ID for a table cell or a suggested command: empty for the default one. */
  public static String unlessDefault(String account) {
    return account.equals(Caller.DEFAULT_ACCOUNT) ? "" : account;
  }

  /**
   * Returns the name in a table's argument. If that includes an account, as listings print it,
   * selects the account.
   */
  public String unqualify(String argument) {
    Matcher name = QUALIFIED.matcher(argument);
    if (!name.matches()) {
      return argument;
    } else if (!covers(name.group(1))) {
      throw CommandException.usageError("A command can name only one account.");
    }
    id = name.group(1);
    return name.group(2);
  }
}
