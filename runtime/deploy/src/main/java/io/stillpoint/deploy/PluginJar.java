package io.stillpoint.deploy;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;
import java.util.List;
import java.util.jar.Attributes;
import java.util.jar.JarFile;
import java.util.jar.Manifest;
import org.osgi.framework.Version;

/**
 * The jar of a backend's bundle, by its manifest.
 *
 * @param file where it lies; whoever installs it reads a copy that nobody else writes
 * @param symbolicName of its bundle, which stays the same from version to version
 * @param version of its bundle
 * @param backend the backend's name, such as {@code sqlite}
 * @param sha256 of its bytes, in lower-case hexadecimal digits
 * @param imports the packages that it imports
 * @param requirements the capabilities that it requires
 * @param bundles the bundles that it requires
 */
public record PluginJar(
    Path file,
    String symbolicName,
    Version version,
    String backend,
    String sha256,
    List<Clause> imports,
    List<Clause> requirements,
    List<Clause> bundles) {
  private static final String CAPABILITY = "stillpoint.backend";
  private static final int BUFFER = 1 << 16;

  public PluginJar {
    imports = List.copyOf(imports);
    requirements = List.copyOf(requirements);
    bundles = List.copyOf(bundles);
  }

  /** Symbolic name and version. */
  public String title() {
    return symbolicName + " " + version;
  }

  /**
   * Reads a jar.
   *
   * @param shown the name that messages give it
   * @throws RefusedJarException if it is no whole jar, no bundle or no backend
   */
  public static PluginJar read(Path file, String shown) throws RefusedJarException {
    Attributes headers;
    String sha256;
    try {
      headers = headers(file);
      sha256 = sha256(file);
    } catch (IOException e) {
      throw new RefusedJarException(
          shown + " cannot be read as a jar (" + e.getMessage() + "): copy it again, whole.");
    }
    List<Clause> name = Clause.parse(headers.getValue("Bundle-SymbolicName"));
    if (name.isEmpty()) {
      throw new RefusedJarException(
          shown
              + " is no OSGi bundle: its manifest has no Bundle-SymbolicName. docs/writing-a-backend/README.md says"
              + " how a backend's jar is made.");
    }
    String symbolicName = name.get(0).names().get(0);
    if (!symbolicName.matches("[A-Za-z0-9_.-]{1,200}")) {
      throw new RefusedJarException(
          shown + " has the symbolic name '" + symbolicName + "', which is not allowed.");
    }
    String backend =
        Clause.parse(headers.getValue("Provide-Capability")).stream()
            .filter(clause -> clause.names().contains(CAPABILITY))
            .map(clause -> clause.attributes().getOrDefault(CAPABILITY, symbolicName))
            .findFirst()
            .orElseThrow(
                () ->
                    new RefusedJarException(
                        shown
                            + " ("
                            + symbolicName
                            + ") is no backend: its manifest provides no capability '"
                            + CAPABILITY
                            + "' (docs/writing-a-backend/README.md). Only backends are installed here."));
    return new PluginJar(
        file,
        symbolicName,
        version(headers, shown),
        backend,
        sha256,
        Clause.parse(headers.getValue("Import-Package")),
        Clause.parse(headers.getValue("Require-Capability")),
        Clause.parse(headers.getValue("Require-Bundle")));
  }

  /** The symbolic name of a jar's bundle; empty if it is none, or cannot be read. */
  public static String symbolicName(Path file) {
    try {
      List<Clause> name = Clause.parse(headers(file).getValue("Bundle-SymbolicName"));
      return name.isEmpty() ? "" : name.get(0).names().get(0);
    } catch (IOException e) {
      return "";
    }
  }

  /** The main headers of a jar's manifest; none if it has no manifest. */
  static Attributes headers(Path file) throws IOException {
    try (JarFile jar = new JarFile(file.toFile(), false)) {
      Manifest manifest = jar.getManifest();
      return manifest == null ? new Attributes() : manifest.getMainAttributes();
    }
  }

  private static Version version(Attributes headers, String shown) throws RefusedJarException {
    String text = headers.getValue("Bundle-Version");
    try {
      return Version.parseVersion(text);
    } catch (IllegalArgumentException e) {
      throw new RefusedJarException(
          shown + " has the Bundle-Version '" + text + "', which is none.");
    }
  }

  /** The SHA-256 of a file, in lower-case hexadecimal digits. */
  public static String sha256(Path file) throws IOException {
    try (InputStream in = Files.newInputStream(file)) {
      MessageDigest digest = MessageDigest.getInstance("SHA-256");
      byte[] buffer = new byte[BUFFER];
      for (int read = in.read(buffer); read >= 0; read = in.read(buffer)) {
        digest.update(buffer, 0, read);
      }
      return HexFormat.of().formatHex(digest.digest());
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("every Java has SHA-256", e);
    }
  }
}
