package io.stillpoint.system.interop;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.sun.net.httpserver.HttpServer;
import io.stillpoint.system.SharedServer;
import io.stillpoint.system.kill.ServerProcess;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import software.amazon.awssdk.services.dynamodb.DynamoDbClient;
import software.amazon.awssdk.services.dynamodb.model.AttributeValue;

/** Calls the API from a web page in Chromium, with version 2 of the AWS SDK for JavaScript. */
@Tag("interop")
@Tag("DDB-10")
class BrowserSdkIT {
  private static final String SDK = "aws-sdk@2.1692.0";

  private static final String CREATE =
      """
      const TableName = 'Counters';
      await client.createTable({
        TableName, BillingMode: 'PAY_PER_REQUEST',
        KeySchema: [{ AttributeName: 'k', KeyType: 'HASH' }],
        AttributeDefinitions: [{ AttributeName: 'k', AttributeType: 'S' }] }).promise();
      await client.waitFor('tableExists', { TableName, $waiter: { delay: 0.1, maxAttempts: 300 } }).promise();
      await client.putItem({ TableName, Item: { k: { S: 'a' }, text: { S: 'x'.repeat(5000) } } }).promise();
      """;

  /** Its response is large enough to be compressed. */
  private static final String ADD =
      """
      await client.updateItem({
        TableName: 'Counters', Key: { k: { S: 'a' } }, ReturnValues: 'ALL_NEW',
        UpdateExpression: 'ADD visits :one', ExpressionAttributeValues: { ':one': { N: '1' } } }).promise();
      """;

  @Test
  void appliesAnUpdateOnceAndOnlyForListedOrigins(@TempDir Path data) throws Exception {
    HttpServer site = serve(install());
    int port = site.getAddress().getPort();
    String listed = "http://localhost:" + port;
    try (ServerProcess server =
            ServerProcess.start(
                data, Map.of("io.stillpoint.http.cfg", List.of("corsOrigins=" + listed)));
        DynamoDbClient client = SharedServer.client(server.endpoint());
        Browser browser = new Browser()) {
      browser.open(URI.create(listed));
      assertEquals("OK", run(browser, server, CREATE));
      String outcome = run(browser, server, ADD);
      assertEquals("1", visits(client), outcome);
      assertEquals("OK", outcome);

      browser.open(URI.create("http://127.0.0.1:" + port));
      assertEquals("NetworkingError", run(browser, server, ADD));
      assertEquals("1", visits(client));
    } finally {
      site.stop(0);
    }
  }

  /** Runs statements in the page, and returns "OK" or the SDK's error code. */
  private static String run(Browser browser, ServerProcess server, String statements) {
    return (String)
        browser.run(
            """
            const client = new AWS.DynamoDB({
              endpoint: '%s', region: 'us-east-1', accessKeyId: 'a', secretAccessKey: 'b', maxRetries: 3 });
            return (async () => { %s })().then(() => 'OK', error => error.code ?? String(error));
            """
                .formatted(server.endpoint(), statements));
  }

  private static String visits(DynamoDbClient client) {
    Map<String, AttributeValue> key = Map.of("k", AttributeValue.fromS("a"));
    return client.getItem(get -> get.tableName("Counters").key(key)).item().get("visits").n();
  }

  /** Serves a page that loads the SDK. */
  private static HttpServer serve(Path sdk) throws IOException {
    HttpServer site = HttpServer.create(new InetSocketAddress("127.0.0.1", 0), 0);
    String page = "<!doctype html><meta charset=utf-8><script src=/sdk.js></script>";
    add(site, "/", "text/html", page.getBytes(StandardCharsets.UTF_8));
    add(site, "/sdk.js", "text/javascript", Files.readAllBytes(sdk));
    site.start();
    return site;
  }

  private static void add(HttpServer site, String path, String type, byte[] content) {
    site.createContext(
        path,
        exchange -> {
          try (exchange) {
            exchange.getResponseHeaders().add("Content-Type", type);
            exchange.sendResponseHeaders(200, content.length);
            exchange.getResponseBody().write(content);
          }
        });
  }

  /** Installs the SDK, and returns its browser build. */
  private static Path install() throws Exception {
    Path folder = Files.createDirectories(Path.of("target", SDK)).toAbsolutePath();
    Path script = folder.resolve("node_modules/aws-sdk/dist/aws-sdk.min.js");
    if (!Files.exists(script)) {
      String npm = Programs.require("npm", "npm").toString();
      Process install =
          new ProcessBuilder(npm, "install", "--prefix=" + folder, "--ignore-scripts", SDK)
              .redirectErrorStream(true)
              .start();
      String output = new String(install.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
      assertEquals(0, install.waitFor(), output);
    }
    return script;
  }
}
