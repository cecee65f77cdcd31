package io.stillpoint.engine.access.jwks;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.nimbusds.jose.JWSAlgorithm;
import com.nimbusds.jose.JWSHeader;
import com.nimbusds.jose.JWSObject;
import com.nimbusds.jose.util.JSONObjectUtils;
import com.nimbusds.jose.util.X509CertUtils;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsServer;
import io.stillpoint.api.storage.Deadline;
import io.stillpoint.engine.access.identity.TestIssuer;
import io.stillpoint.engine.access.identity.TokenVerifier;
import io.stillpoint.engine.access.identity.WebIdentities.Refused;
import io.stillpoint.engine.access.identity.WebIdentities.Verified;
import io.stillpoint.engine.access.role.Issuer;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.URI;
import java.nio.file.Path;
import java.security.KeyStore;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;

@Tag("IAM-5")
class KeyEndpointTest {
  private static final String FETCH = "[IAM-5/fetch] ";
  private static final String DISCOVERY = "/.well-known/openid-configuration";
  private static final InetSocketAddress ANY_PORT = new InetSocketAddress("127.0.0.1", 0);

  private final Map<String, String> documents = new ConcurrentHashMap<>();
  private final List<String> requested = new CopyOnWriteArrayList<>();
  private final List<HttpServer> servers = new ArrayList<>();
  private HttpServer server;
  private String url;
  private TestIssuer signer;

  @BeforeEach
  void start() throws IOException {
    server = HttpServer.create(ANY_PORT, 0);
    url = "http://" + serve(server);
    signer = new TestIssuer(url);
    documents.put("/keys", signer.jwks());
    describe(url, url + "/keys");
  }

  @AfterEach
  void stop() {
    servers.forEach(each -> each.stop(0));
  }

  @Test
  void fetchesOnlyWhatTheOperatorDeclared() throws Exception {
    TokenVerifier verifier = new TokenVerifier();
    List<Issuer> declared =
        List.of(signer.declare(new Issuer.FetchedKeys(Optional.empty(), Optional.empty())));
    TestIssuer forger = new TestIssuer(url + "/forged");
    assertInstanceOf(Refused.class, verifier.verify(forger.token(), declared, deadline()));
    assertEquals(List.of(), requested);

    documents.put("/forged", forger.jwks());
    URI forged = URI.create(forger.url());
    JWSHeader header =
        new JWSHeader.Builder(JWSAlgorithm.ES256).jwkURL(forged).x509CertURL(forged).build();
    String token = forger.sign(header, JWSObject.parse(signer.token()).getPayload());
    assertInstanceOf(Refused.class, verifier.verify(token, declared, deadline()));
    assertInstanceOf(Verified.class, verifier.verify(signer.token(), declared, deadline()));
    assertEquals(List.of(DISCOVERY, "/keys"), requested);
  }

  @Test
  void declarationsOfOneUrlShareNoKeys() {
    TokenVerifier verifier = new TokenVerifier();
    documents.put("/others", new TestIssuer(url).jwks());
    Issuer one =
        signer.declare(new Issuer.FetchedKeys(Optional.of(url + "/keys"), Optional.empty()));
    Issuer other =
        signer.declare(new Issuer.FetchedKeys(Optional.of(url + "/others"), Optional.empty()));
    assertInstanceOf(Verified.class, verifier.verify(signer.token(), List.of(one), deadline()));
    assertInstanceOf(
        Refused.class, verifier.verify(signer.token(), List.of(other), deadline()), FETCH);
  }

  @Test
  void refusesUnsafeDeclaration() {
    for (String keys :
        List.of("http://id.example", "http://127.0.0.1.example", "ftp://localhost")) {
      assertFails("must use https", () -> keysAt(keys));
    }
    assertFails("no user", () -> keysAt("https://user:secret@id.example"));
    assertFails("a host", () -> keysAt("file:/keys"));
    assertFails("private key", () -> trusting(url, "-----BEGIN EC PRIVATE KEY-----"));
    assertFails("cannot be read", () -> trusting(url, "text"));
    assertFails("cannot be read", () -> trusting(url, "\n"));
  }

  @Test
  void checksDiscoveryDocument() throws Exception {
    KeyEndpoint endpoint = discovering(url);
    describe(url + "/", url + "/keys");
    assertFails("another issuer", () -> endpoint.fetch(deadline()));
    discovering(url + "/").fetch(deadline());
    describe(url, url.replace("//", "//user@") + "/keys");
    assertFails("no user", () -> endpoint.fetch(deadline()));
    documents.put(DISCOVERY, "null");
    assertFails("not a JSON object", () -> endpoint.fetch(deadline()));
  }

  @Test
  void followsNoRedirect() {
    server.createContext(
        "/moved",
        exchange -> {
          exchange.getResponseHeaders().add("Location", url + "/keys");
          reply(exchange, 302, signer.jwks());
        });
    assertFails("status 302", () -> keysAt(url + "/moved").fetch(deadline()));
  }

