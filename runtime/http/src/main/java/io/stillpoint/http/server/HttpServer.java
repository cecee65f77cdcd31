package io.stillpoint.http.server;

import io.netty.channel.Channel;
import io.netty.handler.codec.http.HttpMethod;
import io.stillpoint.engine.request.RequestHandler;
import io.stillpoint.http.config.Mode;
import io.stillpoint.http.config.Settings;
import io.stillpoint.http.config.TlsFiles;
import io.stillpoint.http.protocol.DirectResponse;
import io.stillpoint.http.protocol.MediaType;
import io.stillpoint.listener.Client;
import io.stillpoint.listener.ConnectionLimiter;
import io.stillpoint.listener.EventLoops;
import io.stillpoint.server.net.Evictions;
import io.stillpoint.server.net.HostNames;
import io.stillpoint.server.net.ListenerStatus;
import io.stillpoint.server.net.OpenFiles;
import io.stillpoint.server.tls.ReloadingTls;
import io.stillpoint.support.concurrent.Failures;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.URI;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Serves the DynamoDB API on one address until it is closed.
 *
 * <p>The event loops are daemon threads named {@code stillpoint-http-*}. Public methods may be
 * called from any thread except an event loop.
 */
public final class HttpServer implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(HttpServer.class);

  /** Prefix of the event loops' thread names. */
  public static final String THREAD_NAME = "stillpoint-http";

  private static final int FORCED_STOP_MILLIS = 2000;

  /** About twice the heap that a connection needs for the largest unfinished header. */
  private static final int HEAP_PER_CONNECTION = 96 * 1024;

  /** How long the connections that were accepted at the end of a drain have to begin a request. */
  private static final int LAST_REQUESTS_MILLIS = 1000;

  private final Supplier<RequestHandler> handler;
  private final Supplier<Phase> phase;
  private final long processLimit =
      Math.min(OpenFiles.connectionLimit(), Runtime.getRuntime().maxMemory() / HEAP_PER_CONNECTION);
  private final Evictions evictions = new Evictions("endpoint");
  private final QueueBudget budget = new QueueBudget(evictions);
  private final ConnectionLimiter limiter = new ConnectionLimiter();
  private final AtomicLong rejected = new AtomicLong();
  private final CountDownLatch allClosed = new CountDownLatch(1);
  private final EventLoops loops;
  private final List<EventLoopContext> contexts;
  private final Channel listener;
  private volatile Settings settings;
  private volatile HostNames hostNames;
  private volatile @Nullable ReloadingTls tls;
  private volatile boolean stopping;
  private volatile boolean portClosed;

  /**
   * Binds the address and starts serving.
   *
   * @param handler returns the current engine, or null if there is none; called on an event loop
   *     for each request, so it must not block
   * @param phase returns the current phase, likewise without blocking
   * @throws BindException if the address or the TLS files are unusable; no thread or socket is left
   *     open
   */
  public HttpServer(Settings settings, Supplier<RequestHandler> handler, Supplier<Phase> phase)
      throws BindException {
    this.settings = settings;
    this.handler = handler;
    this.phase = phase;
    this.hostNames = new HostNames(settings.host(), settings.hosts());
    tls = loadTls(settings.tls());
    loops = new EventLoops(THREAD_NAME, settings.threads());
    contexts = loops.all().stream().map(loop -> new EventLoopContext(this, loop)).toList();
    InetSocketAddress address = new InetSocketAddress(settings.host(), settings.port());
    try {
      listener = loops.listen(address, limiter, new ConnectionAdmission(this, loops, contexts));
    } catch (IOException e) {
      loops.stop();
      throw new BindException(describeBindFailure(settings, e), e);
    }
    contexts.forEach(EventLoopContext::scheduleSweep);
  }

  private static @Nullable ReloadingTls loadTls(@Nullable TlsFiles files) throws BindException {
    try {
      return files == null ? null : new ReloadingTls(files.certificate(), files.key());
    } catch (IOException e) {
      throw new BindException(Failures.message(e), e);
    }
  }

  /** Java reports these errors as one exception type, with only the operating system's text. */
  private static String describeBindFailure(Settings settings, Throwable cause) {
    String where = "Port " + settings.port() + " on " + settings.host();
    String message = String.valueOf(cause.getMessage());
    if (message.contains("in use")) {
      return where + " is in use. Choose another with --port.";
    }
    if (message.contains("ermission denied")) {
      return where + " requires elevated privileges. Choose port 1024 or higher with --port.";
    }
    if (message.contains("assign requested address")) {
      return settings.host() + " is not an address of this machine. Use 127.0.0.1.";
    }
    return where + " cannot be bound: " + message + ". Choose another with --port.";
  }

  /** Returns the listener's URL. */
  public URI address() {
    int port = ((InetSocketAddress) listener.localAddress()).getPort();
    String host = settings.host().contains(":") ? "[" + settings.host() + "]" : settings.host();
    return URI.create((tls == null ? "http://" : "https://") + host + ":" + port);
  }

  /**
   * Applies new settings, including to open connections. The address and thread count do not
   * change. Turning TLS on or off closes the open connections after their responses.
   *
   * @throws BindException if the new TLS files are unusable; nothing has changed then
   */
  public void apply(Settings changed) throws BindException {
    boolean schemeChanged = (tls == null) != (changed.tls() == null);
    if (!Objects.equals(settings.tls(), changed.tls())) {
      tls = loadTls(changed.tls());
    }
    if (schemeChanged) {
      finishConnections();
    }
    hostNames = new HostNames(settings.host(), changed.hosts());
    settings =
        new Settings(
            settings.host(),
            settings.port(),
            changed.hosts(),
            changed.region(),
            settings.threads(),
            changed.limits(),
            changed.tls(),
            changed.corsOrigins(),
            settings.mode());
  }

  private void finishConnections() {
    for (EventLoopContext loop : contexts) {
      loop.eventLoop().execute(() -> loop.connections().forEach(Connection::finish));
    }
  }

  /** Returns the settings in effect. */
  public Settings settings() {
    return settings;
  }

  /** Returns the number of in-flight requests across all connections. */
  public int queuedRequests() {
    return budget.requests();
  }

  /** Returns the bytes of buffered request bodies and unsent responses. */
  public long queuedBytes() {
    return budget.bytes();
  }

  /** Returns the number of open connections. */
  public int connections() {
    return limiter.size();
  }

  /** Returns the load and the certificates. Reads the TLS files. */
  public ListenerStatus status() {
    return ListenerStatus.of(limiter.size(), maxConnections(), rejected.get(), evictions, tls);
  }

  List<EventLoopContext> loops() {
    return contexts;
  }

  /** Checks a Host header. Off loopback any name will do, because every request is signed. */
  boolean allowsHost(String header) {
    return !settings.isLoopback() || hostNames.allows(header);
  }

  /** Returns null for plain HTTP. */
  @Nullable ReloadingTls tls() {
    return tls;
  }

  QueueBudget budget() {
    return budget;
  }

  RequestHandler handler() {
    return handler.get();
  }

  /**
   * Answers {@code GET /} or {@code HEAD /}, with which balancers and tools probe for readiness.
   */
  DirectResponse health(HttpMethod method) {
    boolean standard = settings.mode() == Mode.STANDARD;
    if (standard && method.equals(HttpMethod.HEAD)) {
      return DirectResponse.notAnApiRequest();
    }
    RequestHandler engine = handler();
    boolean ready = engine != null && phase.get() == Phase.SERVING && engine.isReady();
    if (!ready) {
      return DirectResponse.unavailable(
          MediaType.JSON_1_0, "The server is not ready. Run health:check to see why.");
    }
    return standard ? DirectResponse.healthy(settings.region()) : DirectResponse.healthyLocal();
  }

  boolean isDraining() {
    return phase.get() == Phase.DRAINING;
  }

  boolean isStopping() {
    return stopping;
  }

  /** Returns the configured connection limit, capped by the file descriptors and the heap. */
  int maxConnections() {
    return (int) Math.min(settings.limits().maxConnections(), processLimit);
  }

  ConnectionLimiter limiter() {
    return limiter;
  }

  Evictions evictions() {
    return evictions;
  }

  void connectionRejected() {
    rejected.incrementAndGet();
  }

  void connectionClosed(Client client) {
    limiter.remove(client);
    if (portClosed && limiter.size() == 0) {
      allClosed.countDown();
    }
  }

  /**
   * Stops accepting connections, waits up to the stop timeout for in-flight requests, then closes
   * the remaining connections and stops the event loops. Each connection's last response carries
   * {@code Connection: close}. Repeated calls have no effect.
   */
  @Override
  public void close() {
    if (stopping) {
      return;
    }
    if (isDraining()) {
      // A slow balancer still sends clients. It can redirect those that are refused, but not those
      // that were accepted.
      closePort();
      awaitAllClosed(LAST_REQUESTS_MILLIS);
    }
    // Set the flag first, so that no new request starts once the port is closed.
    stopping = true;
    closePort();
    finishConnections();
    int grace = settings.limits().stopTimeoutMillis();
    if (!awaitAllClosed(grace)) {
      LOG.warn(
          "{} requests did not finish within {} ms; closing {} connections.",
          budget.requests(),
          grace,
          limiter.size());
    }
    loops.stop();
  }

  private void closePort() {
    listener.close().awaitUninterruptibly(FORCED_STOP_MILLIS);
    portClosed = true;
  }

  /** Returns whether all connections closed in time. An interrupt ends the wait early. */
  private boolean awaitAllClosed(int millis) {
    try {
      return limiter.size() == 0 || allClosed.await(millis, TimeUnit.MILLISECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return false;
    }
  }
}
