package io.stillpoint.bench.load;

import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.net.Socket;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Sends PutItem requests over a raw socket. A full HTTP client would take CPU time from the server
 * under test, which runs on the same machine. Not thread-safe.
 */
final class PutConnection implements AutoCloseable {
  private static final Pattern OK_HEADERS =
      Pattern.compile("(?is)HTTP/1.1 200 .*?\r\ncontent-length: *(\\d+)\r\n(.*?\r\n)?\r\n");

  private final Socket socket;
  private final String requestHeaders;

  /** Large enough for any PutItem response. */
  private final byte[] response = new byte[1 << 12];

  PutConnection(URI server) throws IOException {
    socket = new Socket(server.getHost(), server.getPort());
    socket.setTcpNoDelay(true);
    requestHeaders =
        "POST / HTTP/1.1\r\nHost: "
            + server.getAuthority()
            + "\r\nContent-Type: application/x-amz-json-1.0"
            + "\r\nX-Amz-Target: DynamoDB_20120810.PutItem\r\nContent-Length: ";
  }

  /**
   * Sends a request and waits for the response.
   *
   * @throws IOException if the connection ends without a complete 200 response
   */
  void put(String body) throws IOException {
    // The body is ASCII, so its length in characters equals its length in bytes.
    String request = requestHeaders + body.length() + "\r\n\r\n" + body;
    socket.getOutputStream().write(request.getBytes(StandardCharsets.US_ASCII));
    InputStream in = socket.getInputStream();
    int length = 0;
    while (!isComplete(length)) {
      int read = in.read(response, length, response.length - length);
      if (read <= 0) {
        throw new EOFException("Unexpected PutItem response: " + text(length));
      }
      length += read;
    }
  }

  private boolean isComplete(int length) {
    Matcher matcher = OK_HEADERS.matcher(text(length));
    return matcher.lookingAt() && length == matcher.end() + Integer.parseInt(matcher.group(1));
  }

  private String text(int length) {
    return new String(response, 0, length, StandardCharsets.US_ASCII);
  }

  @Override
  public void close() throws IOException {
    socket.close();
  }
}
