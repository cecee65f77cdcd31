package io.stillpoint.system.kill;

import java.io.BufferedInputStream;
import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Pipelines requests without reading any response until {@link #statuses} is called. */
final class NonReadingClient implements Closeable {
  private static final Pattern STATUS = Pattern.compile("HTTP/1\\.1 (\\d+) ");
  private static final Pattern LENGTH = Pattern.compile("Content-Length: (\\d+)");
  private static final int READ_TIMEOUT_MILLIS = 5_000;

  private final Socket socket = new Socket();

  NonReadingClient(URI server) throws IOException {
    socket.setReceiveBufferSize(4096);
    socket.setSoTimeout(READ_TIMEOUT_MILLIS);
    socket.connect(new InetSocketAddress(InetAddress.getLoopbackAddress(), server.getPort()));
  }

  /** Sends a request repeatedly, stopping if the server closes the connection. */
  void send(int times, String operation, String body) {
    String request =
        "POST / HTTP/1.1\r\nHost: localhost\r\nContent-Type: application/x-amz-json-1.0\r\n"
            + "X-Amz-Target: DynamoDB_20120810."
            + operation
            + "\r\nContent-Length: "
            + body.length()
            + "\r\n\r\n"
            + body;
    try {
      OutputStream out = socket.getOutputStream();
      out.write(request.repeat(times).getBytes(StandardCharsets.US_ASCII));
    } catch (IOException e) {
      // The server may disconnect a client that does not read. Earlier responses remain readable.
    }
  }

  /** Reads responses until the connection closes or times out, and returns their status codes. */
  Set<Integer> statuses() {
    Set<Integer> statuses = new TreeSet<>();
    try {
      InputStream in = new BufferedInputStream(socket.getInputStream(), 1 << 16);
      for (String head = readHeaders(in); !head.isEmpty(); head = readHeaders(in)) {
        Matcher status = STATUS.matcher(head);
        Matcher length = LENGTH.matcher(head);
        if (!status.find() || !length.find()) {
          throw new AssertionError("malformed response: " + head);
        }
        statuses.add(Integer.valueOf(status.group(1)));
        in.skipNBytes(Long.parseLong(length.group(1)));
      }
    } catch (IOException e) {
      // The connection closed in mid-response or the read timed out: there are no more responses.
    }
    return statuses;
  }

  private static String readHeaders(InputStream in) throws IOException {
    StringBuilder head = new StringBuilder();
    while (head.indexOf("\r\n\r\n") < 0) {
      int next = in.read();
      if (next < 0) {
        return "";
      }
      head.append((char) next);
    }
    return head.toString();
  }

  @Override
  public void close() throws IOException {
    socket.close();
  }
}
