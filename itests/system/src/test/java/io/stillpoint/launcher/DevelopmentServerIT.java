package io.stillpoint.launcher;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.stillpoint.launcher.testing.Installation;
import io.stillpoint.launcher.testing.StillpointProcess;
import io.stillpoint.support.config.Platform;
import java.net.Socket;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The tests share a server with {@code --dev --data}, and leave it as the only one. */
@Tag("DEV-6")
class DevelopmentServerIT {
  private static final String JSON = "Content-Type: application/x-amz-json-1.0";

  @TempDir static Path folder;
  private static Installation stillpoint;
  private static StillpointProcess server;

  @BeforeAll
  static void startWithTable() throws Exception {
    // Hides the machine's other development servers.
    stillpoint =
        Installation.built(folder).environment("JDK_JAVA_OPTIONS", "-Djava.io.tmpdir=" + folder);
    start();
    call(
        "CreateTable",
        "{'TableName':'Notes','BillingMode':'PAY_PER_REQUEST','AttributeDefinitions':[{'AttributeName':'id','AttributeType':'S'}],'KeySchema':[{'AttributeName':'id','KeyType':'HASH'}]}");
    call("PutItem", "{'TableName':'Notes','Item':{'id':{'S':'a'},'text':{'S':'SECRET'}}}");
  }

  private static void start() throws Exception {
    server = stillpoint.serve("--dev", "--data=kept", "--port=0");
  }

  @AfterAll
  static void stop() {
    stillpoint.close();
  }

  @Test
  void findsServerWithItsTablesAfterKill() throws Exception {
    server.kill();
    server.process().waitFor();
    start();

    assertContains("Notes", run(0, "table:list"));
    assertContains("SECRET", call("Scan", "{'TableName':'Notes'}"));
    assertEquals(1, entries().size());
  }

  @Test
  void stopsOnlyASoleServer() throws Exception {
    StillpointProcess second = stillpoint.serve("--dev", "--port=0");
    try {
      String listed = run(2, "stop");
      assertContains(endpoint(server) + "  --data " + folder.toRealPath().resolve("kept"), listed);
      assertContains(endpoint(second).toString(), listed);
    } finally {
      second.terminate();
      assertEquals(0, second.awaitExit());
    }
    run(0, "stop");
    List<Path> left = entries();
    start();
    assertEquals(List.of(), left);
  }

  @Test
  void neverReplacesGivenOrDefaultFolder() throws Exception {
    run(3, "table:list", "--data=stillpoint-data");
    Path standard = Files.createDirectory(folder.resolve("stillpoint-data"));
    try {
      assertContains("To use a development server instead", run(3, "table:list"));
    } finally {
      Files.delete(standard);
    }
  }

  @Test
  void ignoresDiscoveryEntryOfAnotherUser() throws Exception {
    assumeTrue(Platform.user().uid() == 0, "only root can give a folder away");
    Path entry = entries().get(0);
    Files.setAttribute(entry, "unix:uid", 12_345);
    try {
      run(3, "table:list");
    } finally {
      Files.setAttribute(entry, "unix:uid", 0);
    }
  }

  @Test
  void refusesToMoveItsHome() throws Exception {
    assertContains("--dev", run(1, "home:move", "--to=local"));
  }

  @Test
  void logsRejectionsWithoutSecretsOrProbes() throws Exception {
    assertContains("HTTP/1.1 400", send("HEAD /", ""));
    assertContains(
        "SECRET",
        call(
            "DeleteItem",
            "{'TableName':'Notes','Key':{'id':{'S':'a'}},'ConditionExpression':'attribute_not_exists(id)','ReturnValuesOnConditionCheckFailure':'ALL_OLD'}"));
    call("Scan", "{'TableName':'Missing'}");
    send("POST /", "WebIdentityToken=SECRET", "Content-Type: application/x-www-form-urlencoded");
    send("POST /", "{}", JSON, "Origin: http://localhost:3000");
    send("POST /v1?X-Amz-Signature=SECRET", "{}", JSON);
    send("POST /", "{}", "SECRET header");

    server.awaitError("DeleteItem with status 400. ConditionalCheckFailedException on Notes");
    server.awaitError("Scan with status 400. ResourceNotFoundException on Missing");
    server.awaitError("The form has no Action");
    server.awaitError("403. The origin http://localhost:3000 is not allowed");
    server.awaitError("POST with status 404. The API takes only a POST to the path /");
    server.awaitError("not valid HTTP");
    String printed = String.join("\n", server.err());
    assertFalse(printed.contains("SECRET") || printed.contains("HEAD"), printed);
  }

  @Test
  void logsHostileTextAsOneBoundedLine() throws Exception {
    call("Scan", "{'TableName':'Notes','Select':'a\\nb\\u001bc\\u2028d" + "e".repeat(5000) + "'}");
    String line = server.awaitError("Scan with status 400. ValidationException");
    assertContains("a b c d", line);
    assertTrue(line.length() < 1200, line);
  }

  private static List<Path> entries() throws Exception {
    try (Stream<Path> paths = Files.list(folder)) {
      return paths.filter(path -> path.toString().contains("stillpoint-discovery-")).toList();
    }
  }

  private static String run(int status, String... args) throws Exception {
    StillpointProcess command = stillpoint.start(args);
    assertEquals(status, command.awaitExit(), command::transcript);
    return command.transcript();
  }

  private static URI endpoint(StillpointProcess process) throws Exception {
    return URI.create(process.awaitLine("  endpoint ").replace("endpoint", "").strip());
  }

  private static String call(String operation, String body) throws Exception {
    return send(
        "POST /",
        body.replace('\'', '"'),
        JSON,
        "X-Amz-Target: DynamoDB_20120810." + operation,
        "Authorization: AWS4-HMAC-SHA256 Credential=local, Signature=SECRET");
  }

  private static String send(String methodAndPath, String body, String... headers)
      throws Exception {
    StringBuilder request = new StringBuilder(methodAndPath + " HTTP/1.0\r\n");
    Stream.of(headers).forEach(header -> request.append(header).append("\r\n"));
    request.append("Content-Length: " + body.length() + "\r\n\r\n" + body);
    try (Socket socket = new Socket("127.0.0.1", endpoint(server).getPort())) {
      socket.setSoTimeout(60_000);
      socket.getOutputStream().write(request.toString().getBytes(UTF_8));
      return new String(socket.getInputStream().readAllBytes(), UTF_8);
    }
  }

  private static void assertContains(String expected, String actual) {
    assertTrue(actual.contains(expected), actual);
  }
}
