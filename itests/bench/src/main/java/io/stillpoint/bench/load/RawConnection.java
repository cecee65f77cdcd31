package io.stillpoint.bench.load;

import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.net.Socket;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.net.SocketFactory;
import org.jspecify.annotations.Nullable;

/**
 * Sends unsigned requests over a raw socket. A full HTTP client would take CPU time from the server
 * under test, which runs on the same machine. Not thread-safe.
 */
public final class RawConnection implements AutoCloseable {
  private static final int TIMEOUT_MILLIS = 60_000;
  private static final Pattern CONTENT_LENGTH = Pattern.compile("(?i)\r\ncontent-length: *(\\d+)");

  private final URI server;
  private final SocketFactory sockets;

  private final byte[] buffer = new byte[1 << 12];

  /** Null before the first request, and after the connection has failed. */
  private @Nullable Socket socket;

  public RawConnection(URI server, SocketFactory sockets) {
    this.server = server;
    this.sockets = sockets;
  }

  /**
   * Sends a request, whose body must be ASCII, and returns the response with its headers.
   *
   * @throws IOException without a complete 200 response; the next call then connects again
   */
  public String call(String operation, String body) throws IOException {
    String request =
        "POST / HTTP/1.1\r\nHost: "
            + server.getAuthority()
            + "\r\nContent-Type: application/x-amz-json-1.0\r\nX-Amz-Target: DynamoDB_20120810."
            + operation
            + "\r\nContent-Length: "
            + body.length()
            + "\r\n\r\n"
            + body;
    try {
      if (socket == null) {
        socket = sockets.createSocket(server.getHost(), server.getPort());
        socket.setTcpNoDelay(true);
        socket.setSoTimeout(TIMEOUT_MILLIS);
      }
      socket.getOutputStream().write(request.getBytes(StandardCharsets.US_ASCII));
      String response = readResponse(socket.getInputStream());
      if (!response.startsWith("HTTP/1.1 200 ")) {
        throw new IOException(operation + " failed: " + response);
      }
      return response;
    } catch (IOException e) {
      close();
      throw e;
    }
  }

  private String readResponse(InputStream in) throws IOException {
    StringBuilder response = new StringBuilder();
    while (!isComplete(response)) {
      int count = in.read(buffer);
      if (count < 0) {
        throw new EOFException("Incomplete response: " + response);
      }
      response.append(new String(buffer, 0, count, StandardCharsets.ISO_8859_1));
    }
    return response.toString();
  }

  private static boolean isComplete(StringBuilder response) {
    int headersEnd = response.indexOf("\r\n\r\n");
    Matcher length = CONTENT_LENGTH.matcher(response);
    return headersEnd >= 0
        && length.find()
        && response.length() == headersEnd + 4 + Integer.parseInt(length.group(1));
  }

  @Override
  public void close() throws IOException {
    if (socket != null) {
      socket.close();
      socket = null;
    }
  }
}
