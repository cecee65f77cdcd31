package io.stillpoint.engine.access.jwks;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.nimbusds.jose.util.JSONObjectUtils;
import io.stillpoint.api.storage.Deadline;
import io.stillpoint.support.concurrent.Failures;
import io.stillpoint.support.tls.TrustedRoots;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.ConnectException;
import java.net.URI;
import java.net.URISyntaxException;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.security.GeneralSecurityException;
import java.text.ParseException;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;

/** Fetches the keys that an issuer publishes. Thread-safe. */
public final class KeyEndpoint {
  private static final int MAX_RESPONSE_BYTES = 256 << 10;
  private static final String DISCOVERY_PATH = "/.well-known/openid-configuration";

  /** Other names do not count, because whoever controls DNS could point them elsewhere. */
  private static final Pattern LOOPBACK = Pattern.compile("localhost|127(\\.\\d{1,3}){3}|\\[::1]");

  private final String issuerUrl;
  private final boolean discovers;
  private final URI firstUrl;
  private final Optional<SSLContext> authorities;

  /** Created on first use, because it starts a thread. */
  private @Nullable HttpClient client;

  /**
   * Validates the arguments, without contacting the issuer.
   *
   * @param jwksUrl empty to use OpenID Connect discovery
   * @param certificates the authorities to trust, in PEM; empty for those of the Java runtime
   */
  public KeyEndpoint(String issuerUrl, Optional<String> jwksUrl, Optional<String> certificates)
      throws KeySetException {
    this.issuerUrl = issuerUrl;
    discovers = jwksUrl.isEmpty();
    firstUrl = secureUrl(jwksUrl.orElse(issuerUrl.replaceFirst("/$", "") + DISCOVERY_PATH));
    authorities =
        certificates.isEmpty() ? Optional.empty() : Optional.of(trust(certificates.get()));
  }

  private static URI secureUrl(String text) throws KeySetException {
    URI url;
    try {
      url = new URI(text);
    } catch (URISyntaxException e) {
      throw new KeySetException("The URL of the keys is malformed: " + e.getReason() + ".");
    }
    if (url.getHost() == null || url.getUserInfo() != null) {
      throw new KeySetException("The URL of the keys must have a host, and no user or password.");
    }
    boolean localHttp = "http".equals(url.getScheme()) && LOOPBACK.matcher(url.getHost()).matches();
    if (!isHttps(url) && !localHttp) {
      throw new KeySetException("The URL of the keys must use https, or http on loopback.");
    }
    return url;
  }

  private static boolean isHttps(URI url) {
    return "https".equals(url.getScheme());
  }

  private static SSLContext trust(String pem) throws KeySetException {
    if (pem.contains("PRIVATE KEY")) {
      throw new KeySetException("The CA file contains a private key. Supply only certificates.");
    }
    try {
      return TrustedRoots.context(new ByteArrayInputStream(pem.getBytes(UTF_8)));
    } catch (IOException | GeneralSecurityException e) {
      throw new KeySetException("The CA file cannot be read. Supply certificates in PEM.");
    }
  }

  /** Blocks for the keys. The deadline covers discovery, and the last byte of each response. */
  public SigningKeys fetch(Deadline deadline) throws KeySetException {
    URI url = discovers ? keysUrl(get(firstUrl, deadline)) : firstUrl;
    return SigningKeys.parsePublished(get(url, deadline));
  }

  /** Follows https://openid.net/specs/openid-connect-discovery-1_0.html, section 4. */
  private URI keysUrl(String discoveryDocument) throws KeySetException {
    Map<String, Object> document;
    try {
      document = Objects.requireNonNull(JSONObjectUtils.parse(discoveryDocument));
    } catch (ParseException | RuntimeException e) {
      throw new KeySetException(firstUrl + " is not a JSON object.");
    }
    if (!issuerUrl.equals(document.get("issuer"))) {
      throw new KeySetException(firstUrl + " describes another issuer.");
    }
    if (!(document.get("jwks_uri") instanceof String location)) {
      throw new KeySetException(firstUrl + " has no jwks_uri.");
    }
    URI url = secureUrl(location);
    // A remote issuer must not direct requests to the services on this server's loopback.
    if (isHttps(firstUrl) && !isHttps(url)) {
      throw new KeySetException(firstUrl + " has a jwks_uri without https.");
    }
    return url;
  }

  private String get(URI url, Deadline deadline) throws KeySetException {
    ByteArrayOutputStream body = new ByteArrayOutputStream();
    CompletableFuture<HttpResponse<Void>> overflow = new CompletableFuture<>();
    Consumer<byte[]> collector =
        part -> {
          if (body.size() + part.length > MAX_RESPONSE_BYTES) {
            overflow.completeExceptionally(new IOException("the response exceeds 256 KB"));
          } else {
            body.writeBytes(part);
          }
        };
    CompletableFuture<HttpResponse<Void>> pending =
        client()
            .sendAsync(
                HttpRequest.newBuilder(url).build(),
                HttpResponse.BodyHandlers.ofByteArrayConsumer(part -> part.ifPresent(collector)));
    try {
      int status =
          overflow
              .applyToEither(pending, HttpResponse::statusCode)
              .get(deadline.remainingNanos(), TimeUnit.NANOSECONDS);
      if (status != 200) {
        throw failure(url, "status " + status);
      }
      return body.toString(UTF_8);
    } catch (ExecutionException e) {
      Throwable cause = Failures.cause(e);
      throw failure(
          url, cause instanceof ConnectException ? "no connection" : Failures.message(cause));
    } catch (TimeoutException e) {
      throw failure(url, "no complete response in time");
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw failure(url, "interrupted");
    } finally {
      pending.cancel(true);
    }
  }

  private static KeySetException failure(URI url, String cause) {
    return new KeySetException("GET " + url + " failed: " + cause + ".");
  }

  private synchronized HttpClient client() {
    if (client == null) {
      HttpClient.Builder builder =
          HttpClient.newBuilder()
              .version(HttpClient.Version.HTTP_1_1)
              .followRedirects(HttpClient.Redirect.NEVER);
      authorities.ifPresent(builder::sslContext);
      client = builder.build();
    }
    return client;
  }
}
