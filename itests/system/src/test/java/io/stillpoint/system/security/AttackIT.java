package io.stillpoint.system.security;

import static io.stillpoint.system.security.Attacker.Then.REPEAT;
import static io.stillpoint.system.security.Attacker.Then.REPEAT_WITHOUT_READING;
import static io.stillpoint.system.security.Attacker.Then.STALL;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stillpoint.system.Pem;
import io.stillpoint.system.Waits;
import io.stillpoint.system.kill.ServerProcess;
import java.io.IOException;
import java.net.Socket;
import java.net.URI;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import javax.net.SocketFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import software.amazon.awssdk.identity.spi.AwsCredentialsIdentity;

/**
 * Attacks both listeners from the address of an honest client. During each attack, that client's
 * writes and the probes must succeed on new connections, without a retry.
 */
@Tag("OPS-13")
@SuppressWarnings("try") // An attack runs in the background until it is closed.
class AttackIT {
  private static final AwsCredentialsIdentity KEY =
      AwsCredentialsIdentity.create("known", "0123456789abcdef0123");
  private static final AwsCredentialsIdentity GUESS = AwsCredentialsIdentity.create("known", "no");
  private static final String PROBE = "GET %s HTTP/1.1\r\nHost: localhost\r\n\r\n";
  private static final String SIGN_IN =
      "POST /api/sign-in HTTP/1.1\r\nHost: localhost\r\nContent-Type: application/json\r\nContent-Length: 13\r\n\r\n{\"token\":\"a\"}";
  private static final long ATTACK_MILLIS = 2_500;

  @TempDir Path data;
  private final List<String> failures = new ArrayList<>();
  private SocketFactory sockets = SocketFactory.getDefault();
  private ServerProcess server;
  private URI endpoint;
  private URI admin;

  @Test
  @Tag("slow")
  void withDefaultLimits() throws Exception {
    start(12_000, true);
    attack("idle", endpoint, 5_000, "", STALL);
    attack("large headers", endpoint, 5_000, "POST / HTTP/1.1\r\nX: " + "x".repeat(16_000), STALL);
    attack("many headers", endpoint, 1_000, "POST / HTTP/1.1\r\n" + "a:\r\n".repeat(7_000), STALL);
    attack("huge stalled bodies", endpoint, 12, cut(put(GUESS, 16_000_000), 1), STALL);
    attack("small stalled bodies", endpoint, 3_000, cut(put(GUESS, 60_000), 59_000), STALL);
    attack("huge bodies", endpoint, 32, put(GUESS, 16_000_000), REPEAT);
    attack("pipelining", endpoint, 200, put(GUESS, 1).repeat(50), REPEAT_WITHOUT_READING);
    attack("idle admin", admin, 2_000, "", STALL);
    attack("slow sign-ins", admin, 2_000, cut(SIGN_IN, 1), STALL);
    attack("sign-ins", admin, 700, SIGN_IN, REPEAT);
    assertTrue(Files.size(data.resolve("log/audit.log")) < 100_000, "denials are summarized");
  }

  @Test
  void withoutKeysAndWithFewFileDescriptors() throws Exception {
    start(600, false);
    attack("idle after a request", endpoint, 1_000, request(GUESS, "ListTables", "{}"), STALL);
    attack("stalled bodies", endpoint, 1_000, cut(put(GUESS, 300_000), 1), STALL);
    attack("probes", endpoint, 1_000, PROBE.formatted("/"), REPEAT);
    String read = request(GUESS, "GetItem", "{'TableName':'Items','Key':{'k':{'N':'1'}}}");
    attack("unread items", endpoint, 20, read.repeat(64), REPEAT_WITHOUT_READING);
    attack("unread metrics", admin, 200, PROBE.formatted("/metrics"), REPEAT_WITHOUT_READING);
    try (Attacker unused = new Attacker(admin, 300, new byte[0], STALL)) {
      attack("both listeners", endpoint, 1_000, "POST / HT", STALL);
    }
  }

  /** An honest client waits behind thousands of handshakes, so this needs idle processors. */
  @Test
  @Tag("speed")
  @Tag("slow")
  void withTls() throws Exception {
    Pem pem = Pem.generate(data, "localhost", "-1d", 30);
    Path file = Files.writeString(data.resolve("tls.pem"), pem.certificate() + pem.key());
    Path etc = Files.createDirectory(data.resolve("etc"));
    for (String name : List.of("io.stillpoint.http.cfg", "io.stillpoint.admin.cfg")) {
      Files.write(etc.resolve(name), List.of("tlsCertificate=" + file, "tlsKey=" + file));
    }
    SSLContext context = pem.trustingContext();
    sockets = context.getSocketFactory();
    start(4_096, true);
    SSLEngine client = context.createSSLEngine();
    client.setUseClientMode(true);
    ByteBuffer buffer = ByteBuffer.allocate(1 << 16);
    client.wrap(ByteBuffer.allocate(0), buffer);
    String hello = ISO_8859_1.decode(buffer.flip()).toString();
    attack("partial hellos", endpoint, 2_500, cut(hello, 1), STALL);
    attack("handshakes", endpoint, 2_500, hello, STALL);
    attack("partial admin hellos", admin, 700, cut(hello, 1), STALL);
    attack("admin handshakes", admin, 700, hello, STALL);
  }

