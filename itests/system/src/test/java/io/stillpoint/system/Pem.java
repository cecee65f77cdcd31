package io.stillpoint.system;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.ByteArrayInputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.KeyStore;
import java.security.cert.CertificateFactory;
import java.util.Base64;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManager;
import javax.net.ssl.TrustManagerFactory;

/** A self-signed certificate and its key, in PEM form. */
public record Pem(String certificate, String key) {
  private static final String PASSWORD = "test-only";

  /** Runs keytool in a folder. The start of the validity is an offset such as {@code -2d}. */
  public static Pem generate(Path folder, String name, String start, int days) throws Exception {
    Path file = folder.resolve(name + ".p12");
    String command =
        "%s/bin/keytool -J-XX:TieredStopAtLevel=1 -genkeypair -keyalg EC -alias a -dname CN=%s -startdate %s -validity %d -storepass %s -keystore %s"
            .formatted(System.getProperty("java.home"), name, start, days, PASSWORD, file);
    assertEquals(0, new ProcessBuilder(command.split(" ", -1)).start().waitFor());
    KeyStore store = KeyStore.getInstance(file.toFile(), PASSWORD.toCharArray());
    return new Pem(
        block("CERTIFICATE", store.getCertificate("a").getEncoded()),
        block("PRIVATE KEY", store.getKey("a", PASSWORD.toCharArray()).getEncoded()));
  }

  private static String block(String label, byte[] der) {
    return "-----BEGIN %s-----\n%s\n-----END %s-----\n"
        .formatted(label, Base64.getMimeEncoder().encodeToString(der), label);
  }

  /** Returns a client context that trusts this certificate. */
  public SSLContext trustingContext() throws Exception {
    SSLContext context = SSLContext.getInstance("TLS");
    context.init(null, trustManagers(), null);
    return context;
  }

  public TrustManager[] trustManagers() throws Exception {
    KeyStore store = KeyStore.getInstance("PKCS12");
    store.load(null, null);
    store.setCertificateEntry(
        "a",
        CertificateFactory.getInstance("X.509")
            .generateCertificate(
                new ByteArrayInputStream(certificate.getBytes(StandardCharsets.US_ASCII))));
    TrustManagerFactory trust = TrustManagerFactory.getInstance("PKIX");
    trust.init(store);
    return trust.getTrustManagers();
  }
}
