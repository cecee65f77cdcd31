package io.stillpoint.engine.request;

import io.stillpoint.api.bytes.Bytes;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.osgi.annotation.versioning.ProviderType;

/**
 * Requests that a starting server sends to itself, so that its code is compiled and its database
 * connections are open before clients arrive (NET-5). The transport sends them, and then closes
 * this object. Thread-safe.
 */
@ProviderType
public interface WarmUp extends AutoCloseable {
  /** The OSGi service that begins a warm-up. */
  @ProviderType
  interface Source {
    /**
     * Returns empty if no other server would serve the clients meanwhile. Blocks for seconds at
     * most.
     */
    Optional<WarmUp> begin();
  }

  /** An operation such as {@code GetItem}, and its JSON. */
  record Sample(String operation, Bytes body) {}

  /**
   * The requests of one client.
   *
   * @param round to be repeated; the client may stop after any request
   * @param cleanup to be sent last, because it deletes what any round may have left
   */
  record Script(List<Sample> round, Sample cleanup) {}

  /**
   * Returns a handler that accepts only the signatures of {@link #sign}, and has no user's table.
   */
  RequestHandler handler();

  /** Returns the scripts, which should run concurrently. */
  List<Script> scripts();

  /** Returns the headers of a signed request to a host, without its length. */
  Map<String, String> sign(String host, Sample sample);

  /**
   * Returns false once clients need this server, or a backend is changing. Call it several times a
   * second. Blocks for seconds at most.
   */
  boolean mayContinue();

  @Override
  void close();
}
