package io.stillpoint.plugins.source;

import io.stillpoint.server.config.NpmPackage;
import io.stillpoint.support.concurrent.Failures;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.ops4j.pax.url.mvn.MavenResolver;
import org.ops4j.pax.url.mvn.MavenResolvers;
import org.ops4j.pax.url.mvn.ServiceConstants;
import org.osgi.framework.BundleContext;
import org.osgi.framework.BundleException;
import org.osgi.framework.FrameworkUtil;

/** Resolves {@code mvn:} coordinates with Pax URL, whose bundle is installed on first use. */
record MavenArtifacts(BundleContext context) {

  /** Downloads an artifact into an empty folder, and verifies the repository's checksum. Blocks. */
  Path resolve(String coordinates, List<String> repositories, Path folder) throws IOException {
    // Pax URL would read further repositories and options from other characters.
    if (!coordinates.matches("mvn:\\w[\\w.-]*(/\\w[\\w.+-]*){2,4}")) {
      throw new IOException("write its coordinates as mvn:GROUP/ARTIFACT/VERSION");
    } else if (repositories.stream().anyMatch(url -> url.contains(",") || url.contains("@"))) {
      throw new IOException("the URL of a repository must not contain ',' or '@'");
    }
    installResolver();
    Map<String, String> settings =
        new HashMap<>(
            Map.of(
                ServiceConstants.PROPERTY_LOCAL_REPOSITORY, folder.toString(),
                ServiceConstants.PROPERTY_GLOBAL_CHECKSUM_POLICY, "fail",
                ServiceConstants.PROPERTY_CERTIFICATE_CHECK, "true",
                ServiceConstants.PROPERTY_TIMEOUT,
                    Long.toString(Download.SILENCE_TIMEOUT.toMillis()),
                ServiceConstants.PROPERTY_USE_FALLBACK_REPOSITORIES,
                    Boolean.toString(repositories.isEmpty())));
    if (!repositories.isEmpty()) {
      // The ID selects the credentials in settings.xml, which therefore go to no other host.
      settings.put(
          ServiceConstants.PROPERTY_REPOSITORIES,
          repositories.stream()
              .map(url -> url + "@snapshots@id=" + URI.create(url).getHost())
              .collect(Collectors.joining(",")));
    }
    Map<String, String> qualified = new HashMap<>();
    settings.forEach((key, value) -> qualified.put(ServiceConstants.PID + "." + key, value));
    try (MavenResolver resolver =
        MavenResolvers.createMavenResolver(
            FrameworkUtil.asDictionary(qualified), ServiceConstants.PID)) {
      return resolver.resolve(coordinates).toPath();
    }
  }

  private void installResolver() throws IOException {
    Path optional =
        Path.of(String.valueOf(context.getProperty("stillpoint.bundles")))
            .resolveSibling("lib/optional");
    try {
      context.installBundle(optional.resolve("jcl-over-slf4j.jar").toUri().toString());
      // Resolves the bundle, or says why that fails. Starting it would add a URL handler to the
      // JVM.
      context
          .installBundle(optional.resolve("pax-url-aether.jar").toUri().toString())
          .loadClass("org.ops4j.pax.url.mvn.MavenResolvers");
    } catch (BundleException | ClassNotFoundException e) {
      throw new IOException(
          "the Maven resolver cannot be loaded: "
              + Failures.message(Failures.cause(e))
              + NpmPackage.leavesOut("the resolver"),
          e);
    }
  }
}
