package io.stillpoint.plugins.jar;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Chooses the bundles that a server starts with, from its own folders alone. It never replaces a
 * rejected jar with another version, which could expose outdated data.
 */
public final class StartupBundles {
  /** File name prefix of the private copies made at startup. */
  public static final String COPY_PREFIX = "start-";

  private final List<BundleFile> distribution;
  private final PluginStore store;
  private final Path etc;
  private final Overrides overrides;

  /**
   * The bundles to install.
   *
   * @param problems for each plugin that is left out, the reason
   * @param notes which overrides are superseded, or hide a newer shipped bundle
   */
  public record Selection(List<BundleFile> bundles, List<String> problems, List<String> notes) {}

  /** Takes the trust policy from the folder {@code etc}. */
  public StartupBundles(List<BundleFile> distribution, PluginStore store, Path etc) {
    this.distribution = distribution;
    this.store = store;
    this.etc = etc;
    overrides =
        new Overrides(new ShippedJars(distribution.stream().map(BundleFile::jar).toList()), store);
  }

  /** Pins a jar, which may be a shipped one, for a server that cannot start with its plugins. */
  public void pin(Path file) throws IOException, RejectedJarException {
    PluginJar jar = PluginJar.read(file, file.toString());
    PluginState state = store.stateOf(jar.symbolicName());
    for (BundleFile shipped : distribution) {
      if (Files.isSameFile(shipped.jar(), file)) {
        store.save(state.withPin(Source.SHIPPED).withProbation(Optional.empty()));
        return;
      }
    }
    TrustPolicy.read(etc).check(jar, file.toString());
    store.save(state.withPin(store.add(verified(jar))).withProbation(Optional.empty()));
  }

  /**
   * Chooses the bundles. Leaves out a plugin that has two owners, or whose stored jar is rejected.
   *
   * @param copies the folder for private copies of the jars in {@code deploy/}
   * @throws RejectedJarException if a jar in {@code deploy/} is invalid, untrusted or incompatible
   */
  public Selection select(DeployFolder deploy, Path copies)
      throws IOException, RejectedJarException {
    Map<Path, PluginJar> deployed = new HashMap<>();
    Map<String, List<Path>> files = new TreeMap<>();
    store.states().forEach(state -> files.put(state.bundle(), new ArrayList<>()));
    for (Path file : deploy.jars()) {
      deploy.requireSafePermissions(file);
      String bundle = PluginJar.symbolicName(file);
      files.computeIfAbsent(bundle, name -> new ArrayList<>()).add(file);
      if (!overrides.isSuperseded(bundle, new Source.Deployed(file))) {
        deployed.put(file, verifiedCopy(file, copies));
      }
    }

    Map<String, Optional<PluginJar>> replacements = new TreeMap<>();
    List<String> problems = new ArrayList<>();
    List<String> notes = new ArrayList<>();
    for (Map.Entry<String, List<Path>> plugin : files.entrySet()) {
      String bundle = plugin.getKey();
      PluginOwners owners = overrides.owners(store.stateOf(bundle), plugin.getValue());
      notes.addAll(owners.notes());
      try {
        Source source = owners.withoutCopiesOfDeclared().source();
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
    return new Selection(
        replacements.isEmpty() ? distribution : replace(replacements), problems, notes);
  }

  private List<BundleFile> replace(Map<String, Optional<PluginJar>> replacements) {
    List<BundleFile> bundles = new ArrayList<>(distribution);
    bundles.removeIf(shipped -> replacements.containsKey(PluginJar.symbolicName(shipped.jar())));
    replacements.values().stream()
        .flatMap(Optional::stream)
        .forEach(jar -> bundles.add(new BundleFile(jar.file(), BundleFile.BACKEND_START_LEVEL)));
    return bundles;
  }

  /** Copies a jar before it verifies it, because the original could change afterward. */
  private PluginJar verifiedCopy(Path file, Path copies) throws IOException, RejectedJarException {
    Path copy = Files.createDirectories(copies).resolve(COPY_PREFIX + file.getFileName());
    Files.copy(file, copy, StandardCopyOption.REPLACE_EXISTING);
    PluginJar jar = PluginJar.read(copy, file.toString());
    TrustPolicy.read(etc).check(jar, file.toString());
    return verified(jar);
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
