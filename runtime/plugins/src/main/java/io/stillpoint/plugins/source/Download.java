package io.stillpoint.plugins.source;

import io.stillpoint.api.backend.BackendProperties;
import io.stillpoint.api.storage.Deadline;
import io.stillpoint.engine.admin.AdminException;
import io.stillpoint.plugins.JarSource;
import io.stillpoint.server.net.HostNames;
import io.stillpoint.support.concurrent.Failures;
import io.stillpoint.support.config.DurableFiles;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.HttpURLConnection;
import java.net.URI;
import java.net.URISyntaxException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Comparator;
import java.util.UUID;
import java.util.stream.Stream;
import org.osgi.framework.BundleContext;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A verified jar in a temporary folder, which closing deletes. Not thread safe. */
public final class Download implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(Download.class);
  static final Duration SILENCE_TIMEOUT = Duration.ofSeconds(30);
  private static final Duration TOTAL_TIMEOUT = Duration.ofMinutes(10);
  private static final long MAX_BYTES = 256L << 20;

  private final BundleContext context;
  private final Path folder;

  public Download(BundleContext context) {
    this.context = context;
    folder =
        context
            .getDataFile(BackendProperties.TEMPORARY_FOLDER)
            .toPath()
            .toAbsolutePath()
            .resolve(UUID.randomUUID().toString());
  }

  /**
   * Returns the file of a jar. Blocks.
   *
   * @throws AdminException if it cannot be fetched, or has another digest than expected
   */
  public Path fetch(JarSource source) {
    try {
      Files.createDirectories(folder);
      Path file = locate(source);
      if (!source.sha256().isEmpty()) {
        String actual = DurableFiles.sha256(file);
        if (!actual.equalsIgnoreCase(source.sha256())) {
          throw new IOException("its SHA-256 is " + actual + ", not " + source.sha256());
        }
      }
      return file;
    } catch (IOException e) {
      throw new AdminException(
          "The jar cannot be used: "
              + Failures.message(e).replaceFirst("\\.$", "")
              + ". Nothing was changed.");
    }
  }

  private Path locate(JarSource source) throws IOException {
    String location = source.location();
    if (!JarSource.isDownload(location)) {
      Path file = Path.of(location);
      // A copy cannot change between the check of its digest and its use.
      return source.sha256().isEmpty()
          ? file
          : Files.copy(file, folder.resolve(file.getFileName()));
    } else if (location.startsWith("mvn:")) {
      for (String repository : source.repositories()) {
        secureUrl(repository);
      }
      return new MavenArtifacts(context).resolve(location, source.repositories(), folder);
    } else if (source.sha256().isEmpty()) {
      throw new IOException("a URL needs --sha256");
    }
    return download(secureUrl(location));
  }

  /** The errors omit the URL, which may contain a token. */
  private static URI secureUrl(String text) throws IOException {
    try {
      URI url = new URI(text);
      if (url.getUserInfo() != null || !HostNames.isConfidential(url)) {
        throw new IOException(
            "a URL must begin with https:// unless its host is this machine, and must not contain a password");
      }
      return url;
    } catch (URISyntaxException e) {
      throw new IOException("a URL is malformed");
    }
  }

  private Path download(URI url) throws IOException {
    // It follows only redirects that keep the protocol.
    HttpURLConnection connection = (HttpURLConnection) url.toURL().openConnection();
    connection.setConnectTimeout((int) SILENCE_TIMEOUT.toMillis());
    connection.setReadTimeout((int) SILENCE_TIMEOUT.toMillis());
    Path file = folder.resolve("download.jar");
    try (OutputStream out = Files.newOutputStream(file)) {
      if (connection.getResponseCode() != HttpURLConnection.HTTP_OK) {
        throw new IOException(
            url.getHost() + " answered with HTTP status " + connection.getResponseCode());
      }
      copy(connection.getInputStream(), out);
      return file;
    } finally {
      connection.disconnect();
    }
  }

  private static void copy(InputStream in, OutputStream out) throws IOException {
    Deadline deadline = Deadline.after(TOTAL_TIMEOUT);
    byte[] buffer = new byte[1 << 16];
    long size = 0;
    for (int read = in.read(buffer); read >= 0; read = in.read(buffer)) {
      size += read;
      if (size > MAX_BYTES || deadline.hasPassed()) {
        throw new IOException(
            "the download exceeds %d MiB or %d minutes"
                .formatted(MAX_BYTES >> 20, TOTAL_TIMEOUT.toMinutes()));
      }
      out.write(buffer, 0, read);
    }
  }

  @Override
  public void close() {
    try (Stream<Path> files = Files.walk(folder)) {
      for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
        Files.delete(file);
      }
    } catch (IOException e) {
      LOG.debug("{} stays until the next start: {}", folder, e.toString());
    }
  }
}
