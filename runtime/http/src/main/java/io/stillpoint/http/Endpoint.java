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
 * import this package.
 */
@ProviderType
public interface Endpoint extends Supplier<Map<String, Object>> {
  /**
   * Service property: {@link #LISTENING}, {@link #DRAINING}, {@link #WAITING} or {@link #FAILED}.
   */
  String STATUS = "stillpoint.http.status";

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

  /** Value of {@link #STATUS} while the server accepts requests at {@link #ADDRESS}. */
  String LISTENING = "LISTENING";

  /** Value of {@link #STATUS} while the server still accepts requests, but is about to stop. */
  String DRAINING = "DRAINING";

  /** Value of {@link #STATUS} if the listener could not start; see {@link #REASON}. */
  String FAILED = "FAILED";

  /** Value of {@link #STATUS} until the engine knows whether access keys protect the address. */
  String WAITING = "WAITING";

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
