package io.stillpoint.console.socket;

import io.stillpoint.console.command.CommandException;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.felix.gogo.runtime.Parser;
import org.apache.felix.gogo.runtime.Parser.Executable;
import org.apache.felix.gogo.runtime.Parser.Operator;
import org.apache.felix.gogo.runtime.Parser.Program;
import org.apache.felix.gogo.runtime.Parser.Statement;
import org.apache.felix.gogo.runtime.Token;

/**
 * Splits a command line using Gogo's parser and rejects pipes and redirections. Gogo would run
 * those inside the server, where they could overwrite the server's files.
 */
final class CommandLines {
  /** Starts a command substitution inside a quoted string. */
  private static final String SUBSTITUTION = "$(";

  /** A comment, single-quoted text, an escaped character, or double-quoted text as group 1. */
  private static final Pattern QUOTED =
      Pattern.compile(
          "(?s)(?<![^\\s;])(?:#|//)[^\\n]*+|'[^']*+'|\\\\.|\"((?:[^\"\\\\]++|\\\\.)*+)\"");

  private CommandLines() {}

  /**
   * Returns the commands of a line in order.
   *
   * @throws CommandException if the line has a syntax error or an unsupported operator
   */
  static List<String> split(String line) {
    Program program = parse(keepQuotedText(line));
    validate(program);
    List<String> commands = new ArrayList<>();
    for (Executable part : program.tokens()) {
      if (!(part instanceof Operator)) {
        commands.add(part.toString());
      }
    }
    return commands;
  }

  /**
   * Puts double-quoted text in single quotes, unless it has a substitution. Gogo would turn <code>
   * "{a,b}"</code> into {@code "a b"}, and {@code "a$b"} into {@code "a"}.
   */
  private static String keepQuotedText(String line) {
    return QUOTED.matcher(line).replaceAll(quoted -> Matcher.quoteReplacement(requote(quoted)));
  }

  private static String requote(MatchResult quoted) {
    String text = quoted.group(1);
    if (text == null || text.contains("${") || text.contains(SUBSTITUTION)) {
      return quoted.group();
    }
    return "'" + text.replaceAll("\\\\([\"\\\\$])", "$1").replace("'", "'\\''") + "'";
  }

  private static Program parse(String line) {
    try {
      return new Parser(line).program();
    } catch (RuntimeException e) {
      // Gogo's syntax errors have no more specific common supertype.
      throw CommandException.usageError("Syntax error: " + e.getMessage());
    }
  }

  private static void validate(Program program) {
    program.tokens().forEach(CommandLines::validate);
  }

  private static void validate(Token token) {
    switch (token) {
      case Operator _ -> {
        if (Token.eq("&", token) || Token.eq("||", token)) {
          throw CommandException.usageError(
              "'"
                  + token
                  + "' is not supported. Separate commands with ';'. Execution stops at the first "
                  + "failure.");
        }
      }
      case Parser.Pipeline pipeline -> throw unsupported(pipeline.tokens().get(1));
      case Statement statement -> {
        if (!statement.redirections().isEmpty()) {
          throw unsupported(statement.redirections().get(0));
        }
        statement.tokens().forEach(CommandLines::validate);
      }
      case Parser.Sequence sequence -> validate(sequence.program());
      case Parser.Closure closure -> validate(closure.program());
      case Parser.Array array -> {
        array.list().forEach(CommandLines::validate);
        array.map().values().forEach(CommandLines::validate);
      }
      default -> validateString(token.toString());
    }
  }

  /** Rejects any {@code >} after a substitution, since Gogo parses it only during evaluation. */
  private static void validateString(String text) {
    int substitution = text.indexOf(SUBSTITUTION);
    if (substitution >= 0 && text.indexOf('>', substitution) >= 0) {
      throw unsupported(">");
    }
  }

  private static CommandException unsupported(CharSequence operator) {
    return CommandException.usageError(
        "'"
            + operator
            + "' is not supported in the server's shell. Use it in your system shell instead:"
            + " bin/stillpoint table:list "
            + operator
            + " …");
  }
}
