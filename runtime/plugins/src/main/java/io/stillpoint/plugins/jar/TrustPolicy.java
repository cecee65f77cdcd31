package io.stillpoint.plugins.jar;

import io.stillpoint.plugins.PluginSummary.Signer;
import io.stillpoint.plugins.TrustMode;
import io.stillpoint.server.config.ConfigurationFile;
import io.stillpoint.server.config.ServerKeys;
import io.stillpoint.server.config.ServerKeys.Trust;
import io.stillpoint.support.config.SettingValues;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.jar.JarEntry;
import java.util.jar.JarFile;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Decides which jars may be installed, according to {@code etc/stillpoint.cfg} (RT-8).
 *
 * <ul>
 *   <li>{@code trust=any} (default) accepts every backend.
 *   <li>{@code trust=pinned} accepts jars whose SHA-256 is listed in {@code trust.sha256}.
 *   <li>{@code trust=signed} accepts jars in which every entry is signed with a certificate whose
 *       SHA-256 is listed in {@code trust.certificates}.
 * </ul>
 *
 * <p>Lists are comma-separated hexadecimal digests. An unreadable or invalid configuration rejects
 * every jar. Shipped bundles are not checked, because a user who can modify them can modify the
 * server itself.
 */
public final class TrustPolicy {
  private final Trust mode;
  private final Set<String> pins;
  private final Set<String> certificates;

  private TrustPolicy(Trust mode, Set<String> pins, Set<String> certificates) {
    this.mode = mode;
    this.pins = pins;
    this.certificates = certificates;
  }

  /**
   * Reads the current policy.
   *
   * @param etc the folder that contains {@code stillpoint.cfg}
   * @throws RejectedJarException if the file is unreadable or the mode is invalid
   */
  public static TrustPolicy read(Path etc) throws RejectedJarException {
    Path file = etc.resolve(ServerKeys.FILE);
    Map<String, String> configuration;
    try {
      configuration = ConfigurationFile.read(file, System::getProperty).values();
    } catch (NoSuchFileException e) {
      configuration = Map.of();
    } catch (IOException e) {
      throw new RejectedJarException(
          file + " cannot be read (" + e.getMessage() + "), so no jar is trusted.");
    }
    SettingValues values = ServerKeys.SCHEMA.read(configuration);
    try {
      return new TrustPolicy(
          values.get(ServerKeys.TRUST),
          digests(values.get(ServerKeys.TRUSTED_JARS)),
          digests(values.get(ServerKeys.TRUSTED_CERTIFICATES)));
    } catch (IllegalArgumentException e) {
      throw new RejectedJarException(
          file + " is invalid (" + e.getMessage() + "), so no jar is trusted.");
    }
  }

  /** Returns the mode, which is never {@code INVALID}. */
  public TrustMode mode() {
    return switch (mode) {
      case ANY -> TrustMode.ANY;
      case PINNED -> TrustMode.PINNED;
      case SIGNED -> TrustMode.SIGNED;
    };
  }

  private static Set<String> digests(String list) {
    return Arrays.stream(list.split("[,\\s]+", -1))
        .map(digest -> digest.replace(":", "").toLowerCase(Locale.ROOT))
        .filter(digest -> !digest.isEmpty())
        .collect(Collectors.toUnmodifiableSet());
  }

  /**
   * Checks a jar against the policy.
   *
   * @param displayName the name to use in error messages
   * @throws RejectedJarException if the jar is not trusted
   */
  public void check(PluginJar jar, String displayName) throws RejectedJarException {
    if (mode == Trust.PINNED && !pins.contains(jar.sha256())) {
      throw new RejectedJarException(
          displayName
              + " ("
              + jar.title()
              + ") is not among the jars that etc/stillpoint.cfg lists (trust=pinned): its SHA-256"
              + " is "
              + jar.sha256()
              + ". To trust it, add that digest to "
              + ServerKeys.TRUSTED_JARS.key()
              + "; if it was listed before, the jar was changed.");
    } else if (mode == Trust.SIGNED) {
      String problem = signatureProblem(jar.file());
      if (problem != null) {
        throw new RejectedJarException(
            displayName
                + " ("
                + jar.title()
                + ") is not trusted (trust=signed in etc/stillpoint.cfg): "
                + problem);
      }
    }
  }

  /** Returns why the jar is not fully signed with a trusted certificate, or null if it is. */
  private @Nullable String signatureProblem(Path file) {
    try (JarFile jar = new JarFile(file.toFile(), true)) {
      JarSigners reader = new JarSigners(jar);
      for (JarEntry entry : reader.signableEntries()) {
        List<String> digests = reader.of(entry).stream().map(Signer::sha256).toList();
        if (digests.isEmpty()) {
          return "its entry " + entry.getName() + " is not signed.";
        }
        if (Collections.disjoint(digests, certificates)) {
          return "it is signed with the certificate of SHA-256 "
              + digests.get(0)
              + ", which "
              + ServerKeys.TRUSTED_CERTIFICATES.key()
              + " does not list.";
        }
      }
      return null;
    } catch (SecurityException e) {
      return "it was changed after it was signed (" + e.getMessage() + ").";
    } catch (IOException | GeneralSecurityException e) {
      return "its signature cannot be read (" + e.getMessage() + ").";
    }
  }

  /**
   * Returns whether an entry is part of the signature and therefore unsigned (JAR specification,
   * "Signed JAR File").
   */
  static boolean isSignature(String name) {
    String upper = name.toUpperCase(Locale.ROOT);
    return upper.matches("META-INF/(MANIFEST\\.MF|SIG-[^/]*|[^/]*\\.(SF|RSA|DSA|EC))");
  }
}
