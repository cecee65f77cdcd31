package io.stillpoint.launcher.shell;

import io.stillpoint.launcher.error.ExitStatus;
import io.stillpoint.launcher.error.LaunchException;
import io.stillpoint.support.config.Platform;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.logging.Level;
import java.util.logging.Logger;
import org.jline.reader.Candidate;
import org.jline.reader.EndOfFileException;
import org.jline.reader.LineReader;
import org.jline.reader.LineReaderBuilder;
import org.jline.reader.ParsedLine;
import org.jline.reader.UserInterruptException;
import org.jline.reader.impl.DefaultParser;
import org.jline.terminal.Terminal;
import org.jline.terminal.TerminalBuilder;

/**
 * The interactive shell, with line editing, history and completion. Only this class uses JLine, so
 * one-shot commands do not load it.
 *
 * <p>Ctrl-C cancels a running command by reconnecting, which also discards the session's variables.
 * At the prompt it clears the line. Ctrl-D or {@code exit} quits.
 */
final class TerminalShell {
  static final String PROMPT = "stillpoint> ";

  /** The conventional exit status after Ctrl-C (128 + SIGINT). */
  private static final int INTERRUPTED = 130;

  private final ShellTarget server;
  private final Terminal terminal;
  private ShellClient client;

  TerminalShell(ShellTarget server, Terminal terminal) throws LaunchException {
    this.server = server;
    this.terminal = terminal;
    this.client = ShellClient.connect(server);
  }

  /** Runs until the user quits, and returns the last command's exit status. */
  static int run(ShellTarget server) throws LaunchException, IOException {
    // Suppress JLine's harmless warnings about limited terminals.
    Logger.getLogger("org.jline").setLevel(Level.OFF);
    try (Terminal terminal =
        TerminalBuilder.builder()
            .name("stillpoint")
            .system(true)
            // The stty provider is sufficient and needs no native library.
            .provider(TerminalBuilder.PROP_PROVIDER_EXEC)
            .build()) {
      return new TerminalShell(server, terminal).loop();
    }
  }

  private int loop() throws LaunchException {
    DefaultParser parser = new DefaultParser();
    // Send lines verbatim; the server's Gogo shell interprets quotes and escapes.
    parser.setEscapeChars(null);
    parser.setQuoteChars(new char[0]);
    LineReader reader =
        LineReaderBuilder.builder()
            .terminal(terminal)
            .appName("stillpoint")
            .parser(parser)
            .completer((r, line, candidates) -> complete(line, candidates))
            .option(LineReader.Option.DISABLE_EVENT_EXPANSION, true)
            .option(LineReader.Option.HISTORY_TIMESTAMPED, false)
            .build();
    enableHistory(reader);
    // Ignore Ctrl-C between the end of a command and the next prompt.
    terminal.handle(Terminal.Signal.INT, Terminal.SignalHandler.SIG_IGN);
    terminal
        .writer()
        .println(
            "Connected to the server on "
                + server
                + ". Tab completes, 'help' lists the commands, 'exit' quits.");
    int status = ExitStatus.OK.code();
    while (true) {
      try {
        String line = reader.readLine(PROMPT).strip();
        if (line.equals("exit") || line.equals("quit")) {
          return status;
        }
        if (!line.isEmpty()) {
          status = run(line);
        }
      } catch (UserInterruptException e) {
        // Ctrl-C at the prompt discards the line.
      } catch (EndOfFileException e) {
        return status;
      } finally {
        terminal.flush();
      }
    }
  }

  /** Stores the history in an owner-only file, since commands may contain sensitive data. */
  private void enableHistory(LineReader reader) {
    Path file = server.history();
    try {
      if (!Files.exists(file)) {
        Files.createFile(file, Platform.privateFile());
      }
      reader.setVariable(LineReader.HISTORY_FILE, file.toAbsolutePath());
    } catch (IOException | UnsupportedOperationException e) {
      // The shell is still usable without history.
      terminal.writer().println("Command history is disabled: " + e.getMessage());
    }
  }

  int run(String line) throws LaunchException {
    // Decides the race between completion and Ctrl-C. If Ctrl-C wins it closes the connection, even
    // when the response has already arrived, so the shell must reconnect.
    AtomicBoolean ended = new AtomicBoolean();
    ShellClient running = client;
    Terminal.SignalHandler before =
        terminal.handle(
            Terminal.Signal.INT,
            signal -> {
              if (ended.compareAndSet(false, true)) {
                running.cancel();
              }
            });
    int status;
    try {
      status = running.run(line);
    } catch (LaunchException e) {
      terminal.writer().println(e.getMessage());
      status = e.status().code();
    } catch (IOException e) {
      if (ended.compareAndSet(false, true)) {
        throw ShellClient.connectionLost(server, e);
      }
      terminal.writer().println();
      status = INTERRUPTED;
    } finally {
      terminal.handle(Terminal.Signal.INT, before);
    }
    if (!ended.compareAndSet(false, true)) {
      client = ShellClient.connect(server);
    }
    return status;
  }

  private void complete(ParsedLine line, List<Candidate> candidates) {
    ByteArrayOutputStream found = new ByteArrayOutputStream();
    String typed = line.line().substring(0, line.cursor());
    // Use a separate connection, so that completion cannot block or break the session.
    try (ShellClient completionClient =
        ShellClient.connect(server, found, OutputStream.nullOutputStream())) {
      if (completionClient.run("server:complete " + GogoSyntax.quote(typed))
          != ExitStatus.OK.code()) {
        return;
      }
    } catch (IOException | LaunchException e) {
      // The next command will report the lost connection.
      return;
    }
    found
        .toString(StandardCharsets.UTF_8)
        .lines()
        .filter(word -> !word.isEmpty())
        .forEach(word -> candidates.add(new Candidate(word)));
  }
}
