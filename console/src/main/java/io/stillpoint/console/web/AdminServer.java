package io.stillpoint.console.web;

import com.sun.net.httpserver.HttpHandler;
import com.sun.net.httpserver.HttpServer;
import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsServer;
import io.stillpoint.support.concurrent.Threads;
import io.stillpoint.support.net.ListenerStatus;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Listens on one address with the JDK's HTTP server. It shares no threads or limits with the
 * DynamoDB endpoint.
 */
final class AdminServer implements AutoCloseable {
  /** An idle connection occupies a file descriptor, but no thread. */
  private static final int MAX_CONNECTIONS = 1_024;

  private static final int MAX_CONCURRENT_REQUESTS = 64;
  private static final int IDLE_THREAD_SECONDS = 30;

  /**
   * Limits that the JDK accepts only as system properties; see the module jdk.httpserver. Times are
   * in seconds.
   */
  private static final Map<String, String> LIMITS =
      Map.of(
          "jdk.httpserver.maxConnections", Integer.toString(MAX_CONNECTIONS),
          "sun.net.httpserver.maxReqTime", "10",
          "sun.net.httpserver.maxRspTime", "120",
          "sun.net.httpserver.nodelay", "true");

  private final AdminSettings settings;
  private final HttpServer server;
  private final AtomicLong rejected = new AtomicLong();
  private final ExecutorService workers =
      new ThreadPoolExecutor(
          0,
          MAX_CONCURRENT_REQUESTS,
          IDLE_THREAD_SECONDS,
          TimeUnit.SECONDS,
          new SynchronousQueue<>(),
          Threads.numberedFactory("stillpoint-admin"),
          (request, pool) -> {
            rejected.incrementAndGet();
            throw new RejectedExecutionException("All threads of the admin listener are busy");
          });

  /**
   * Starts listening.
   *
   * @param previousPort the port to keep if the settings allow it, or 0
   * @throws IOException if no port can be bound
   */
  AdminServer(AdminSettings settings, int previousPort, HttpHandler handler) throws IOException {
    LIMITS.forEach(System.getProperties()::putIfAbsent);
    this.settings = settings;
    server = createServer(settings);
    server.setExecutor(workers);
    server.createContext("/", handler);
    List<Integer> ports = new ArrayList<>(settings.ports());
    if (ports.contains(previousPort) || ports.contains(0)) {
      ports.add(0, previousPort);
    }
    bind(ports);
    server.start();
  }

  private static HttpServer createServer(AdminSettings settings) throws IOException {
    if (settings.tls().isEmpty()) {
      return HttpServer.create();
    }
    HttpsServer secure = HttpsServer.create();
    secure.setHttpsConfigurator(new HttpsConfigurator(settings.tls().get().context()));
    return secure;
  }

  private void bind(List<Integer> ports) throws IOException {
    String reason = "";
    for (int port : ports) {
      try {
        server.bind(new InetSocketAddress(settings.host(), port), MAX_CONNECTIONS);
        return;
      } catch (IOException e) {
        reason = e.getMessage();
      }
    }
    close();
    throw new IOException(
        "Cannot bind %s port %d: %s. Choose another with --admin-host or --admin-port."
            .formatted(settings.host().getHostAddress(), ports.get(0), reason));
  }

  AdminSettings settings() {
    return settings;
  }

  int port() {
    return server.getAddress().getPort();
  }

  /** Returns the load and the certificates. Reads the TLS files. */
  ListenerStatus status() {
    return ListenerStatus.of(
        countConnections(), MAX_CONNECTIONS, rejected.get(), settings.tls().orElse(null));
  }

  /** Asks Linux, because the JDK's server does not tell. Returns 0 on other systems. */
  private int countConnections() {
    // The columns are the row number, local address, remote address and state; see proc(5).
    Pattern established = Pattern.compile(" *\\d+: \\w+:%04X \\S+ 01 .*".formatted(port()));
    int count = 0;
    for (String table : List.of("/proc/self/net/tcp", "/proc/self/net/tcp6")) {
      try (Stream<String> rows = Files.lines(Path.of(table))) {
        count += (int) rows.filter(established.asMatchPredicate()).count();
      } catch (IOException | UncheckedIOException e) {
        // Not Linux, or no IPv6.
      }
    }
    return count;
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
    server.stop(0);
    workers.shutdownNow();
  }
}
