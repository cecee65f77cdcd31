package io.stillpoint.http.server;

import io.netty.channel.SingleThreadIoEventLoop;
import io.netty.channel.nio.NioIoHandler;
import io.netty.util.ResourceLeakDetector;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Starts and stops the server's event loops.
 *
 * <p>This class replaces Netty's EventLoopGroup, which signals termination on a global thread. That
 * thread lives for another second and would retain the class loader of a stopped bundle.
 */
// stop() joins the threads instead of waiting for their futures.
@SuppressWarnings("FutureReturnValueIgnored")
final class EventLoops {
  private static final Logger LOG = LoggerFactory.getLogger(EventLoops.class);
  private static final int STOP_MILLIS = 2000;

  static {
    // Netty's leak sampling costs 2.5% of event loop time.
    if (System.getProperty("io.netty.leakDetection.level") == null) {
      ResourceLeakDetector.setLevel(ResourceLeakDetector.Level.DISABLED);
    }
  }

  private final List<EventLoopContext> loops = new ArrayList<>();
  private final List<Thread> threads = new CopyOnWriteArrayList<>();

  EventLoops(HttpServer server, int threads) {
    // Netty's own factory is needed here: its threads support fast thread-locals and buffer caches.
    ThreadFactory daemons = new DefaultThreadFactory(HttpServer.THREAD_NAME, true);
    ThreadFactory factory =
        task -> {
          Thread thread = daemons.newThread(task);
          this.threads.add(thread);
          return thread;
        };
    for (int i = 0; i < threads; i++) {
      loops.add(
          new EventLoopContext(
              server, new SingleThreadIoEventLoop(null, factory, NioIoHandler.newFactory())));
    }
  }

  List<EventLoopContext> all() {
    return loops;
  }

  /** Stops the event loops and waits up to two seconds for each thread to exit. */
  void stop() {
    for (EventLoopContext loop : loops) {
      loop.eventLoop().shutdownGracefully(0, STOP_MILLIS, TimeUnit.MILLISECONDS);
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
    if (interrupted) {
      Thread.currentThread().interrupt();
    }
  }
}
