package io.stillpoint.plugins.jar;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Overlays {@code deploy/} on the shipped bundles at startup, so that installs, updates and
 * uninstalls survive a restart. A rejected jar prevents startup: falling back to an older bundle
 * could expose outdated data.
 */
public final class DeployOverlay {
  /** File name prefix of the private copies made at startup. */
  public static final String COPY_PREFIX = "start-";

  private DeployOverlay() {}

  /**
   * Returns the bundles to install.
   *
   * @param etc the folder that holds the trust configuration
   * @param copies the folder for private copies of the deployed jars
   * @throws RejectedJarException if a deployed jar is invalid, untrusted, incompatible or a
   *     duplicate
   */
  public static List<BundleFile> apply(
      List<BundleFile> distribution, DeployFolder deploy, Path etc, Path copies)
      throws IOException, RejectedJarException {
    Map<String, PluginJar> jars = verifiedCopies(deploy, etc, copies);
    List<String> removed = deploy.removed();
    if (jars.isEmpty() && removed.isEmpty()) {
      return distribution;
    }
    requireContract(jars.values(), distribution);
    for (PluginJar jar : jars.values()) {
      JarVerifier.verify(jar);
    }
    List<BundleFile> bundles = new ArrayList<>();
    for (BundleFile shipped : distribution) {
      String name = PluginJar.symbolicName(shipped.jar());
      PluginJar override = jars.remove(name);
      if (override != null) {
        bundles.add(new BundleFile(override.file(), shipped.startLevel()));
      } else if (!removed.contains(name)) {
        bundles.add(shipped);
      }
    }
    jars.values()
        .forEach(jar -> bundles.add(new BundleFile(jar.file(), BundleFile.BACKEND_START_LEVEL)));
    return bundles;
  }

  /** Checks the contract version early, to give a clearer error than the OSGi resolver. */
  private static void requireContract(Collection<PluginJar> jars, List<BundleFile> distribution)
      throws IOException, RejectedJarException {
    Optional<ContractVersion> contract =
        ContractVersion.findIn(distribution.stream().map(BundleFile::jar).toList());
    for (PluginJar jar : jars) {
      Optional<String> mismatch = contract.flatMap(version -> version.mismatch(jar));
      if (mismatch.isPresent()) {
        throw new RejectedJarException(
            jar.title() + " cannot run in this server. " + mismatch.get());
      }
    }
  }

  /**
   * Copies and verifies the deployed jars, keyed by symbolic name. The originals could change after
   * verification.
   */
  private static Map<String, PluginJar> verifiedCopies(DeployFolder deploy, Path etc, Path copies)
      throws IOException, RejectedJarException {
    Map<String, PluginJar> jars = new LinkedHashMap<>();

    for (Path file : deploy.jars()) {
      deploy.requireSafePermissions(file);
      Path copy = Files.createDirectories(copies).resolve(COPY_PREFIX + file.getFileName());
      Files.copy(file, copy, StandardCopyOption.REPLACE_EXISTING);
      PluginJar jar = PluginJar.read(copy, file.toString());
      TrustPolicy.read(etc).check(jar, file.toString());
      PluginJar other = jars.putIfAbsent(jar.symbolicName(), jar);
      if (other != null) {
        throw new RejectedJarException(
            file
                + " and "
                + other.file().getFileName().toString().substring(COPY_PREFIX.length())
                + " are both the bundle "
                + jar.symbolicName()
                + ": remove one of them.");
      }
    }
    return jars;
  }
}