  private void start(int descriptors, boolean withKey) throws Exception {
    admin = URI.create("http://127.0.0.1:" + ServerProcess.freePort());
    Map<String, String> environment = new HashMap<>();
    environment.put("STILLPOINT_ADMIN_PORT", Integer.toString(admin.getPort()));
    if (withKey) {
      environment.put("STILLPOINT_ACCESS_KEY_ID", KEY.accessKeyId());
      environment.put("STILLPOINT_SECRET_ACCESS_KEY", KEY.secretAccessKey());
    }
    List<String> limited = List.of("sh", "-c", "ulimit -n " + descriptors + "; exec \"$@\"", "sh");
    server = ServerProcess.start(data, limited, environment);
    endpoint = server.endpoint();
    String table =
        "{'TableName':'Items','BillingMode':'PAY_PER_REQUEST','KeySchema':[{'AttributeName':'k','KeyType':'HASH'}],'AttributeDefinitions':[{'AttributeName':'k','AttributeType':'N'}]}";
    assertEquals("200", status(endpoint, request(KEY, "CreateTable", table)));
    Waits.until("the table is active", () -> status(endpoint, put(KEY, 390_000)).equals("200"));
  }

  @AfterEach
  void checkAndStop() throws IOException {
    try (ServerProcess unused = server) {
      assertEquals(List.of(), failures);
      String log = Files.readString(data.resolve("log/stillpoint.log"));
      assertFalse(log.contains(" ERROR "), log);
      long summaries = log.lines().filter(line -> line.contains("evicted clients")).count();
      assertTrue(summaries >= 2 && summaries < 20, log);
    }
  }

  private void attack(String name, URI target, int connections, String bytes, Attacker.Then then)
      throws IOException {
    List<Map.Entry<URI, String>> honest =
        List.of(
            Map.entry(endpoint, PROBE.formatted("/")),
            Map.entry(admin, PROBE.formatted("/health/live")),
            Map.entry(admin, PROBE.formatted("/health/ready")),
            Map.entry(endpoint, put(KEY, 20_000)),
            Map.entry(endpoint, put(KEY, 390_000)));
    long slowest = 0;
    try (Attacker unused = new Attacker(target, connections, bytes.getBytes(ISO_8859_1), then)) {
      for (long end = System.currentTimeMillis() + ATTACK_MILLIS;
          System.currentTimeMillis() < end; ) {
        for (Map.Entry<URI, String> request : honest) {
          long start = System.currentTimeMillis();
          String status = status(request.getKey(), request.getValue());
          slowest = Math.max(slowest, System.currentTimeMillis() - start);
          if (!status.equals("200")) {
            failures.add(name + ", request " + honest.indexOf(request) + ": " + status);
          }
        }
      }
    }
    System.out.println(name + ": the slowest request took " + slowest + " ms");
  }

  /** Sends a request on a new connection, and returns the status or the failure. */
  private String status(URI target, String request) {
    try (Socket socket = sockets.createSocket(target.getHost(), target.getPort())) {
      socket.setSoTimeout(60_000);
      socket.getOutputStream().write(request.getBytes(ISO_8859_1));
      return new String(socket.getInputStream().readNBytes(12), ISO_8859_1)
          .replace("HTTP/1.1 ", "");
    } catch (IOException e) {
      return e.toString();
    }
  }

  private String put(AwsCredentialsIdentity key, int bytes) {
    String item = "{'k':{'N':'1'},'v':{'S':'" + "x".repeat(bytes) + "'}}";
    return request(key, "PutItem", "{'TableName':'Items','Item':" + item + "}");
  }

  private String request(AwsCredentialsIdentity key, String operation, String body) {
    ApiRequest signed =
        ApiRequest.of(endpoint, "DynamoDB_20120810." + operation, body)
            .withHeader("Content-Length", Integer.toString(body.length()))
            .signed(key);
    StringBuilder text = new StringBuilder("POST / HTTP/1.1\r\n");
    signed
        .head()
        .forEachHeader((name, values) -> text.append(name + ": " + values.get(0) + "\r\n"));
    return text + "\r\n" + signed.body();
  }

  private static String cut(String request, int missingBytes) {
    return request.substring(0, request.length() - missingBytes);
  }
}
