package io.stillpoint.plugins.jar;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stillpoint.plugins.PluginSummary.Signer;
import io.stillpoint.support.config.DurableFiles;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyStore;
import java.security.MessageDigest;
import java.util.HexFormat;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.jar.JarEntry;
import java.util.jar.JarOutputStream;
import java.util.jar.Manifest;
import java.util.zip.ZipFile;
import jdk.security.jarsigner.JarSigner;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the trust modes with real jars and signatures. */
@Tag("RT-8")
class TrustPolicyTest {
  private static final char[] PASSWORD = "changeit".toCharArray();

  @TempDir Path folder;
  private Path jar;

  @BeforeEach
  void write() throws IOException {
    jar = jar("plain.jar", "class bytes");
  }

  private Path jar(String name, String content) throws IOException {
    Manifest manifest = new Manifest();
    manifest.getMainAttributes().putValue("Manifest-Version", "1.0");
    manifest.getMainAttributes().putValue("Bundle-SymbolicName", "com.example.db;singleton:=true");
    manifest.getMainAttributes().putValue("Bundle-Version", "1.2.3");
    manifest
        .getMainAttributes()
        .putValue("Provide-Capability", "stillpoint.backend;stillpoint.backend=db;pid=\"x\"");
    Path file = folder.resolve(name);
    try (OutputStream out = Files.newOutputStream(file);
        JarOutputStream entries = new JarOutputStream(out, manifest)) {
      entries.putNextEntry(new JarEntry("com/example/Db.class"));
      entries.write(content.getBytes(java.nio.charset.StandardCharsets.UTF_8));
    }
    return file;
  }

  private void settings(String... lines) throws IOException {
    Files.writeString(folder.resolve("stillpoint.cfg"), String.join("\n", lines));
  }

  private void check(Path file) throws RejectedJarException {
    TrustPolicy.read(folder).check(PluginJar.read(file, file.toString()), file.toString());
  }

  private String rejection(Path file) {
    return assertThrows(RejectedJarException.class, () -> check(file)).getMessage();
  }

  @Test
  void trustsEveryBackendByDefault() throws Exception {
    check(jar);
    settings("home=local");
    check(jar);
    PluginJar read = PluginJar.read(jar, "x");
    assertEquals("com.example.db 1.2.3", read.title());
    assertEquals("db", read.backend());
  }

  @Test
  void acceptsLatin1Comments() throws Exception {
    Files.writeString(
        folder.resolve("stillpoint.cfg"),
        "# f\u00fcr alle\ntrust=any",
        java.nio.charset.StandardCharsets.ISO_8859_1);
    check(jar);
  }

  @Test
  void trustsNothingWithInvalidMode() throws Exception {
    settings("trust=pined");
    assertTrue(
        rejection(jar).contains("(trust=pined: use any, pinned or signed), so no jar is trusted"));
    settings("trust=${env:STILLPOINT_UNSET}");
    assertTrue(rejection(jar).contains("so no jar is trusted"));
  }

  @Test
  void pinsDigestOfWholeFile() throws Exception {
    settings("trust=pinned");
    String sha256 = DurableFiles.sha256(jar);
    assertTrue(rejection(jar).contains("its SHA-256 is " + sha256));
    settings("trust=pinned", "trust.sha256=00, " + sha256.toUpperCase(java.util.Locale.ROOT));
    check(jar);
    Path changed = jar("changed.jar", "other bytes");
    assertTrue(rejection(changed).startsWith(changed + " (com.example.db 1.2.3) is not among"));
  }

  @Test
  void requiresTrustedSignatureOnEveryEntry() throws Exception {
    KeyStore.PrivateKeyEntry key = key();
    Path signed = folder.resolve("signed.jar");
    try (ZipFile in = new ZipFile(jar.toFile());
        OutputStream out = Files.newOutputStream(signed)) {
      new JarSigner.Builder(key).build().sign(in, out);
    }
    String certificate =
        HexFormat.of()
            .formatHex(
                MessageDigest.getInstance("SHA-256").digest(key.getCertificate().getEncoded()));
    settings("trust=signed");
    assertTrue(
        rejection(signed).contains("certificate of SHA-256 " + certificate), rejection(signed));
    settings("trust=signed", "trust.certificates=" + certificate);
    check(signed);
    assertEquals(List.of(certificate), JarSigners.of(signed).stream().map(Signer::sha256).toList());
    for (String entry : List.of("com/example/Db.class", "com/example/New.class")) {
      assertEquals(List.of(), JarSigners.of(tamper(signed, entry)));
    }
    assertTrue(
        rejection(jar).contains("its entry com/example/Db.class is not signed"), rejection(jar));

    assertTrue(
        rejection(tamper(signed, "com/example/Db.class")).contains("changed after it was signed"));
    assertTrue(
        rejection(tamper(signed, "com/example/New.class")).contains("New.class is not signed"));
  }

  /** Copies a jar, overwriting or adding one entry. */
  private Path tamper(Path signed, String changed) throws IOException {
    Path file = folder.resolve("with.jar");
    try (ZipFile from = new ZipFile(signed.toFile());
        OutputStream out = Files.newOutputStream(file);
        JarOutputStream entries = new JarOutputStream(out)) {
      boolean found = false;
      for (var entry : java.util.Collections.list(from.entries())) {
        entries.putNextEntry(new JarEntry(entry.getName()));
        if (entry.getName().equals(changed)) {
          found = true;
          entries.write(1);
        } else {
          try (InputStream in = from.getInputStream(entry)) {
            in.transferTo(entries);
          }
        }
      }
      if (!found) {
        entries.putNextEntry(new JarEntry(changed));
        entries.write(1);
      }
    }
    return file;
  }

  private KeyStore.PrivateKeyEntry key() throws Exception {
    Path store = folder.resolve("keys");
    Process keytool =
        new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin/keytool").toString(),
                "-genkeypair",
                "-alias",
                "vendor",
                "-keyalg",
                "EC",
                "-dname",
                "CN=vendor",
                "-storepass",
                new String(PASSWORD),
                "-keystore",
                store.toString())
            .redirectErrorStream(true)
            .redirectOutput(folder.resolve("keytool.log").toFile())
            .start();
    assertTrue(keytool.waitFor(60, TimeUnit.SECONDS), "keytool timed out");
    assertEquals(0, keytool.exitValue(), () -> read(folder.resolve("keytool.log")));
    KeyStore keys = KeyStore.getInstance(store.toFile(), PASSWORD);
    return (KeyStore.PrivateKeyEntry)
        keys.getEntry("vendor", new KeyStore.PasswordProtection(PASSWORD));
  }

  private static String read(Path file) {
    try {
      return Files.readString(file);
    } catch (IOException e) {
      return e.toString();
    }
  }
}
