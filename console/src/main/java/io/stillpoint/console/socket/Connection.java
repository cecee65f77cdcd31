package io.stillpoint.console.socket;

import io.stillpoint.console.command.Invoker;
import io.stillpoint.console.command.ProgressBar;
import io.stillpoint.console.command.Shell;
import io.stillpoint.support.concurrent.Threads;
import java.io.IOException;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.felix.service.command.CommandProcessor;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Serves one shell client. Commands run on a worker thread while this connection's thread keeps
 * reading, so it can detect a disconnect and interrupt the command.
 */
final class Connection implements Runnable {
  private static final Logger LOG = LoggerFactory.getLogger(Connection.class);

  /** Time allowed for a worker thread to terminate after it has sent the exit status. */
  private static final long WORKER_EXIT_TIMEOUT_MILLIS = 5_000;

  /** The optional first line of a command, with the client's working directory. */
  private static final Pattern DIRECTORY = Pattern.compile("#directory (\\P{Cntrl}+)\n");

  private final SocketChannel channel;
  private final String user;
  private final FrameWriter frames;
  private final CommandProcessor processor;
  private final Shell shell;
  private final Consumer<Connection> onClose;

  private volatile @Nullable Thread worker;

  /**
   * Creates a connection that owns the channel.
   *
   * @param onClose called once when the connection has ended
   */
  Connection(
      SocketChannel channel,
      String user,
      CommandProcessor processor,
      Shell shell,
      Consumer<Connection> onClose) {
    this.user = user;
    this.shell = shell;
    this.channel = channel;
    this.frames = new FrameWriter(channel);
    this.processor = processor;
    this.onClose = onClose;
  }

  @Override
  public void run() {
    try (CommandRunner runner =
        new CommandRunner(processor, shell::suggestCommand, frames.output(), frames.error())) {
      FrameReader reader = new FrameReader(channel);
      for (byte[] line = reader.readCommand(); line != null; line = reader.readCommand()) {
        start(runner, new String(line, StandardCharsets.UTF_8));
      }
    } catch (IOException e) {
      LOG.debug("Shell connection closed", e);
    } finally {
      close();
      onClose.accept(this);
    }
  }

  private void start(CommandRunner runner, String line) throws IOException {
    if (!awaitWorker(WORKER_EXIT_TIMEOUT_MILLIS)) {
      throw new IOException("Received a command while the previous command was still running");
    }
    Matcher header = DIRECTORY.matcher(line);
    Path directory = header.lookingAt() ? Path.of(header.group(1)) : null;
    String command = directory == null ? line : line.substring(header.end());
    Invoker invoker = Invoker.local(user, directory);
    Thread next =
        Threads.create(
            Thread.currentThread().getName() + "-command",
            () -> {
              Shell.setInvoker(invoker);
              ProgressBar.setDisplay(frames::writeProgress);
              try {
                frames.writeExit(runner.run(command));
              } catch (IOException e) {
                LOG.debug("Shell client disconnected before receiving the exit status", e);
              }
            });
    worker = next;
    next.start();
  }

  /** Waits for the current command, if any, and returns false if it is still running. */
  boolean awaitWorker(long millis) {
    Thread running = worker;
    if (running == null) {
      return true;
    }
    try {
      running.join(Math.max(1, millis));
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    return !running.isAlive();
  }

  /** Closes the channel and interrupts the current command. Idempotent and thread-safe. */
  void close() {
    Thread running = worker;
    if (running != null) {
      running.interrupt();
    }
    try {
      channel.close();
    } catch (IOException e) {
      LOG.debug("Cannot close a shell connection", e);
    }
  }

  /** Sends an error message and a failure status to a client that will not be served. */
  static void reject(SocketChannel channel, String message) throws IOException {
    FrameWriter frames = new FrameWriter(channel);
    byte[] text = (message + "\n").getBytes(StandardCharsets.UTF_8);
    frames.error().write(text);
    frames.writeExit(1);
  }
}
