package io.stillpoint.launcher.shell;

import io.stillpoint.launcher.error.ExitStatus;
import io.stillpoint.launcher.error.LaunchException;
import io.stillpoint.support.config.Platform;
import java.io.BufferedReader;
import java.io.DataInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;

/**
 * Sends commands to a running server and prints their output. A frame is a type byte, a length and
 * a payload; the types are C (command), O (output), E (error output), P (progress) and X (exit
 * status).
 */
public final class ShellClient implements AutoCloseable {
  /**
   * System property that bin/stillpoint sets when it runs on a terminal. {@code System.console()}
   * is unsuitable, because its meaning changed in Java 22.
   */
  private static final String TERMINAL = "stillpoint.terminal";

  /** System property that bin/stillpoint sets if standard error is a terminal that can redraw. */
  private static final String PROGRESS_BAR = "stillpoint.progressBar";

  private static final int MAX_FRAME_BYTES = 1 << 24;

  private final ShellTarget.Session session;
  private final OutputStream out;
  private final OutputStream err;
  private final ProgressDisplay progress;

  private ShellClient(ShellTarget.Session session, OutputStream out, OutputStream err) {
    this.session = session;
    this.out = out;
    this.err = err;
    this.progress = new ProgressDisplay(err, Boolean.getBoolean(PROGRESS_BAR));
  }

  /**
   * Runs one command, and prints its output to the given streams.
   *
   * @return the command's exit status
   * @throws LaunchException if no server is running or the connection is lost
   */
  public static int exec(ShellTarget server, String command, OutputStream out, OutputStream err)
      throws LaunchException {
    try (ShellClient client = connect(server, out, err)) {
      return client.run(command);
    } catch (IOException e) {
      throw connectionLost(server, e);
    }
  }

  /**
   * Runs commands from standard input until {@code exit} or end of input. On a terminal, adds line
   * editing, history and completion.
   *
   * @return the last command's exit status
   * @throws LaunchException if no server is running or the connection is lost
   */
  public static int interactive(ShellTarget server) throws LaunchException {
    try {
      return Boolean.getBoolean(TERMINAL) ? TerminalShell.run(server) : runPipedInput(server);
    } catch (IOException e) {
      throw connectionLost(server, e);
    }
  }

  private static int runPipedInput(ShellTarget server) throws LaunchException, IOException {
    Charset charset =
        Charset.forName(System.getProperty("native.encoding", Charset.defaultCharset().name()));
    int status = ExitStatus.OK.code();
    try (ShellClient client = connect(server)) {
      BufferedReader lines = new BufferedReader(new InputStreamReader(System.in, charset));
      while (true) {
        if (!Platform.isPosix()) {
          // JLine would need a native library here, and the Windows console edits lines itself.
          System.err.print(TerminalShell.PROMPT);
        }
        String line = lines.readLine();
        if (line == null || line.strip().equals("exit") || line.strip().equals("quit")) {
          return status;
        }
        if (!line.isBlank()) {
          status = client.run(line);
        }
      }
    }
  }

  /** Opens a session that prints to this process's standard streams. */
  static ShellClient connect(ShellTarget server) throws LaunchException {
    return connect(server, System.out, System.err);
  }

  static ShellClient connect(ShellTarget server, OutputStream out, OutputStream err)
      throws LaunchException {
    return new ShellClient(server.connect(), out, err);
  }

  static LaunchException connectionLost(ShellTarget server, IOException e) {
    return new LaunchException(
        ExitStatus.FAILED,
        e instanceof EOFException
            ? "the server on " + server + " closed the connection before the command finished"
            : "the connection to the server on " + server + " failed: " + e.getMessage());
  }

  /**
   * Runs a command and prints its output.
   *
   * @return the command's exit status
   * @throws IOException if the connection closes first
   */
  int run(String command) throws IOException, LaunchException {
    try {
      return session.run(command, this::readResponse);
    } finally {
      progress.clear();
    }
  }

  private int readResponse(DataInputStream in) throws IOException {
    while (true) {
      byte type = in.readByte();
      int length = in.readInt();
      if (length < 0 || length > MAX_FRAME_BYTES) {
        throw new IOException("invalid frame length of " + length + " bytes");
      }
      byte[] payload = in.readNBytes(length);
      if (payload.length < length) {
        throw new EOFException();
      }
      switch (type) {
        case 'O' -> print(out, payload);
        case 'E' -> print(err, payload);
        case 'P' ->
            progress.show(payload[0], new String(payload, 1, length - 1, StandardCharsets.UTF_8));
        case 'X' -> {
          return ByteBuffer.wrap(payload).getInt();
        }
        default -> throw new IOException("unknown frame type " + type);
      }
    }
  }

  private void print(OutputStream stream, byte[] text) throws IOException {
    progress.clear();
    stream.write(text);
    stream.flush();
  }

  /** Closes the connection, which interrupts the running command. May be called from any thread. */
  void cancel() {
    try {
      close();
    } catch (IOException e) {
      // The connection is unusable either way.
    }
  }

  @Override
  public void close() throws IOException {
    session.close();
  }
}
