package io.stillpoint.console.socket;

import io.stillpoint.console.GogoCommands;
import io.stillpoint.console.command.CommandEnabler;
import io.stillpoint.console.command.Shell;
import io.stillpoint.server.audit.Actor;
import io.stillpoint.server.audit.AuditEvent;
import io.stillpoint.support.concurrent.Threads;
import io.stillpoint.support.concurrent.Wait;
import java.io.IOException;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.SocketChannel;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.felix.service.command.CommandProcessor;
import org.jspecify.annotations.Nullable;
import org.osgi.framework.BundleContext;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.service.component.annotations.Reference;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Accepts shell connections from a {@link ShellListener}. If the framework property {@value
 * #RUN_DIRECTORY_PROPERTY} is not set, the server runs without a shell.
 */
@Component(
    service = ShellSocket.class,
    immediate = true,
    // Accept clients only while Gogo learns of the commands.
    reference = @Reference(name = "functions", service = GogoCommands.class))
public final class ShellSocket {
  /** The framework property that holds the absolute path of the data folder's run directory. */
  public static final String RUN_DIRECTORY_PROPERTY = "stillpoint.run";

  private static final Logger LOG = LoggerFactory.getLogger(ShellSocket.class);
  private static final int MAX_CONNECTIONS = 16;
  private static final long DRAIN_NANOS = TimeUnit.SECONDS.toNanos(1);

  private final CommandProcessor processor;
  private final CommandEnabler commands;
  private final Shell shell;
  private final Set<Connection> connections = ConcurrentHashMap.newKeySet();
  private final AtomicInteger connectionIds = new AtomicInteger();
  private @Nullable ShellListener server;

  /**
   * Binds the socket. A failure is only logged, because the server can serve tables without a
   * shell.
   */
  @Activate
  public ShellSocket(
      BundleContext context,
      @Reference CommandProcessor processor,
      @Reference CommandEnabler commands,
      @Reference Shell shell) {
    this.shell = shell;
    this.commands = commands;
    this.processor = processor;
    String runDirectory = context.getProperty(RUN_DIRECTORY_PROPERTY);
    if (runDirectory == null) {
      LOG.info("The shell is disabled: framework property {} is not set", RUN_DIRECTORY_PROPERTY);
      return;
    }
    try {
      open(Path.of(runDirectory));
    } catch (IOException | UnsupportedOperationException e) {
      LOG.warn("The shell is disabled: cannot open its socket: {}", e.getMessage(), e);
    }
  }

  private void open(Path runDirectory) throws IOException {
    ShellListener listener = ShellListener.open(runDirectory);
    server = listener;
    Threads.start("stillpoint-shell", () -> accept(listener));
  }

  private void accept(ShellListener listener) {
    while (true) {
      try {
        SocketChannel client = listener.channel().accept();
        serve(client, listener.identify(client));
      } catch (ClosedChannelException e) {
        return;
      } catch (IOException e) {
        // The cause may be temporary, such as too many open files. Pause to avoid a busy loop.
        LOG.warn("Cannot accept a shell connection: {}", e.getMessage());
        if (!Wait.pause(Duration.ofMillis(200))) {
          return;
        }
      }
    }
  }

  private void serve(SocketChannel channel, ShellListener.Peer peer) throws IOException {
    String rejection = null;
    if (!peer.allowed()) {
      rejection = "Permission denied: only the server's user and root can use the shell.";
      LOG.warn("Rejected a shell connection from an unauthorized user");
      new AuditEvent(new Actor("shell", peer.name(), ""), "connect", "", AuditEvent.Result.DENIED)
          .record();
    } else if (connections.size() >= MAX_CONNECTIONS) {
      rejection =
          MAX_CONNECTIONS
              + " shells are already connected, which is the limit. Close one and try again.";
    }
    if (rejection != null) {
      try (channel) {
        Connection.reject(channel, rejection);
      }
      return;
    }

    commands.enableAll();
    Connection connection =
        new Connection(channel, peer.name(), processor, shell, connections::remove);
    connections.add(connection);
    Threads.start("stillpoint-shell-" + connectionIds.incrementAndGet(), connection);
  }

  /** Stops accepting connections and interrupts commands that do not finish within one second. */
  @Deactivate
  public void close() {
    try {
      if (server != null) {
        server.close();
      }
    } catch (IOException e) {
      LOG.warn("Cannot remove the shell socket: {}", e.getMessage());
    }
    long deadline = System.nanoTime() + DRAIN_NANOS;
    for (Connection connection : connections) {
      connection.awaitWorker(TimeUnit.NANOSECONDS.toMillis(deadline - System.nanoTime()));
      connection.close();
    }
  }
}
