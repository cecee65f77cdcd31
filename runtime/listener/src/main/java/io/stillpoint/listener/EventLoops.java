package io.stillpoint.listener;

import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoop;
import io.netty.channel.SingleThreadIoEventLoop;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.util.ResourceLeakDetector;
import io.netty.util.concurrent.DefaultThreadFactory;
import io.netty.util.concurrent.FastThreadLocal;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs the event loops and the TLS handshakes of one listener, on daemon threads. Call {@link
 * #listen} and {@link #stop} from any other thread.
 *
 * <p>This class replaces Netty's EventLoopGroup, which signals termination on a global thread. That
 * thread lives for another second and would retain the class loader of a stopped bundle.
 */
// stop() joins the threads instead of waiting for their futures.
@SuppressWarnings("FutureReturnValueIgnored")
public final class EventLoops {
  private static final Logger LOG = LoggerFactory.getLogger(EventLoops.class);
  private static final int STOP_MILLIS = 2000;

  static {
    // Netty's leak sampling costs 2.5% of event loop time.
    if (System.getProperty("io.netty.leakDetection.level") == null) {
      ResourceLeakDetector.setLevel(ResourceLeakDetector.Level.DISABLED);
    }
  }

  private final List<EventLoop> loops = new ArrayList<>();
  private final List<Thread> threads = new CopyOnWriteArrayList<>();
  private final HandshakeQueue handshakes;

  /**
   * Creates the loops. Each starts its thread with its first task.
   *
   * @param name the prefix of the threads' names
   */
  public EventLoops(String name, int threads) {
    // Half of the processors, so that a flood of handshakes leaves the rest to open connections.
    int handshakeThreads = Math.min(threads, Runtime.getRuntime().availableProcessors() / 2);
    handshakes = new HandshakeQueue(Math.max(1, handshakeThreads), newFactory(name + "-tls"));
    ThreadFactory factory = newFactory(name);
    for (int i = 0; i < threads; i++) {
      loops.add(new SingleThreadIoEventLoop(null, factory, NioIoHandler.newFactory()));
    }
  }

  private ThreadFactory newFactory(String name) {
    // Netty's own factory is needed here: its threads support fast thread-locals and buffer caches.
    ThreadFactory daemons = new DefaultThreadFactory(name, true);
    return task -> {
      Thread thread = daemons.newThread(task);
      threads.add(thread);
      return thread;
    };
  }

  /** Returns the first handler of a TLS connection. Its handshake does not occupy an event loop. */
  public ChannelHandler newTlsHandler(SSLContext context, Client client) {
    SSLEngine engine = context.createSSLEngine();
    engine.setUseClientMode(false);
    return new TlsHandler(engine, handshakes, client);
  }

  public List<EventLoop> all() {
    return List.copyOf(loops);
  }

  /**
   * Binds an address, and accepts connections on the first loop until the returned channel is
   * closed or the loops stop.
   *
   * @param limiter decides whether there is room for a connection
   * @throws IOException with the operating system's message, if the address cannot be bound
   */
  public Channel listen(InetSocketAddress address, ConnectionLimiter limiter, Admission admission)
      throws IOException {
    try {
      Channel listener = new NioServerSocketChannel();
      listener.config().setOption(ChannelOption.SO_REUSEADDR, true);
      listener.config().setOption(ChannelOption.SO_BACKLOG, ConnectionLimiter.BACKLOG);
      listener.pipeline().addLast(new Acceptor(limiter, handshakes, admission));
      ChannelFuture bound = loops.get(0).register(listener).awaitUninterruptibly();
      if (bound.isSuccess()) {
        bound = listener.bind(address).awaitUninterruptibly();
      }
      if (!bound.isSuccess()) {
        listener.close().awaitUninterruptibly(STOP_MILLIS);
        throw new IOException(bound.cause().getMessage(), bound.cause());
      }
      return listener;
    } finally {
      // Netty's thread-locals on the calling thread would retain class loaders of stopped bundles.
      FastThreadLocal.removeAll();
    }
  }

  /** Closes all channels, stops the loops, and waits up to two seconds for each thread to exit. */
  public void stop() {
    handshakes.stop();
    for (EventLoop loop : loops) {
      loop.shutdownGracefully(0, STOP_MILLIS, TimeUnit.MILLISECONDS);
    }
    boolean interrupted = Thread.interrupted();
    for (Thread thread : threads) {
      try {
        // The termination future completes while the thread is still running, so join the thread.
        thread.join(STOP_MILLIS);
        if (thread.isAlive()) {
          LOG.error("The thread {} did not end within {} ms.", thread.getName(), STOP_MILLIS);
        }
      } catch (InterruptedException e) {
        interrupted = true;
      }
    }
    FastThreadLocal.removeAll();
    if (interrupted) {
      Thread.currentThread().interrupt();
    }
  }
}
