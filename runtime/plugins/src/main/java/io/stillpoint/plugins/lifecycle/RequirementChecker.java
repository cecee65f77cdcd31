package io.stillpoint.plugins.lifecycle;

import io.stillpoint.api.backend.BackendProperties;
import io.stillpoint.plugins.jar.Clause;
import io.stillpoint.plugins.jar.ContractVersion;
import io.stillpoint.plugins.jar.PluginJar;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.osgi.framework.Bundle;
import org.osgi.framework.BundleContext;
import org.osgi.framework.Constants;
import org.osgi.framework.FrameworkUtil;
import org.osgi.framework.InvalidSyntaxException;
import org.osgi.framework.Version;
import org.osgi.framework.VersionRange;
import org.osgi.framework.wiring.BundleCapability;
import org.osgi.framework.wiring.BundleRevision;

/**
 * Checks a jar's OSGi requirements against the running server. The resolver makes the final
 * decision, but this check runs before anything is stopped and gives more readable errors.
 */
final class RequirementChecker {
  private static final ContractVersion CONTRACT =
      new ContractVersion(BackendProperties.CONTRACT_VERSION);

  private final BundleContext context;

  RequirementChecker(BundleContext context) {
    this.context = context;
  }

  /** Returns one message for each unmet requirement; empty if the jar should resolve. */
  List<String> missing(PluginJar jar) {
    List<String> problems = new ArrayList<>();
    // Report a contract mismatch once, not for every API package.
    Optional<String> mismatch = CONTRACT.mismatch(jar);
    mismatch.ifPresent(problems::add);
    for (Clause clause : jar.imports()) {
      if (isMandatory(clause)) {
        for (String name : clause.names()) {
          if (!name.startsWith("java.")
              && !(mismatch.isPresent() && ContractVersion.covers(name))) {
            checkPackage(jar, name, clause.attributes().get("version"), problems);
          }
        }
      }
    }
    for (Clause clause : jar.requirements()) {
      if (isMandatory(clause)) {
        clause.names().forEach(name -> checkCapability(name, clause, problems));
      }
    }
    for (Clause clause : jar.bundles()) {
      if (isMandatory(clause)) {
        clause.names().forEach(name -> checkBundle(name, clause, problems));
      }
    }
    return problems;
  }

  private static boolean isMandatory(Clause clause) {
    return !"optional".equals(clause.directives().get("resolution"))
        && clause.directives().getOrDefault("effective", "resolve").equals("resolve");
  }

  private void checkPackage(
      PluginJar jar, String name, @Nullable String range, List<String> problems) {
    List<BundleCapability> offered =
        offered(BundleRevision.PACKAGE_NAMESPACE, jar.symbolicName()).stream()
            .filter(capability ->
                name.equals(capability.getAttributes().get(BundleRevision.PACKAGE_NAMESPACE)))
            .toList();
    if (offered.stream().anyMatch(capability -> includes(range, version(capability)))) {
      return;
    }
    String needed = name + (range == null ? "" : " in version " + range);
    if (offered.isEmpty()) {
      problems.add(
          "It needs the package "
              + needed
              + ", which no bundle of this server exports; embed the package in the jar, or "
              + "first install a bundle that exports it.");
      return;
    }
    String available =
        offered.stream()
            .map(capability ->
                version(capability) + " of " + capability.getRevision().getSymbolicName())
            .collect(Collectors.joining(", "));
    problems.add("It needs the package " + needed + "; this server has " + available + ".");
  }

  private void checkCapability(String namespace, Clause clause, List<String> problems) {
    String filter = clause.directives().get("filter");
    List<BundleCapability> offered = offered(namespace, null);
    if (offered.stream().noneMatch(capability -> matches(filter, capability.getAttributes()))) {
      problems.add(
          namespace.equals("osgi.ee")
              ? "It was compiled for "
                  // bnd writes the filter as (&(osgi.ee=JavaSE)(version=21)).
                  + Objects.toString(filter, "")
                      .replaceFirst("^.*=JavaSE\\)\\(version=(\\d+)\\)\\)$", "Java $1")
                  + "; this server runs on Java "
                  + Runtime.version().feature()
                  + "."
              : "It needs the capability "
                  + namespace
                  + " "
                  + Objects.toString(filter, "")
                  + ", which no bundle of this server offers.");
    }
  }

  private void checkBundle(String name, Clause clause, List<String> problems) {
    String range = clause.attributes().get("bundle-version");
    boolean available = false;
    for (Bundle bundle : context.getBundles()) {
      available |= name.equals(bundle.getSymbolicName()) && includes(range, bundle.getVersion());
    }
    if (!available) {
      problems.add(
          "It needs the bundle "
              + name
              + (range == null ? "" : " in version " + range)
              + ", which is not installed.");
    }
  }

  private List<BundleCapability> offered(String namespace, @Nullable String excludedBundle) {
    List<BundleCapability> offered = new ArrayList<>();
    for (Bundle bundle : context.getBundles()) {
      BundleRevision revision = bundle.adapt(BundleRevision.class);
      if (revision != null && !bundle.getSymbolicName().equals(excludedBundle)) {
        offered.addAll(revision.getDeclaredCapabilities(namespace));
      }
    }
    return offered;
  }

  private static Version version(BundleCapability exported) {
    Object version = exported.getAttributes().get(Constants.VERSION_ATTRIBUTE);
    return version instanceof Version exact ? exact : Version.emptyVersion;
  }

  private static boolean includes(@Nullable String range, Version version) {
    try {
      return range == null || new VersionRange(range).includes(version);
    } catch (IllegalArgumentException e) {
      return false;
    }
  }

  private static boolean matches(@Nullable String filter, Map<String, Object> attributes) {
    try {
      return filter == null || FrameworkUtil.createFilter(filter).matches(attributes);
    } catch (InvalidSyntaxException e) {
      return false;
    }
  }
}
