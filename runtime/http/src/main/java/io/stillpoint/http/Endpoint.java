package io.stillpoint.http;

import java.net.URI;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import org.osgi.annotation.versioning.ProviderType;

/**
 * Reports the state of the HTTP listener. The service is registered while the HTTP bundle is
 * active, even if binding failed. Its properties are plain strings, so a consumer does not have to
 * import this package. {@code EndpointStatus} defines the property with the state.
 */
@ProviderType
public interface Endpoint extends Supplier<Map<String, Object>> {
  /**
   * Service property: the listener's URL, such as http://127.0.0.1:8000. Present while listening.
   */
  String ADDRESS = "stillpoint.http.address";

  /**
   * Service property: why the listener failed and what the operator can do. Present after a
   * failure, and while draining.
   */
  String REASON = "stillpoint.http.reason";

  /**
   * Service property: why the latest configuration change was rejected. Present while the previous
   * configuration remains in effect.
   */
  String REJECTED_CONFIGURATION = "stillpoint.http.configuration.refused";

  /** Returns the listener's URL, or empty if it is not listening. Thread-safe and non-blocking. */
  Optional<URI> address();

  /**
   * Exercises the request paths while other servers serve the clients (NET-5), and returns at once
   * if none does. The launcher calls this once, by reflection.
   *
   * @param limit for how long to send requests; cleaning up can take some seconds more
   */
  void warmUp(Duration limit) throws InterruptedException;

  /**
   * Returns the listener's load and certificates, as {@code ListenerStatus.toMap} encodes them, or
   * an empty map if it is not listening. Thread-safe; reads the TLS files.
   */
  @Override
  Map<String, Object> get();
}
