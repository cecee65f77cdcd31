package io.stillpoint.http.server;

import io.stillpoint.api.bytes.Bytes;
import java.io.BufferedInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.net.Socket;
import java.net.URI;
import java.util.Map;
import java.util.Optional;
import javax.net.ssl.SSLContext;

/**
 * One connection to an {@link HttpServer} of this process. It uses a plain socket, because the
 * compiler's time should go to the server's code, not to that of an HTTP client. Not thread-safe.
 */
final class LoopbackClient implements AutoCloseable {
  private static final int TIMEOUT_MILLIS = 10_000;
  private static final String LENGTH = "content-length:";

  private final Socket socket;
  private final InputStream in;

  LoopbackClient(URI address, Optional<SSLContext> tls) throws IOException {
    socket =
        tls.isPresent()
            ? tls.get().getSocketFactory().createSocket(address.getHost(), address.getPort())
            : new Socket(address.getHost(), address.getPort());
    socket.setSoTimeout(TIMEOUT_MILLIS);
    socket.setTcpNoDelay(true);
    in = new BufferedInputStream(socket.getInputStream());
  }

  /**
   * Sends a request, and reads its response.
   *
   * @throws IOException also if the status is not 200
   */
  void post(Map<String, String> headers, Bytes body) throws IOException {
    StringBuilder head = new StringBuilder("POST / HTTP/1.1\r\n");
    headers.forEach((name, value) -> head.append(name).append(": ").append(value).append("\r\n"));
    head.append(LENGTH).append(' ').append(body.length()).append("\r\n\r\n");
    socket.getOutputStream().write(Bytes.utf8(head.toString()).concat(body).array());

    String status = readLine();
    int length = 0;
    for (String line = readLine(); !line.isEmpty(); line = readLine()) {
      if (line.regionMatches(true, 0, LENGTH, 0, LENGTH.length())) {
        length = Integer.parseInt(line.substring(LENGTH.length()).strip());
      }
    }
    byte[] response = in.readNBytes(length);
    if (!status.startsWith("HTTP/1.1 200")) {
      throw new IOException(status + " " + Bytes.wrap(response).utf8());
    }
  }

  private String readLine() throws IOException {
    StringBuilder line = new StringBuilder();
    for (int next = in.read(); next != '\n'; next = in.read()) {
      if (next < 0) {
        throw new EOFException("The server has closed the connection.");
      }
      line.append((char) next);
    }
    return line.toString().strip();
  }

  @Override
  public void close() throws IOException {
    socket.close();
  }
}
