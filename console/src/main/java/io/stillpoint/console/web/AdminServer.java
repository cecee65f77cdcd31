package io.stillpoint.console.web;

import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.UnpooledByteBufAllocator;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.EventLoop;
import io.netty.channel.socket.SocketChannel;
import io.netty.handler.codec.http.HttpResponseEncoder;
import io.stillpoint.listener.Admission;
import io.stillpoint.listener.ConnectionLimiter;
import io.stillpoint.listener.EventLoops;
import io.stillpoint.listener.RequestDecoder;
import io.stillpoint.server.net.Evictions;
import io.stillpoint.server.net.ListenerStatus;
import io.stillpoint.server.net.OpenFiles;
import io.stillpoint.support.concurrent.Failures;
import io.stillpoint.support.concurrent.Threads;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Listens on one address, and serves one request per connection. One event loop does all I/O, and
 * worker threads run the {@link Handler}. It shares no threads or limits with the DynamoDB
 * endpoint.
 */
// Netty reports a failed close or registration by closing the channel, and the loop ends the timer.
@SuppressWarnings("FutureReturnValueIgnored")
final class AdminServer implements AutoCloseable {
  private static final String THREAD_NAME = "stillpoint-admin";
  private static final int MAX_CONNECTIONS = 512;
  private static final int MAX_CONCURRENT_REQUESTS = 64;
  private static final int MAX_HEADER_BYTES = 32 * 1024;

  /** Unpooled heap buffers, because a saturated endpoint may have used up the direct memory. */
  private static final ByteBufAllocator BUFFERS = new UnpooledByteBufAllocator(false);

  /** Serves requests. Thread-safe. */
  interface Handler {
    /** Sets the response. Runs on a worker thread, and may block. */
    void handle(WebExchange exchange) throws IOException;

    /** Judges a request by the credential in its headers. Must not block. */
    default Allowance allowanceFor(WebExchange exchange) {
      return Allowance.ANONYMOUS;
    }
  }

  private final AdminSettings settings;
  private final Handler handler;
  private final EventLoops loops = new EventLoops(THREAD_NAME + "-io", 1);
  private final int port;
  private final int limit = Math.min(MAX_CONNECTIONS, OpenFiles.connectionLimit() / 4);
  private final ConnectionLimiter limiter = new ConnectionLimiter();
  private final Semaphore handling = new Semaphore(MAX_CONCURRENT_REQUESTS, true);
  private final Evictions evictions = new Evictions("admin listener");
  private final AtomicLong rejected = new AtomicLong();
  private final ExecutorService workers =
      Executors.newCachedThreadPool(Threads.numberedFactory(THREAD_NAME));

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
    port = bind(ports);
    eventLoop().scheduleWithFixedDelay(evictions::logSummary, 1, 1, TimeUnit.SECONDS);
  }

  /** Listens on the first free one of the ports, and returns it. */
  private int bind(List<Integer> ports) throws IOException {
    String reason = "";
    for (int candidate : ports) {
      try {
        InetSocketAddress address = new InetSocketAddress(settings.host(), candidate);
        Channel listener = loops.listen(address, limiter, new ConnectionAdmission());
        return ((InetSocketAddress) listener.localAddress()).getPort();
      } catch (IOException e) {
        reason = e.getMessage();
      }
    }
    close();
    throw new IOException(
        "Cannot bind %s port %d: %s. Choose another with --admin-host or --admin-port."
            .formatted(settings.host().getHostAddress(), ports.get(0), reason));
  }

  private final class ConnectionAdmission implements Admission {
    @Override
    public int limit() {
      return limit;
    }

    @Override
    public void admit(SocketChannel channel) {
      channel.config().setAllocator(BUFFERS);
      AdminConnection connection = new AdminConnection(AdminServer.this, channel);
      settings
          .tls()
          .map(tls -> loops.newTlsHandler(tls.context(), connection.client()))
          .ifPresent(channel.pipeline()::addLast);
      channel
          .pipeline()
          .addLast(new RequestDecoder(MAX_HEADER_BYTES), new HttpResponseEncoder(), connection);
      eventLoop().register(channel);
      channel.closeFuture().addListener(closed -> connection.onClosed());
    }

    @Override
    public void reject(SocketChannel channel) {
      rejected.incrementAndGet();
      eventLoop().register(channel).addListener(ChannelFutureListener.CLOSE);
    }
  }

  Allowance allowanceFor(WebExchange exchange) {
    return handler.allowanceFor(exchange);
  }

  /** Has a worker set the response. The result fails if there is none to send. */
  CompletableFuture<Void> handle(WebExchange exchange) {
    return CompletableFuture.runAsync(() -> handleInTurn(exchange), workers);
  }

  private void handleInTurn(WebExchange exchange) {
    try {
      handling.acquire();
    } catch (InterruptedException e) {
      throw new CancellationException("The listener is closing");
    }
    try {
      handler.handle(exchange);
    } catch (HttpException e) {
      exchange.sendError(e.status(), Failures.message(e));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    } finally {
      exchange.releaseWorker();
      handling.release();
    }
  }

  EventLoop eventLoop() {
    return loops.all().get(0);
  }

  ConnectionLimiter limiter() {
    return limiter;
  }

  Evictions evictions() {
    return evictions;
  }

  AdminSettings settings() {
    return settings;
  }

  int port() {
    return port;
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

  /** Closes the port and all connections, and interrupts the workers. */
  @Override
  public void close() {
    loops.stop();
    workers.shutdownNow();
  }
}
