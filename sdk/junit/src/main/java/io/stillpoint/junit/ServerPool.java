package io.stillpoint.junit;

import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentLinkedDeque;
import org.junit.jupiter.api.extension.ExtensionContext.Store;

/**
 * Lends servers to tests, one test at a time each, and keeps them until the last test has run.
 * Thread-safe.
 */
@SuppressWarnings("deprecation") // JUnit closes an AutoCloseable only since 5.13.
final class ServerPool implements AutoCloseable, Store.CloseableResource {
  private final Deque<ServerProcess> idle = new ConcurrentLinkedDeque<>();

  /**
   * A server while a test or a class has it. JUnit closes a lease before the pool, which is older.
   */
  final class Lease implements AutoCloseable, Store.CloseableResource {
    private final ServerProcess server;
    private final Set<List<Path>> seeds = new HashSet<>();
    private boolean failed;
    private boolean closed;

    private Lease(ServerProcess server) {
      this.server = server;
    }

    /** Returns the endpoint, after loading a seed unless this lease has done so before. */
    synchronized URI endpoint(List<Path> seed) {
      try {
        URI endpoint = server.open(seeds.contains(seed) ? List.of() : seed);
        seeds.add(seed);
        return endpoint;
      } catch (IOException | InterruptedException e) {
        if (e instanceof InterruptedException) {
          Thread.currentThread().interrupt();
        }
        failed = true;
        throw new IllegalStateException("Cannot start Stillpoint: " + e.getMessage(), e);
      }
    }

    @Override
    public synchronized void close() throws IOException {
      if (closed) {
        return;
      }
      closed = true;
      if (!failed && server.reset()) {
        idle.push(server);
      } else {
        server.close();
      }
    }
  }

  Lease lease() {
    return new Lease(Objects.requireNonNullElseGet(idle.poll(), ServerProcess::start));
  }

  @Override
  public void close() throws IOException {
    for (ServerProcess server = idle.poll(); server != null; server = idle.poll()) {
      server.close();
    }
  }
}
