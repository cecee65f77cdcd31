package io.stillpoint.plugins.jar;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Chooses the bundles that a server starts with, from its own folders alone. It never falls back to
 * another version of a plugin, which could expose outdated data.
 */
public final class StartupBundles {
  /** File name prefix of the private copies made at startup. */
  public static final String COPY_PREFIX = "start-";

  private final List<BundleFile> distribution;
  private final PluginStore store;
  private final Path etc;

  /**
   * The bundles to install.
   *
   * @param problems for each plugin that is left out, the reason
   */
  public record Selection(List<BundleFile> bundles, List<String> problems) {}

  /** Takes the trust policy from the folder {@code etc}. */
  public StartupBundles(List<BundleFile> distribution, PluginStore store, Path etc) {
    this.distribution = distribution;
    this.store = store;
    this.etc = etc;
  }

  /** Pins a jar, which may be a shipped one, for a server that cannot start with its plugins. */
  public void pin(Path file) throws IOException, RejectedJarException {
    PluginJar jar = PluginJar.read(file, file.toString());
    PluginState state = store.stateOf(jar.symbolicName());
    for (BundleFile shipped : distribution) {
      if (Files.isSameFile(shipped.jar(), file)) {
        store.save(state.withPin(Source.SHIPPED));
        return;
      }
    }
    TrustPolicy.read(etc).check(jar, file.toString());
    store.save(state.withPin(store.add(verified(jar))));
  }

  /**
   * Chooses the bundles. Leaves out a plugin that has two owners, or whose stored jar is rejected.
   *
   * @param copies the folder for private copies of the jars in {@code deploy/}
   * @throws RejectedJarException if a jar in {@code deploy/} is invalid, untrusted or incompatible
   */
  public Selection select(DeployFolder deploy, Path copies)
      throws IOException, RejectedJarException {
    Map<Path, PluginJar> deployed = verifiedCopies(deploy, copies);
    Map<String, List<Path>> files = new TreeMap<>();
    store.states().forEach(state -> files.put(state.bundle(), new ArrayList<>()));
    deployed.forEach(
        (file, jar) ->
            files.computeIfAbsent(jar.symbolicName(), bundle -> new ArrayList<>()).add(file));

    Map<String, Optional<PluginJar>> replacements = new TreeMap<>();
    List<String> problems = new ArrayList<>();
    for (Map.Entry<String, List<Path>> plugin : files.entrySet()) {
      String bundle = plugin.getKey();
      try {
        Source source =
            new PluginOwners(store.stateOf(bundle), plugin.getValue())
                .withoutCopiesOfDeclared()
                .source();
        if (source instanceof Source.Stored stored) {
          replacements.put(
              bundle, Optional.of(verified(store.read(bundle, stored, TrustPolicy.read(etc)))));
        } else if (source instanceof Source.Deployed jar) {
          replacements.put(bundle, Optional.ofNullable(deployed.get(jar.file())));
        } else if (source instanceof Source.Absent) {
          replacements.put(bundle, Optional.empty());
        }
      } catch (RejectedJarException e) {
        replacements.put(bundle, Optional.empty());
        problems.add("A plugin is not loaded. " + e.getMessage());
      }
    }
    return new Selection(replacements.isEmpty() ? distribution : replace(replacements), problems);
  }

  private List<BundleFile> replace(Map<String, Optional<PluginJar>> replacements) {
    List<BundleFile> bundles = new ArrayList<>(distribution);
    bundles.removeIf(shipped -> replacements.containsKey(PluginJar.symbolicName(shipped.jar())));
    replacements.values().stream()
        .flatMap(Optional::stream)
        .forEach(jar -> bundles.add(new BundleFile(jar.file(), BundleFile.BACKEND_START_LEVEL)));
    return bundles;
  }

  /** Copies the jars before it verifies them, because the originals could change afterward. */
  private Map<Path, PluginJar> verifiedCopies(DeployFolder deploy, Path copies)
      throws IOException, RejectedJarException {
    Map<Path, PluginJar> jars = new LinkedHashMap<>();
    for (Path file : deploy.jars()) {
      deploy.requireSafePermissions(file);
      Path copy = Files.createDirectories(copies).resolve(COPY_PREFIX + file.getFileName());
      Files.copy(file, copy, StandardCopyOption.REPLACE_EXISTING);
      PluginJar jar = PluginJar.read(copy, file.toString());
      TrustPolicy.read(etc).check(jar, file.toString());
      jars.put(file, verified(jar));
    }
    return jars;
  }

  /** Checks the content, and the contract version to give a clearer error than the resolver. */
  private PluginJar verified(PluginJar jar) throws IOException, RejectedJarException {
    Optional<String> mismatch =
        ContractVersion.findIn(distribution.stream().map(BundleFile::jar).toList())
            .flatMap(version -> version.mismatch(jar));
    if (mismatch.isPresent()) {
      throw new RejectedJarException(jar.title() + " cannot run in this server. " + mismatch.get());
    }
    JarVerifier.verify(jar);
    return jar;
  }
}