  @Test
  void limitsSizeOfResponse() {
    documents.put("/keys", signer.jwks() + " ".repeat(256 << 10));
    assertFails("exceeds", () -> discovering(url).fetch(deadline()));
  }

  @Test
  void limitsTimeOfBody() throws Exception {
    assertHangsUp("http", "HTTP/1.1 200 OK\r\nContent-Length: 2\r\n\r\n{");
  }

  @Test
  void limitsTimeOfHandshake() throws Exception {
    assertHangsUp("https", "");
  }

  /** Asserts that a fetch fails, and closes its connection, if the issuer falls silent. */
  private void assertHangsUp(String scheme, String lastWords) throws Exception {
    try (ServerSocket listener = new ServerSocket(0, 1, ANY_PORT.getAddress())) {
      KeyEndpoint endpoint = keysAt(scheme + "://127.0.0.1:" + listener.getLocalPort());
      Executable fetch = () -> endpoint.fetch(Deadline.after(Duration.ofSeconds(3)));
      var failed = CompletableFuture.runAsync(() -> assertFails("in time", fetch));
      listener.setSoTimeout(10_000);
      try (Socket connection = listener.accept()) {
        connection.setSoTimeout(10_000);
        connection.getInputStream().skipNBytes(1);
        connection.getOutputStream().write(lastWords.getBytes(UTF_8));
        assertDoesNotThrow(connection.getInputStream()::readAllBytes, FETCH);
      }
      failed.join();
    }
  }

  @Test
  void requiresTrustedTlsThroughout(@TempDir Path folder) throws Exception {
    HttpsServer secure = HttpsServer.create(ANY_PORT, 0);
    String ca = certify(secure, folder);
    String issuer = "https://" + serve(secure);
    describe(issuer, issuer + "/keys");
    KeyEndpoint endpoint = trusting(issuer, ca);
    assertTrue(endpoint.fetch(deadline()).verify(JWSObject.parse(signer.token())));
    assertFails("failed", () -> discovering(issuer).fetch(deadline()));

    describe(issuer, issuer.replace("127.0.0.1", "localhost") + "/keys");
    assertFails("failed", () -> endpoint.fetch(deadline()));
    describe(issuer, url + "/keys");
    assertFails("without https", () -> endpoint.fetch(deadline()));
  }

  /** Gives a server a self-signed certificate for 127.0.0.1, and returns it in PEM. */
  private static String certify(HttpsServer secure, Path folder) throws Exception {
    String arguments =
        "-J-XX:TieredStopAtLevel=1 -genkeypair -keyalg EC -alias a -dname CN=test"
            + " -ext san=ip:127.0.0.1 -storepass test-only -keystore keys.p12";
    ProcessBuilder keytool = new ProcessBuilder(System.getProperty("java.home") + "/bin/keytool");
    keytool.command().addAll(List.of(arguments.split(" ")));
    assertEquals(0, keytool.directory(folder.toFile()).start().waitFor());
    char[] password = "test-only".toCharArray();
    KeyStore store = KeyStore.getInstance(folder.resolve("keys.p12").toFile(), password);
    KeyManagerFactory keys = KeyManagerFactory.getInstance("SunX509");
    keys.init(store, password);
    SSLContext context = SSLContext.getInstance("TLS");
    context.init(keys.getKeyManagers(), null, null);
    secure.setHttpsConfigurator(new HttpsConfigurator(context));
    return X509CertUtils.toPEMString((X509Certificate) store.getCertificate("a"));
  }

  /** Serves the documents, and returns the host and port. */
  private String serve(HttpServer created) {
    servers.add(created);
    created.createContext(
        "/",
        exchange -> {
          String path = exchange.getRequestURI().getPath();
          requested.add(path);
          reply(exchange, 200, documents.getOrDefault(path, ""));
        });
    created.start();
    return "127.0.0.1:" + created.getAddress().getPort();
  }

  private static void reply(HttpExchange exchange, int status, String body) throws IOException {
    try (exchange) {
      exchange.sendResponseHeaders(status, 0);
      exchange.getResponseBody().write(body.getBytes(UTF_8));
    }
  }

  private void describe(String issuer, String keys) {
    documents.put(
        DISCOVERY, JSONObjectUtils.toJSONString(Map.of("issuer", issuer, "jwks_uri", keys)));
  }

  private static Deadline deadline() {
    return Deadline.after(Duration.ofMinutes(1));
  }

  private static void assertFails(String message, Executable call) {
    String actual = assertThrows(KeySetException.class, call, FETCH).getMessage();
    assertTrue(actual.contains(message), FETCH + actual);
  }

  private static KeyEndpoint discovering(String issuer) throws KeySetException {
    return new KeyEndpoint(issuer, Optional.empty(), Optional.empty());
  }

  private static KeyEndpoint trusting(String issuer, String pem) throws KeySetException {
    return new KeyEndpoint(issuer, Optional.empty(), Optional.of(pem));
  }

  private KeyEndpoint keysAt(String jwksUrl) throws KeySetException {
    return new KeyEndpoint(url, Optional.of(jwksUrl), Optional.empty());
  }
}
