package io.stillpoint.server.net;

import io.stillpoint.server.tls.ReloadingTls;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The load and the certificates of a listener.
 *
 * @param connections the number of open connections
 * @param limit the number at which the listener evicts or rejects connections
 * @param rejected the connections that it has rejected for overload since it started
 * @param evictions the {@link Evictions} since it started, by reason
 * @param certificates the chain that clients receive, leaf first; empty without TLS
 * @param tlsProblem why the TLS files cannot replace that chain
 */
public record ListenerStatus(
    int connections,
    int limit,
    long rejected,
    Map<String, Long> evictions,
    List<X509Certificate> certificates,
    Optional<String> tlsProblem) {
  /** Describes a listener, and reads its TLS files again. {@code tls} is null for plain HTTP. */
  public static ListenerStatus of(
      int connections, int limit, long rejected, Evictions evictions, @Nullable ReloadingTls tls) {
    Optional<String> problem = tls == null ? Optional.empty() : tls.reload();
    return new ListenerStatus(
        connections,
        limit,
        rejected,
        evictions.totals(),
        tls == null ? List.of() : tls.chain(),
        problem);
  }

  /** Converts the status to JDK types, because this class cannot cross a bundle boundary. */
  public Map<String, Object> toMap() {
    return Map.of(
        "connections", connections,
        "limit", limit,
        "rejected", rejected,
        "evictions", evictions,
        "certificates", certificates,
        "tlsProblem", tlsProblem);
  }

  /** Reverses {@link #toMap}. */
  @SuppressWarnings("unchecked")
  public static ListenerStatus fromMap(Map<?, ?> values) {
    return new ListenerStatus(
        (Integer) get(values, "connections"),
        (Integer) get(values, "limit"),
        (Long) get(values, "rejected"),
        (Map<String, Long>) get(values, "evictions"),
        ((List<?>) get(values, "certificates")).stream().map(X509Certificate.class::cast).toList(),
        (Optional<String>) get(values, "tlsProblem"));
  }

  private static Object get(Map<?, ?> values, String key) {
    return Objects.requireNonNull(values.get(key), key);
  }
}
