package io.stillpoint.server.tls;

import java.io.IOException;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.Principal;
import java.security.PrivateKey;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.TrustManager;
import javax.net.ssl.X509ExtendedKeyManager;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Provides a server's {@link SSLContext} from PEM files, and follows changes to the files.
 *
 * <p>A handshake reads the files again if they were last read over a second ago, so there is no
 * thread and nothing to close. While the files are unusable, for example between the replacement of
 * the first and the second, the previous certificate stays in use. Thread-safe.
 */
public final class ReloadingTls {
  private static final Logger LOG = LoggerFactory.getLogger(ReloadingTls.class);
  private static final long CHECK_INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(1);

  static {
    // Otherwise a TLS 1.2 client can make the server repeat handshakes on one connection. The JDK
    // has no such setting per context.
    System.getProperties().putIfAbsent("jdk.tls.rejectClientInitiatedRenegotiation", "true");
  }

  private final Path certificateFile;
  private final Path keyFile;
  private final SSLContext context;

  /**
   * The current identity and the previous one, which a handshake may just have chosen, by alias.
   */
  private final Map<String, PemIdentity> identities = new ConcurrentHashMap<>();

  private int serial;
  private List<String> loadedContents = List.of();
  private long checkedNanos = System.nanoTime();
  private @Nullable String problem;

  /**
   * Loads a certificate chain, leaf first, and its unencrypted RSA or EC key. One file may hold
   * both.
   *
   * @throws IOException with a message for the operator if the files are unusable
   */
  public ReloadingTls(Path certificateFile, Path keyFile) throws IOException {
    this.certificateFile = certificateFile;
    this.keyFile = keyFile;
    load();
    try {
      context = SSLContext.getInstance("TLS");
      context.init(new KeyManager[] {new CurrentKey()}, new TrustManager[0], null);
    } catch (GeneralSecurityException e) {
      throw new IOException("This Java runtime does not support TLS.", e);
    }
  }

  /** Returns the context, which stays the same when the files change. */
  public SSLContext context() {
    return context;
  }

  private void load() throws IOException {
    List<String> contents = List.of(read(certificateFile), read(keyFile));
    if (contents.equals(loadedContents)) {
      return;
    }
    try {
      PemIdentity identity = PemIdentity.parse(contents.get(0), contents.get(1));
      identities.put(Integer.toString(++serial), identity);
      identities.remove(Integer.toString(serial - 2));
      loadedContents = contents;
      LOG.info("Loaded the TLS certificate {}: {}.", certificateFile, identity);
    } catch (GeneralSecurityException e) {
      throw new IOException(
          "Cannot use %s and %s for TLS: %s.".formatted(certificateFile, keyFile, e.getMessage()),
          e);
    }
  }

  private static String read(Path file) throws IOException {
    if (!Files.isRegularFile(file) || !Files.isReadable(file)) {
      throw new IOException(
          "The TLS file " + file + " is missing, or the server's user may not read it.");
    }
    return Files.readString(file, StandardCharsets.ISO_8859_1);
  }

  /** Reads the files now, and returns why they are unusable. */
  public synchronized Optional<String> reload() {
    try {
      load();
      problem = null;
    } catch (IOException e) {
      String message = String.valueOf(e.getMessage());
      if (!message.equals(problem)) {
        LOG.warn("{} The previous certificate stays in use.", message);
      }
      problem = message;
    }
    checkedNanos = System.nanoTime();
    return Optional.ofNullable(problem);
  }

  /** Returns the certificates that new sessions receive, leaf first. */
  public synchronized List<X509Certificate> chain() {
    return identity(Integer.toString(serial)).chain();
  }

  /** Returns the alias of the current identity, or null if its key is of another type. */
  private synchronized @Nullable String currentAlias(String keyType) {
    if (System.nanoTime() - checkedNanos > CHECK_INTERVAL_NANOS) {
      reload();
    }
    String alias = Integer.toString(serial);
    return identity(alias).key().getAlgorithm().equals(keyType) ? alias : null;
  }

  private PemIdentity identity(String alias) {
    return Objects.requireNonNull(identities.get(alias), alias);
  }

  private final class CurrentKey extends X509ExtendedKeyManager {
    @Override
    public @Nullable String chooseEngineServerAlias(
        String keyType, Principal[] issuers, SSLEngine engine) {
      return currentAlias(keyType);
    }

    @Override
    public @Nullable String chooseServerAlias(String keyType, Principal[] issuers, Socket socket) {
      return currentAlias(keyType);
    }

    @Override
    public String @Nullable [] getServerAliases(String keyType, Principal[] issuers) {
      String alias = currentAlias(keyType);
      return alias == null ? null : new String[] {alias};
    }

    @Override
    public X509Certificate[] getCertificateChain(String alias) {
      return identity(alias).chain().toArray(X509Certificate[]::new);
    }

    @Override
    public PrivateKey getPrivateKey(String alias) {
      return identity(alias).key();
    }

    @Override
    public String @Nullable [] getClientAliases(String keyType, Principal[] issuers) {
      return null;
    }

    @Override
    public @Nullable String chooseClientAlias(
        String[] keyTypes, Principal[] issuers, Socket socket) {
      return null;
    }
  }
}
