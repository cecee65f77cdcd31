package io.stillpoint.bench.server;

import io.stillpoint.api.storage.Deadline;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.CertificateFactory;
import java.time.Duration;
import javax.net.SocketFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;

/** A server's endpoint with a self-signed certificate. Needs the program {@code openssl}. */
public record TlsEndpoint(URI uri, TrustManagerFactory trust) {
  /** Switches a running server to TLS, after which the given client no longer works. */
  public static TlsEndpoint enable(Path dataFolder, Client client) throws Exception {
    Files.createDirectories(dataFolder.resolve("keys"));
    String create =
        "openssl req -x509 -newkey rsa:2048 -nodes -subj /CN=localhost -keyout keys/tls.key -out keys/tls.crt";
    if (!succeeds(create, dataFolder)) {
      throw new IOException("Cannot run: " + create);
    }
    Files.writeString(
        dataFolder.resolve("etc/io.stillpoint.http.cfg"),
        "\ntlsCertificate=keys/tls.crt\ntlsKey=keys/tls.key\n",
        StandardOpenOption.CREATE,
        StandardOpenOption.APPEND);
    Deadline deadline = Deadline.after(Duration.ofMinutes(1));
    while (!succeeds("openssl s_client -connect " + client.endpoint().getAuthority(), dataFolder)) {
      if (deadline.hasPassed()) {
        throw new IOException("The server does not speak TLS");
      }
    }
    KeyStore certificates = KeyStore.getInstance(KeyStore.getDefaultType());
    certificates.load(null, null);
    try (InputStream in = Files.newInputStream(dataFolder.resolve("keys/tls.crt"))) {
      certificates.setCertificateEntry(
          "server", CertificateFactory.getInstance("X.509").generateCertificate(in));
    }
    TrustManagerFactory trust =
        TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
    trust.init(certificates);
    return new TlsEndpoint(URI.create("https://" + client.endpoint().getAuthority() + "/"), trust);
  }

  /** Returns a client without a session to resume, so that its first handshake is a full one. */
  public SocketFactory newClient() throws IOException {
    try {
      SSLContext context = SSLContext.getInstance("TLS");
      context.init(null, trust.getTrustManagers(), null);
      return context.getSocketFactory();
    } catch (GeneralSecurityException e) {
      throw new IOException("Cannot create a TLS client", e);
    }
  }

  private static boolean succeeds(String command, Path folder)
      throws IOException, InterruptedException {
    Process process =
        new ProcessBuilder(command.split(" "))
            .directory(folder.toFile())
            .redirectErrorStream(true)
            .redirectOutput(ProcessBuilder.Redirect.DISCARD)
            .start();
    process.getOutputStream().close();
    return process.waitFor() == 0;
  }
}
