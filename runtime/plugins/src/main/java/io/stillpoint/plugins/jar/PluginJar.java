package io.stillpoint.plugins.jar;

import io.stillpoint.api.backend.BackendProperties;
import io.stillpoint.support.config.DurableFiles;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.jar.Attributes;
import java.util.jar.JarFile;
import java.util.jar.Manifest;
import org.osgi.framework.Version;

/**
 * A backend jar and its parsed manifest.
 *
 * @param file the location; install only private copies, which cannot change after verification
 * @param backends the backends that it provides; never empty
 * @param schema the version of the layout that it gives its databases; 0 if it declares none
 * @param upgradesOffline whether it upgrades a schema only while no older server uses the database
 * @param sha256 the digest of the file in lowercase hexadecimal
 * @param imports the Import-Package clauses
 * @param requirements the Require-Capability clauses
 * @param bundles the Require-Bundle clauses
 */
public record PluginJar(
    Path file,
    String symbolicName,
    Version version,
    List<BackendNames> backends,
    int schema,
    boolean upgradesOffline,
    String sha256,
    List<Clause> imports,
    List<Clause> requirements,
    List<Clause> bundles) {
  private static final String CAPABILITY = BackendProperties.CAPABILITY;

  public PluginJar {
    backends = List.copyOf(backends);
    imports = List.copyOf(imports);
    requirements = List.copyOf(requirements);
    bundles = List.copyOf(bundles);
  }

  /** Returns the name of its first backend, such as {@code sqlite}. */
  public String backend() {
    return backends.get(0).backend();
  }

  /** Returns the symbolic name and version, for display. */
  public String title() {
    return symbolicName + " " + version;
  }

  /**
   * Reads a jar.
   *
   * @param displayName the name to use in error messages
   * @throws RejectedJarException if the file is unreadable, not a bundle or not a backend
   */
  public static PluginJar read(Path file, String displayName) throws RejectedJarException {
    try {
      return read(file, DurableFiles.sha256(file), displayName);
    } catch (IOException e) {
      throw unreadable(displayName, e);
    }
  }

  /** Reads only the manifest of a jar whose digest is known. */
  static PluginJar read(Path file, String sha256, String displayName) throws RejectedJarException {
    Attributes headers;
    try {
      headers = headers(file);
    } catch (IOException e) {
      throw unreadable(displayName, e);
    }
    List<Clause> name = Clause.parse(headers.getValue("Bundle-SymbolicName"));
    if (name.isEmpty()) {
      throw new RejectedJarException(
          displayName
              + " is not an OSGi bundle: its manifest has no Bundle-SymbolicName. See "
              + "docs/writing-a-backend/README.md.");
    }
    String symbolicName = name.get(0).names().get(0);
    List<Clause> capabilities =
        Clause.parse(headers.getValue("Provide-Capability")).stream()
            .filter(clause -> clause.names().contains(CAPABILITY))
            .toList();
    List<BackendNames> backends =
        capabilities.stream()
            .map(clause -> BackendNames.of(symbolicName, clause.attributes()))
            .toList();
    if (backends.isEmpty()) {
      throw new RejectedJarException(
          displayName
              + " ("
              + symbolicName
              + ") is not a backend: its manifest provides no capability '"
              + CAPABILITY
              + "' (docs/writing-a-backend/README.md). Only backends can be installed.");
    }
    for (BackendNames names : backends) {
      names.requireUsable(displayName);
    }
    Map<String, String> attributes = capabilities.get(0).attributes();
    return new PluginJar(
        file,
        symbolicName,
        version(headers, displayName),
        backends,
        schema(attributes.getOrDefault(BackendProperties.CAPABILITY_SCHEMA, "0"), displayName),
        BackendProperties.UPGRADE_OFFLINE.equals(
            attributes.get(BackendProperties.CAPABILITY_UPGRADE)),
        sha256,
        Clause.parse(headers.getValue("Import-Package")),
        Clause.parse(headers.getValue("Require-Capability")),
        Clause.parse(headers.getValue("Require-Bundle")));
  }

  private static int schema(String text, String displayName) throws RejectedJarException {
    if (!text.matches("\\d{1,9}")) {
      throw new RejectedJarException(
          displayName + " has the schema version '" + text + "', which is not a whole number.");
    }
    return Integer.parseInt(text);
  }

  static RejectedJarException unreadable(String displayName, IOException cause) {
    return new RejectedJarException(
        cause instanceof JarLimits.ExceededException
            ? displayName + " is too large: " + cause.getMessage() + "."
            : displayName
                + " cannot be read as a jar ("
                + cause.getMessage()
                + "). It may be incomplete; copy it again.");
  }

  /** Returns the symbolic name, or an empty string if the file is unreadable or not a bundle. */
  public static String symbolicName(Path file) {
    try {
      List<Clause> name = Clause.parse(headers(file).getValue("Bundle-SymbolicName"));
      return name.isEmpty() ? "" : name.get(0).names().get(0);
    } catch (IOException e) {
      return "";
    }
  }

  /** Reads only the manifest. Returns empty if the file is unreadable or not a backend. */
  static Optional<Release> release(Path file) {
    try {
      PluginJar unhashed = read(file, "", file.toString());
      return Optional.of(new Release(unhashed.backend(), unhashed.version, unhashed.schema));
    } catch (RejectedJarException e) {
      return Optional.empty();
    }
  }

  /** Returns the main manifest attributes; empty if there is no manifest. */
  static Attributes headers(Path file) throws IOException {
    try (JarFile jar = JarLimits.open(file)) {
      Manifest manifest = jar.getManifest();
      return manifest == null ? new Attributes() : manifest.getMainAttributes();
    }
  }

  private static Version version(Attributes headers, String displayName)
      throws RejectedJarException {
    String text = headers.getValue("Bundle-Version");
    try {
      return Version.parseVersion(text);
    } catch (IllegalArgumentException e) {
      throw new RejectedJarException(
          displayName + " has the Bundle-Version '" + text + "', which is not a valid version.");
    }
  }
}
