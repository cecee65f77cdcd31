package io.stillpoint.console.socket;

import io.stillpoint.console.command.CommandException;
import io.stillpoint.console.command.SecretMask;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.function.UnaryOperator;
import org.apache.felix.gogo.runtime.CommandNotFoundException;
import org.apache.felix.gogo.runtime.SyntaxError;
import org.apache.felix.service.command.CommandProcessor;
import org.apache.felix.service.command.CommandSession;
import org.apache.felix.service.command.Converter;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs command lines in one Gogo session and converts their results to output and an exit status.
 */
final class CommandRunner implements AutoCloseable {
  /** The POSIX exit status for an unknown command. */
  static final int NOT_FOUND = 127;

  /** The Gogo variable that lists the scopes searched for an unqualified command name. */
  private static final String SCOPE = "SCOPE";

  private static final Logger LOG = LoggerFactory.getLogger(CommandRunner.class);

  private final CommandSession session;
  private final PrintStream out;
  private final PrintStream err;

  /** Gives the text that follows an unknown command's name. */
  private final UnaryOperator<String> suggestions;

  CommandRunner(
      CommandProcessor processor,
      UnaryOperator<String> suggestions,
      OutputStream out,
      OutputStream err) {
    this.suggestions = suggestions;
    this.out = new PrintStream(out, true, StandardCharsets.UTF_8);
    this.err = new PrintStream(err, true, StandardCharsets.UTF_8);
    session = processor.createSession(InputStream.nullInputStream(), this.out, this.err);
    // By default Gogo searches all scopes, so 'stop' could mean server:stop or backend:stop.
    session.put(SCOPE, "help:recover:top");
    // Otherwise Gogo would expand a table pattern such as cart-* to the names of files.
    session.currentDir(null);
  }

  /**
   * Runs the commands of a line and prints their results, stopping at the first failure.
   *
   * @return the exit status; if it is not 0, the reason has been written to the error stream
   */
  int run(String line) {
    String running = line;
    try {
      for (String command : CommandLines.split(line)) {
        running = command;
        Object value = session.execute(command);
        if (value != null) {
          CharSequence text = session.format(value, Converter.INSPECT);
          out.println(text == null ? "" : text.toString().stripTrailing());
        }
      }
      return 0;
      // Every failure must produce an exit status, or the client would wait forever.
    } catch (Exception e) {
      return reportFailure(running, e);
    } catch (LinkageError | StackOverflowError | AssertionError e) {
      return reportFailure(running, e);
    }
  }

  private int reportFailure(String line, Throwable thrown) {
    for (Throwable t = thrown; t != null; t = t.getCause()) {
      if (t instanceof CommandException failure) {
        if (!failure.output().isEmpty()) {
          out.println(failure.output());
        }
        err.println(failure.getMessage());
        return failure.status();
      }
      if (t instanceof InterruptedException) {
        err.println("Interrupted: the shell disconnected or the server is stopping.");
        return CommandException.FAILED;
      }
      if (t instanceof SyntaxError) {
        // Not logged, because the message quotes an argument.
        err.println(
            "Syntax error: "
                + SecretMask.maskText(String.valueOf(t.getMessage()))
                + "\nPut the argument in single quotes.");
        return CommandException.USAGE;
      }
      if (t instanceof CommandNotFoundException) {
        err.println(
            "Unknown command: "
                + SecretMask.maskText(line.strip())
                + suggestions.apply(line.strip().split("\\s", 2)[0])
                + "\nRun 'help' to list the commands ('bin/stillpoint exec help' outside the shell).");
        return NOT_FOUND;
      }
    }
    // Log only the command name, because the arguments may contain a secret.
    LOG.warn("Command {} failed", line.strip().split("\\s", 2)[0], thrown);
    String message = thrown.getMessage();
    err.println(message == null || message.isBlank() ? thrown.toString() : message);
    err.println("See log/stillpoint.log for details.");
    return CommandException.FAILED;
  }

  @Override
  public void close() {
    session.close();
  }
}
