package io.stillpoint.http.server;

import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelFutureListener;
import io.stillpoint.engine.request.Response;
import io.stillpoint.http.protocol.MediaType;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tracks one request until its response has been written.
 *
 * <p>To save allocations, one object serves as the engine's reply callback, the task that passes
 * the response to the event loop, and the write listener. The atomic reference holds the first
 * response supplied, or null until then.
 */
final class Exchange extends AtomicReference<Response>
    implements Consumer<Response>, Runnable, ChannelFutureListener {
  private static final long serialVersionUID = 1L;
  private static final Logger LOG = LoggerFactory.getLogger(Exchange.class);

  private final transient Connection connection;
  private final String id;

  /** Whether the engine has accepted the signature, or needs none. */
  volatile boolean authenticated;

  /** The response's content type. This field and those below are confined to the event loop. */
  MediaType type = MediaType.JSON_1_0;

  /** What the log calls the request: its operation, or else its method. */
  String name = "a request";

  boolean keepAlive = true;

  boolean fromBrowser;

  /** Additional header lines of the response, each ending in CRLF. */
  String extraHeaders = "";

  /** Whether to drain input before closing, because the client may still be sending. */
  boolean linger;

  /** Whether the response has reached the event loop and can be sent. */
  boolean ready;

  /** Whether this exchange counts toward the limit on in-flight requests. */
  boolean counted;

  /** Whether the reservations have been given back. */
  boolean released;

  /** Bytes reserved from the {@link QueueBudget}. */
  long reservedBytes;

  /** The {@link System#nanoTime} at which the body was complete. */
  long receivedNanos;

  Exchange(Connection connection, String id) {
    this.connection = connection;
    this.id = id;
  }

  /** Returns the response. Call this only once it has been supplied. */
  Response response() {
    Response response = get();
    if (response == null) {
      throw new IllegalStateException("request " + id + " has no response yet");
    }
    return response;
  }

  String id() {
    return id;
  }

  /** Accepts the response, or logs and drops a duplicate. Thread-safe and non-blocking. */
  @Override
  public void accept(Response response) {
    Response result = response == null ? connection.replaceNullResponse(this) : response;
    if (!compareAndSet(null, result)) {
      LOG.error("Dropped a second response to request {} (status {}).", id, result.status());
      result.release();
      return;
    }
    if (connection.inEventLoop()) {
      connection.onResponse(this);
      return;
    }
    try {
      connection.execute(this);
    } catch (RejectedExecutionException e) {
      // The server has stopped and closed the connection.
      LOG.debug("Dropped the response to request {}: the server has stopped.", id);
      result.release();
    }
  }

  /** Runs a task on the connection's event loop or, if that has stopped, at once. Thread-safe. */
  void runOnEventLoop(Runnable task) {
    if (connection.inEventLoop()) {
      task.run();
      return;
    }
    try {
      connection.execute(task);
    } catch (RejectedExecutionException stopped) {
      task.run();
    }
  }

  @Override
  public void run() {
    connection.onResponse(this);
  }

  @Override
  public void operationComplete(ChannelFuture future) {
    connection.onSent(this);
  }
}
