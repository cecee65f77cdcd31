package io.stillpoint.plugins.jar;

import io.stillpoint.plugins.jar.PluginOwners.Notice;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Compares the jars that override a shipped bundle with that bundle, for the launcher and the
 * running server alike. A newer shipped bundle supersedes a declared jar or a file, but not a pin.
 *
 * <p>The result is never saved or shared, so servers of two distributions can follow the same
 * declaration. Only manifests are read: a superseded jar never runs, and need not be trusted.
 * Thread safe.
 */
public final class Overrides {
  private final ShippedJars shipped;
  private final PluginStore store;

  public Overrides(ShippedJars shipped, PluginStore store) {
    this.shipped = shipped;
    this.store = store;
  }

  private record Comparison(String bundle, Release override, Release shipped) {
    boolean isSuperseded() {
      return shipped.supersedes(override);
    }

    /** Fills a sentence with the override's origin and title, and the shipped version. */
    String describe(String sentence, String origin) {
      return sentence.formatted(
          bundle + " " + override.describeBeside(shipped) + " from " + origin,
          shipped.describeBeside(override));
    }

    String describeSuperseded(String origin) {
      return describe("%s is superseded by the shipped %s.", origin);
    }

    /** Reports an override that stays in effect although the shipped bundle is ahead. */
    Optional<Notice> hiding(String origin) {
      return isSuperseded() || shipped.hasHigherVersionThan(override)
          ? Optional.of(new Notice(describe("%s hides the newer shipped %s.", origin), true))
          : Optional.empty();
    }
  }

  /** Returns who still claims a plugin, given its state and its jars in {@code deploy/}. */
  public PluginOwners owners(PluginState state, List<Path> files) {
    String bundle = state.bundle();
    List<Notice> notices = new ArrayList<>();
    Source declared = state.declared();
    Optional<Comparison> ofDeclared = compare(bundle, declared);
    if (ofDeclared.isPresent() && ofDeclared.get().isSuperseded()) {
      declared = Source.SHIPPED;
      notices.add(new Notice(ofDeclared.get().describeSuperseded("the deployment"), false));
    } else {
      ofDeclared.flatMap(jar -> jar.hiding("the deployment")).ifPresent(notices::add);
    }

    List<Path> remaining = new ArrayList<>();
    for (Path file : files) {
      String origin = "deploy/" + file.getFileName();
      Optional<Comparison> ofFile = compare(bundle, new Source.Deployed(file));
      if (ofFile.isPresent() && ofFile.get().isSuperseded()) {
        notices.add(
            new Notice(ofFile.get().describeSuperseded(origin) + " Remove the file.", true));
      } else {
        remaining.add(file);
        ofFile.flatMap(jar -> jar.hiding(origin)).ifPresent(notices::add);
      }
    }

    state
        .pinned()
        .flatMap(pin -> compare(bundle, pin))
        .flatMap(jar -> jar.hiding("this server's pin"))
        .ifPresent(notices::add);
    return new PluginOwners(state, declared, remaining, notices);
  }

  public boolean isSuperseded(String bundle, Source override) {
    return compare(bundle, override).filter(Comparison::isSuperseded).isPresent();
  }

  /** Refuses an update after which this server would run the shipped bundle instead. */
  public void requireNotSuperseded(String bundle, Source update) throws RejectedJarException {
    Optional<Comparison> superseded = compare(bundle, update).filter(Comparison::isSuperseded);
    if (superseded.isPresent()) {
      throw new RejectedJarException(
          superseded.get().describeSuperseded("this update")
              + " Use a newer version, or pin this one with --local on each server that needs it.");
    }
  }

  /**
   * Checks that the shipped bundle can take the place of an override, which need not be running.
   */
  public void requireShippedCanReplace(PluginState state) throws RejectedJarException {
    String bundle = state.bundle();
    if (shipped.find(bundle).isEmpty()) {
      throw new RejectedJarException("This server's distribution has no " + bundle + ".");
    }
    Comparison jars = compare(bundle, state.pinned().orElse(state.declared())).orElse(null);
    if (jars != null && jars.shipped().schema() < jars.override().schema()) {
      throw new RejectedJarException(
          "The shipped %s knows only schema version %d, but the databases may have %d. A schema upgrade only rolls forward."
              .formatted(bundle, jars.shipped().schema(), jars.override().schema()));
    }
  }

  /** Returns empty if the source is no jar, the bundle is not shipped, or a jar is unreadable. */
  private Optional<Comparison> compare(String bundle, Source override) {
    Optional<Path> file = fileOf(override);
    if (file.isEmpty()) {
      return Optional.empty();
    }
    return shipped
        .find(bundle)
        .flatMap(PluginJar::release)
        .flatMap(ours ->
            PluginJar.release(file.get()).map(theirs -> new Comparison(bundle, theirs, ours)));
  }

  private Optional<Path> fileOf(Source source) {
    if (source instanceof Source.Stored stored) {
      return Optional.of(store.fileOf(stored));
    }
    return source instanceof Source.Deployed deployed
        ? Optional.of(deployed.file())
        : Optional.empty();
  }
}
