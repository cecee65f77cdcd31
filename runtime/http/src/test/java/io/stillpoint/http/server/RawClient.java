package io.stillpoint.http.server;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.ByteArrayOutputStream;
import java.io.Closeable;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.zip.CRC32;

/** Sends raw bytes and parses HTTP responses. Reads time out after 10 seconds. */
final class RawClient implements Closeable {
  private static final int READ_TIMEOUT_MILLIS = 10_000;

  /** A parsed response with lower-case header names. */
  record RawResponse(int status, Map<String, String> headers, String text) {
    String header(String name) {
      return headers.get(name);
    }
  }

  private final Socket socket;
  private final InputStream in;

  RawClient(URI server) throws IOException {
    this(server, 0);
  }

  /** Connects with the given receive buffer size in bytes, or 0 for the system default. */
  RawClient(URI server, int receiveBuffer) throws IOException {
    this(new Socket(), server, receiveBuffer);
  }

  /** Connects the given socket, which may use TLS. */
  RawClient(Socket socket, URI server, int receiveBuffer) throws IOException {
    this.socket = socket;
    if (receiveBuffer > 0) {
      socket.setReceiveBufferSize(receiveBuffer);
    }
    socket.setTcpNoDelay(true);
    socket.setSoTimeout(READ_TIMEOUT_MILLIS);
    socket.connect(
        new InetSocketAddress(InetAddress.getLoopbackAddress(), server.getPort()),
        READ_TIMEOUT_MILLIS);
    in = socket.getInputStream();
  }

  /** Formats a POST request as an SDK would. */
  static String post(String operation, String body, String... headers) {
    StringBuilder text =
        new StringBuilder("POST / HTTP/1.1\r\nHost: localhost:8000\r\n")
            .append("Content-Type: application/x-amz-json-1.0\r\n")
            .append("X-Amz-Target: DynamoDB_20120810.")
            .append(operation)
            .append("\r\nContent-Length: ")
            .append(body.getBytes(StandardCharsets.UTF_8).length)
            .append("\r\n");
    for (String header : headers) {
      text.append(header).append("\r\n");
    }
    return text.append("\r\n").append(body).toString();
  }

  RawClient send(String text) throws IOException {
    return send(text.getBytes(StandardCharsets.UTF_8));
  }

  RawClient send(byte[] bytes) throws IOException {
    socket.getOutputStream().write(bytes);
    return this;
  }

  RawResponse call(String request) throws IOException {
    return send(request).read();
  }

  /** Reads one response and verifies its length and checksum. */
  RawResponse read() throws IOException {
    String[] status = line().split(" ", 3);
    assertEquals("HTTP/1.1", status[0]);
    Map<String, String> headers = new TreeMap<>();
    for (String line = line(); !line.isEmpty(); line = line()) {
      int colon = line.indexOf(':');
      headers.put(line.substring(0, colon).toLowerCase(Locale.ROOT), line.substring(colon + 2));
    }
    int length = Integer.parseInt(headers.getOrDefault("content-length", "0"));
    byte[] body = in.readNBytes(length);
    assertEquals(length, body.length, "bytes of the body");
    RawResponse response =
        new RawResponse(
            Integer.parseInt(status[1]), headers, new String(body, StandardCharsets.UTF_8));
    // CorsTest checks who gets the checksum of a compressed body.
    if (response.status() != 100 && response.header("content-encoding") == null) {
      CRC32 crc = new CRC32();
      crc.update(body);
      assertEquals(Long.toString(crc.getValue()), response.header("x-amz-crc32"));
    }
    return response;
  }

  private String line() throws IOException {
    ByteArrayOutputStream line = new ByteArrayOutputStream();
    for (int b = in.read(); b != '\n'; b = in.read()) {
      if (b < 0) {
        throw new EOFException("the server closed the connection");
      }
      if (b != '\r') {
        line.write(b);
      }
    }
    return line.toString(StandardCharsets.ISO_8859_1);
  }

  /** Returns whether the server closes or resets the connection before the read timeout. */
  boolean isClosedByServer() throws IOException {
    try {
      return in.read() < 0;
    } catch (java.net.SocketTimeoutException e) {
      return false;
    } catch (java.net.SocketException e) {
      return true;
    }
  }

  void endOutput() throws IOException {
    socket.shutdownOutput();
  }

  Socket socket() {
    return socket;
  }

  @Override
  public void close() throws IOException {
    socket.close();
  }
}
