package io.stillpoint.launcher;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.stillpoint.launcher.error.ExitStatus;
import io.stillpoint.launcher.error.LaunchException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.Socket;
import java.net.URI;
import java.util.Optional;

/**
 * Exercises a throwaway server, so that the JVM can archive the classes that a real server needs.
 * {@code bin/stillpoint} supplies the JVM options and the data folder, and deletes the folder
 * afterwards.
 */
final class TrainingRun {
  private static final int TIMEOUT_MILLIS = 20_000;

  /** An operation and its request body on each line. */
  private static final String REQUESTS =
      """
      CreateTable {"TableName":"training","BillingMode":"PAY_PER_REQUEST",\
      "KeySchema":[{"AttributeName":"k","KeyType":"HASH"}],\
      "AttributeDefinitions":[{"AttributeName":"k","AttributeType":"N"}]}
      ListTables {}
      PutItem {"TableName":"training","Item":{"k":{"N":"1"}}}
      GetItem {"TableName":"training","Key":{"k":{"N":"1"}}}
      UpdateItem {"TableName":"training","Key":{"k":{"N":"1"}},"UpdateExpression":"SET v = k"}
      Scan {"TableName":"training","FilterExpression":"v = k"}
      """;

  private TrainingRun() {}

  public static void main(String[] args) throws LaunchException {
    LibraryPreloader.start();
    new Server(Invocation.parse(args), LauncherOptions.DEFAULT_PROGRAM, Optional.empty())
        .run(TrainingRun::train);
    // The server was stopped before the training ended.
    System.exit(ExitStatus.FAILED.code());
  }

  private static void train(String address) {
    try {
      for (String line : REQUESTS.lines().toList()) {
        String[] request = line.split(" ", 2);
        send(URI.create(address), request[0], request[1]);
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    // Exit while the bundles are active, so that none of their classes has been unloaded.
    Runtime.getRuntime().halt(ExitStatus.OK.code());
  }

  /** Uses a plain socket, which keeps an HTTP client's classes out of the archive. */
  private static void send(URI endpoint, String operation, String body) throws IOException {
    try (Socket socket = new Socket(endpoint.getHost(), endpoint.getPort())) {
      socket.setSoTimeout(TIMEOUT_MILLIS);
      String request =
          String.join(
              "\r\n",
              "POST / HTTP/1.1",
              "Host: " + endpoint.getAuthority(),
              "Connection: close",
              "Content-Type: application/x-amz-json-1.0",
              "X-Amz-Target: DynamoDB_20120810." + operation,
              "Content-Length: " + body.length(),
              "",
              body);
      socket.getOutputStream().write(request.getBytes(UTF_8));
      String response = new String(socket.getInputStream().readAllBytes(), UTF_8);
      if (!response.startsWith("HTTP/1.1 200")) {
        throw new IOException(operation + " failed: " + response);
      }
    }
  }
}
