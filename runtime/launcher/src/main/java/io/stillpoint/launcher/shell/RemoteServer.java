package io.stillpoint.launcher.shell;

import io.stillpoint.launcher.error.ExitStatus;
import io.stillpoint.launcher.error.LaunchException;
import io.stillpoint.server.net.HostNames;
import io.stillpoint.support.tls.TrustedRoots;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.ConnectException;
import java.net.URI;
import java.net.URISyntaxException;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.net.ssl.SSLException;

/**
 * A server that is reached through its admin listener, with an operator's token (OPS-20). Requests
 * are never repeated.
 */
public final class RemoteServer implements ShellTarget {
  private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(10);

  /** Limits the wait for a response to begin. A command can then run for as long as it takes. */
  private static final Duration RESPONSE_TIMEOUT = Duration.ofMinutes(2);

  private static final int UPLOAD_PART_BYTES = 512 << 10;
  private static final int MAX_MESSAGE_BYTES = 4 << 10;
  private static final List<String> TAKE_JARS = List.of("backend:install", "backend:update");

  private final URI url;
  private final String token;
  private final HttpClient http;

  /**
   * Prepares a client, without connecting.
   *
   * @param environment holds {@code STILLPOINT_TOKEN}, and may hold {@code STILLPOINT_CA_FILE}
   */
  public RemoteServer(String address, Map<String, String> environment) throws LaunchException {
    url = parse(address);
    token = environment.getOrDefault("STILLPOINT_TOKEN", "").strip();
    if (!token.matches("\\w+")) {
      throw LaunchException.usage("--url needs a token from operator:create in STILLPOINT_TOKEN.");
    }
    HttpClient.Builder client =
        HttpClient.newBuilder()
            .version(HttpClient.Version.HTTP_1_1)
            .connectTimeout(CONNECT_TIMEOUT);
    String roots = environment.getOrDefault("STILLPOINT_CA_FILE", "");
    try {
      http = (roots.isEmpty() ? client : client.sslContext(TrustedRoots.context(roots))).build();
    } catch (IOException e) {
      throw LaunchException.usage("STILLPOINT_CA_FILE is not a readable PEM file.");
    }
  }

  private static URI parse(String address) throws LaunchException {
    try {
      URI url = new URI(address.endsWith("/") ? address : address + "/");
      if (HostNames.isConfidential(url) && url.getUserInfo() == null) {
        return url;
      }
    } catch (URISyntaxException e) {
      // Reported below.
    }
    throw LaunchException.usage(
        "--url needs the admin listener's address as https://HOST:PORT. Plain HTTP works only on loopback.");
  }

  @Override
  public Session connect() {
    return new HttpSession();
  }

  @Override
  public Path history() {
    return Path.of(System.getProperty("user.home"), ".stillpoint_history");
  }

  @Override
  public String toString() {
    return url.toString();
  }

  private final class HttpSession implements Session {
    private volatile InputStream response = InputStream.nullInputStream();
    private volatile boolean closed;

    @Override
    public int run(String line, ResponseReader responses) throws IOException, LaunchException {
      for (List<String> words : GogoSyntax.split(line)) {
        HttpRequest.Builder request =
            request("api/shell", String.join("\0", words).getBytes(StandardCharsets.UTF_8));
        Optional<Path> jar = jarIn(words);
        if (jar.isPresent()) {
          request.header("X-Stillpoint-Upload", upload(jar.get()));
        }
        try (InputStream frames = send(request)) {
          int status = responses.read(new DataInputStream(frames));
          if (status != ExitStatus.OK.code()) {
            return status;
          }
        }
      }
      return ExitStatus.OK.code();
    }

    /** Sends a jar in parts, and returns the ID of the upload. */
    private String upload(Path jar) throws IOException, LaunchException {
      if (!Files.isRegularFile(jar) || !Files.isReadable(jar)) {
        throw new LaunchException(ExitStatus.FAILED, "there is no readable file " + jar);
      }
      String start =
          "{\"name\":\"%s\",\"size\":%s}"
              .formatted(jar.getFileName().toString().replaceAll("[^\\w.-]", "_"), Files.size(jar));
      String id =
          member(
              send(
                  request("api/plugins/upload", start.getBytes(StandardCharsets.UTF_8))
                      .setHeader("Content-Type", "application/json")),
              "upload");
      try (InputStream in = Files.newInputStream(jar)) {
        for (byte[] part = in.readNBytes(UPLOAD_PART_BYTES);
            part.length > 0;
            part = in.readNBytes(UPLOAD_PART_BYTES)) {
          send(request("api/plugins/upload/" + id, part)).close();
        }
      }
      return id;
    }

    private InputStream send(HttpRequest.Builder request) throws IOException, LaunchException {
      if (closed) {
        throw new IOException("canceled");
      }
      HttpResponse<InputStream> reply;
      try {
        reply = http.send(request.build(), HttpResponse.BodyHandlers.ofInputStream());
      } catch (ConnectException e) {
        throw new LaunchException(ExitStatus.NO_SERVER, "no server answers at " + url);
      } catch (SSLException e) {
        throw new IOException(
            e.getMessage() + ". For a private certificate authority, set STILLPOINT_CA_FILE", e);
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
        throw new IOException("interrupted", e);
      }
      if (reply.statusCode() != 200) {
        throw new LaunchException(
            ExitStatus.FAILED,
            url
                + " answered with HTTP status "
                + reply.statusCode()
                + ". "
                + member(reply.body(), "message"));
      }
      response = reply.body();
      return reply.body();
    }

    @Override
    public void close() throws IOException {
      closed = true;
      response.close();
    }
  }

  /** Finds the file on this machine that a command is to install. */
  private static Optional<Path> jarIn(List<String> words) {
    return TAKE_JARS.contains(words.get(0))
        ? words.stream()
            .filter(word -> word.matches("(?!-|mvn:|https?://).*\\.jar"))
            .findFirst()
            .map(Path::of)
        : Optional.empty();
  }

  private HttpRequest.Builder request(String path, byte[] body) {
    return HttpRequest.newBuilder(url.resolve(path))
        .timeout(RESPONSE_TIMEOUT)
        .header("Authorization", "Bearer " + token)
        .header("Content-Type", "application/octet-stream")
        .POST(HttpRequest.BodyPublishers.ofByteArray(body));
  }

  /**
   * Reads a plain string from a small JSON object, for which a parser is not worth loading. Closes
   * the body.
   */
  private static String member(InputStream body, String name) throws IOException {
    try (body) {
      Matcher value =
          Pattern.compile('"' + name + "\":\"([^\"]*)")
              .matcher(new String(body.readNBytes(MAX_MESSAGE_BYTES), StandardCharsets.UTF_8));
      return value.find() ? value.group(1) : "";
    }
  }
}
