package io.stillpoint.plugins.jar;

import io.stillpoint.plugins.PluginSummary.Signer;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.security.CodeSigner;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HexFormat;
import java.util.List;
import java.util.jar.JarEntry;
import java.util.jar.JarFile;

/** Verifies the signatures of a jar. */
public final class JarSigners {
  private final JarFile jar;
  private final byte[] buffer = new byte[JarLimits.MIB];
  private long unpackedBytes;

  JarSigners(JarFile jar) {
    this.jar = jar;
  }

  /** Returns who has signed every entry: nobody, if the jar was changed afterward. */
  public static List<Signer> of(Path file) throws IOException {
    try (JarFile jar = new JarFile(file.toFile(), true)) {
      JarSigners reader = new JarSigners(jar);
      List<Signer> common = null;
      for (JarEntry entry : reader.signableEntries()) {
        List<Signer> signers = reader.of(entry);
        common = common == null ? signers : common.stream().filter(signers::contains).toList();
      }
      return common == null ? List.of() : common;
    } catch (SecurityException | GeneralSecurityException e) {
      return List.of();
    }
  }

  List<JarEntry> signableEntries() {
    return Collections.list(jar.entries()).stream()
        .filter(entry -> !entry.isDirectory() && !TrustPolicy.isSignature(entry.getName()))
        .toList();
  }

  /** Returns an entry's signers, or throws {@link SecurityException} if it was changed. */
  List<Signer> of(JarEntry entry) throws IOException, GeneralSecurityException {
    // JarFile reports the signers of an entry only after it has been read to the end.
    try (InputStream in = jar.getInputStream(entry)) {
      for (int read = in.read(buffer); read >= 0; read = in.read(buffer)) {
        unpackedBytes += read;
        if (unpackedBytes > JarVerifier.MAX_UNPACKED_BYTES) {
          throw new JarLimits.ExceededException(
              "its unpacked content", JarVerifier.MAX_UNPACKED_BYTES);
        }
      }
    }
    List<Signer> signers = new ArrayList<>();
    for (CodeSigner signer :
        entry.getCodeSigners() == null ? new CodeSigner[0] : entry.getCodeSigners()) {
      X509Certificate certificate =
          (X509Certificate) signer.getSignerCertPath().getCertificates().get(0);
      byte[] digest = MessageDigest.getInstance("SHA-256").digest(certificate.getEncoded());
      signers.add(
          new Signer(
              certificate.getSubjectX500Principal().getName(), HexFormat.of().formatHex(digest)));
    }
    return signers;
  }
}
