package io.stillpoint.console.web;

import io.stillpoint.api.storage.Deadline;
import io.stillpoint.support.concurrent.Threads;
import io.stillpoint.support.concurrent.Wait;
import io.stillpoint.support.net.Client;
import io.stillpoint.support.net.ConnectionLimiter;
import io.stillpoint.support.net.ConnectionLimiter.Decision;
import io.stillpoint.support.net.Evictions;
import io.stillpoint.support.net.ListenerStatus;
import io.stillpoint.support.net.OpenFiles;
import java.io.BufferedInputStream;
import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicLong;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Listens on one address, and serves one request per connection, each on its own thread. It shares
 * no threads or limits with the DynamoDB endpoint.
 */
final class AdminServer implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(AdminServer.class);
  private static final int MAX_CONNECTIONS = 512;
  private static final int MAX_CONCURRENT_REQUESTS = 64;
  private static final Duration REQUEST_TIMEOUT = Duration.ofSeconds(10);
  private static final Duration RESPONSE_TIMEOUT = Duration.ofMinutes(2);
  private static final Duration SWEEP_INTERVAL = Duration.ofSeconds(1);

  /** Serves requests. Thread-safe. */
  interface Handler {
    void handle(WebExchange exchange) throws IOException;

    /** Returns whether the headers prove who sent the request. */
    default boolean isAuthenticated(WebExchange exchange) {
      return false;
    }
  }

  private final AdminSettings settings;
  private final Handler handler;
  private final ServerSocket listener;
  private final Thread acceptor;
  private final int limit = Math.min(MAX_CONNECTIONS, OpenFiles.connectionLimit() / 4);
  private final ConnectionLimiter limiter = new ConnectionLimiter();
  private final Set<Connection> connections = ConcurrentHashMap.newKeySet();
  private final Semaphore handling = new Semaphore(MAX_CONCURRENT_REQUESTS, true);
  private final Evictions evictions = new Evictions("admin listener");
  private final AtomicLong rejected = new AtomicLong();
  private final ExecutorService workers =
      Executors.newCachedThreadPool(Threads.numberedFactory("stillpoint-admin"));

  /**
   * Starts listening.
   *
   * @param previousPort the port to keep if the settings allow it, or 0
   * @throws IOException if no port can be bound
   */
  AdminServer(AdminSettings settings, int previousPort, Handler handler) throws IOException {
    this.settings = settings;
    this.handler = handler;
    List<Integer> ports = new ArrayList<>(settings.ports());
    if (ports.contains(previousPort) || ports.contains(0)) {
      ports.add(0, previousPort);
    }
    listener = bind(ports);
    listener.setSoTimeout((int) SWEEP_INTERVAL.toMillis());
    acceptor = Threads.start("stillpoint-admin-accept", this::acceptAll);
  }

  private ServerSocket bind(List<Integer> ports) throws IOException {
    String reason = "";
    for (int port : ports) {
      try {
        return new ServerSocket(port, ConnectionLimiter.BACKLOG, settings.host());
      } catch (IOException e) {
        reason = e.getMessage();
      }
    }
    throw new IOException(
        "Cannot bind %s port %d: %s. Choose another with --admin-host or --admin-port."
            .formatted(settings.host().getHostAddress(), ports.get(0), reason));
  }

  private void acceptAll() {
    while (!listener.isClosed()) {
      try {
        admit(listener.accept());
      } catch (SocketTimeoutException e) {
        // Time to check the deadlines.
      } catch (IOException | OutOfMemoryError e) {
        // Usually a lack of file descriptors or threads.
        if (!listener.isClosed()) {
          LOG.error("The admin listener cannot accept a connection: {}", e.toString());
          Wait.pause(SWEEP_INTERVAL);
        }
      }
      connections.stream().filter(each -> each.deadline.hasPassed()).forEach(Connection::close);
      evictions.logSummary();
    }
    connections.forEach(Connection::close);
    workers.shutdownNow();
  }

  private void admit(Socket socket) throws IOException {
    Decision decision = limiter.makeRoom(limit);
    while (decision == Decision.WAIT && Wait.pause(ConnectionLimiter.RETRY_DELAY)) {
      decision = limiter.makeRoom(limit);
    }
    if (decision == Decision.ADMIT) {
      workers.execute(new Connection(socket));
    } else {
      rejected.incrementAndGet();
      socket.close();
    }
  }

  /** Serves one request. Closing the socket ends any wait for the client. */
  private final class Connection implements Runnable {
    private final Socket socket;
    private final Client client = new Client(this::evict);
    private volatile Deadline deadline = Deadline.after(REQUEST_TIMEOUT);

    Connection(Socket socket) {
      this.socket = socket;
      limiter.add(client);
      connections.add(this);
    }

    @Override
    public void run() {
      client.renewGrace();
      try (Socket stream =
          settings.tls().isEmpty()
              ? socket
              : settings
                  .tls()
                  .get()
                  .context()
                  .getSocketFactory()
                  .createSocket(socket, null, true)) {
        socket.setTcpNoDelay(true);
        WebExchange exchange = new WebExchange(socket);
        try {
          serve(exchange, stream);
        } catch (HttpException e) {
          exchange.sendError(e.status(), e.getMessage());
        }
        exchange.writeResponse(stream.getOutputStream());
      } catch (IOException | InterruptedException e) {
        LOG.debug("Lost an admin connection: {}", e.toString());
      } finally {
        close();
      }
    }

    private void serve(WebExchange exchange, Socket stream)
        throws IOException, InterruptedException {
      InputStream in = new BufferedInputStream(stream.getInputStream());
      exchange.readHead(in);
      boolean authenticated = handler.isAuthenticated(exchange);
      client.setBusy(authenticated);
      if (authenticated) {
        // An operator may upload a plugin over a slow link.
        deadline = Deadline.after(RESPONSE_TIMEOUT);
      }
      exchange.readBody(in, stream.getOutputStream(), authenticated);
      client.setBusy(true);
      deadline = Deadline.after(RESPONSE_TIMEOUT);
      handling.acquire();
      try {
        handler.handle(exchange);
      } finally {
        handling.release();
      }
      // Every response gets a grace period, or a slow health check's could be evicted unsent.
      client.renewGrace();
      client.setBusy(authenticated);
    }

    private void evict() {
      if (client.confirmEviction()) {
        evictions.record(Evictions.CONNECTIONS, socket.getInetAddress().getHostAddress());
        close();
      }
    }

    private void close() {
      closeQuietly(socket);
      connections.remove(this);
      limiter.remove(client);
    }
  }

  private static void closeQuietly(Closeable socket) {
    try {
      socket.close();
    } catch (IOException e) {
      LOG.debug("Cannot close a socket: {}", e.toString());
    }
  }

  AdminSettings settings() {
    return settings;
  }

  int port() {
    return listener.getLocalPort();
  }

  /** Returns the load and the certificates. Reads the TLS files. */
  ListenerStatus status() {
    return ListenerStatus.of(
        limiter.size(), limit, rejected.get(), evictions, settings.tls().orElse(null));
  }

  /** Returns a URL that works on this machine. */
  String address() {
    String host =
        settings.host().isAnyLocalAddress() ? "localhost" : settings.host().getHostAddress();
    return (settings.tls().isPresent() ? "https://" : "http://")
        + (host.contains(":") ? "[" + host + "]" : host)
        + ":"
        + port();
  }

  @Override
  public void close() {
    closeQuietly(listener);
    acceptor.interrupt();
    try {
      // The port stays bound until the thread has left accept().
      acceptor.join(REQUEST_TIMEOUT.toMillis());
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
