package io.stillpoint.plugins.lifecycle;

import io.stillpoint.engine.admin.Declaration.Plugin;
import io.stillpoint.engine.admin.DeploymentTarget;
import io.stillpoint.engine.admin.DeploymentTarget.Occasion;
import io.stillpoint.engine.admin.DeploymentTarget.Terms;
import io.stillpoint.plugins.Consent;
import io.stillpoint.plugins.PluginChange;
import io.stillpoint.plugins.jar.PluginJar;
import io.stillpoint.plugins.jar.RejectedJarException;
import io.stillpoint.support.config.DurableFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.osgi.framework.Bundle;
import org.osgi.framework.BundleException;

/**
 * Relates declarations of plugins to this server's bundles. {@link DeploymentTarget} explains the
 * methods. Thread safe.
 */
public final class DeclaredPlugins {
  private final PluginManager manager;
  private final FrameworkOperations framework;
  private final BundleInstaller installer;
  private final JarStore jars;
  private final Probation probation;
  private final Map<String, PluginChange> lastChanges = new ConcurrentHashMap<>();

  /** The jars in {@code deploy/}, so that a health check need not read them. */
  private final Map<Path, Digest> digests = new ConcurrentHashMap<>();

  private record Digest(FileStamp stamp, String sha256) {}

  DeclaredPlugins(
      PluginManager manager,
      FrameworkOperations framework,
      BundleInstaller installer,
      JarStore jars,
      Probation probation) {
    this.manager = manager;
    this.framework = framework;
    this.installer = installer;
    this.jars = jars;
    this.probation = probation;
  }

  /**
   * Checks a jar as an install or update would, and declares it. It may be the one that runs here.
   *
   * @param update empty for an install
   */
  public Plugin declare(Path file, Optional<Consent> update) {
    return manager.runWithoutChange(
        "Check " + file.getFileName(),
        () -> {
          PluginJar jar = jars.copyTrusted(file);
          try {
            installer.checkRequirements(jar);
            Bundle bundle =
                update.isPresent()
                    ? installer.requireInstalled(jar)
                    : framework.find(jar.symbolicName());
            if (bundle != null && !jars.isInstalled(bundle, jar)) {
              installer.requireConsent(
                  bundle, jar, update.orElseThrow(() -> BundleInstaller.alreadyInstalled(jar)));
            }
            return declarationOf(jar);
          } finally {
            jars.delete(jar.file());
          }
        });
  }

  public Plugin capture(String symbolicName, Consumer<Path> copier) {
    return manager.runWithoutChange(
        "Check " + symbolicName,
        () -> {
          Bundle bundle = framework.find(symbolicName);
          if (bundle == null) {
            return Plugin.absent(symbolicName);
          }
          Path source = jars.sourceOf(bundle);
          boolean runsSource = Files.exists(source) && BundleContent.matches(bundle, source);
          if (runsSource && jars.isShipped(source)) {
            return Plugin.shipped(symbolicName);
          }
          // A jar that is rebuilt from the framework has another digest than the trust policy
          // knows.
          PluginJar jar =
              runsSource ? PluginJar.read(source, source.toString()) : jars.installedJar(bundle);
          copier.accept(jar.file());
          return declarationOf(jar);
        });
  }

  private static Plugin declarationOf(PluginJar jar) {
    return new Plugin(
        jar.symbolicName(), Plugin.Origin.JAR, jar.version().toString(), jar.sha256());
  }

  public void apply(Plugin plugin, Terms terms, @Nullable Path file) {
    lastChanges.remove(plugin.bundle());
    manager
        .runPossibleChange(
            "Apply " + plugin.title(),
            () -> {
              probation.forgetFailure(plugin.sha256());
              Optional<PluginChange> change = change(plugin, terms, file);
              if (terms.occasion() != Occasion.CHANGE) {
                // Otherwise a database that hangs would make the servers alternate between two
                // versions.
                probation.end(plugin.bundle());
              }
              return change;
            })
        .ifPresent(change -> lastChanges.put(plugin.bundle(), change));
  }

  private Optional<PluginChange> change(Plugin plugin, Terms terms, @Nullable Path file)
      throws RejectedJarException, BundleException, InterruptedException, IOException {
    Bundle bundle = framework.find(plugin.bundle());
    return switch (plugin.origin()) {
      case JAR ->
          Optional.of(
              installer.use(
                  jars.copyTrusted(Objects.requireNonNull(file)),
                  new Consent(terms.discard(), terms.schemaUpgrade())));
      case SHIPPED -> Optional.of(installer.useShipped(plugin.bundle(), terms.discard()));
      case NONE ->
          bundle == null
              ? Optional.empty()
              : Optional.of(installer.uninstall(bundle, terms.discard(), false));
    };
  }

  /** Returns what the last {@link #apply} for a bundle has done. */
  public Optional<PluginChange> lastChange(String symbolicName) {
    return Optional.ofNullable(lastChanges.get(symbolicName));
  }

  public Optional<String> withdrawal(Plugin plugin) {
    return probation.failure(plugin.sha256());
  }

  public Optional<String> conflict(Plugin plugin) throws IOException {
    boolean installed = framework.find(plugin.bundle()) != null;
    return installed != plugin.isAbsent() && deployedDigest(plugin.bundle()).equals(plugin.sha256())
        ? Optional.empty()
        : Optional.of(
            "The deployment declares "
                + plugin.title()
                + ", but deploy/ on this server was changed. To give all servers one version, run backend:update, backend:install or backend:uninstall.");
  }

  /** Returns the digest of a bundle's jar in {@code deploy/}, or an empty string if it has none. */
  private String deployedDigest(String symbolicName) throws IOException {
    Path file = jars.folders().deploy().jarOf(symbolicName);
    FileStamp stamp = FileStamp.of(file).orElse(null);
    if (stamp == null) {
      return "";
    }
    Digest known = digests.get(file);
    if (known == null || !known.stamp().equals(stamp)) {
      known = new Digest(stamp, DurableFiles.sha256(file));
      digests.put(file, known);
    }
    return known.sha256();
  }
}
