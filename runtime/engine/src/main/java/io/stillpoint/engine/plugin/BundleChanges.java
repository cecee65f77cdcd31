package io.stillpoint.engine.plugin;

import io.stillpoint.deploy.PluginJar;
import io.stillpoint.deploy.RefusedJarException;
import io.stillpoint.engine.admin.AdminException;
import io.stillpoint.engine.admin.PluginChange;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.osgi.framework.Bundle;
import org.osgi.framework.BundleException;

/**
 * Installs, replaces and takes out one bundle, each in the same steps: what must hold is looked at
 * first, a copy for the next start is reserved, and only then the framework is asked. Not thread
 * safe: {@link PluginRuntime} lets one change in at a time.
 */
final class BundleChanges {
  private final Framework framework;
  private final BundleSwitch bundleSwitch;
  private final Needs needs;
  private final Jars jars;
  private final Supplier<String> home;

  /**
   * @param home the name of the home instance
   */
  BundleChanges(
      Framework framework,
      BundleSwitch bundleSwitch,
      Needs needs,
      Jars jars,
      Supplier<String> home) {
    this.framework = framework;
    this.bundleSwitch = bundleSwitch;
    this.needs = needs;
    this.jars = jars;
    this.home = home;
  }

  /** What is done with a jar once a copy of it is reserved in deploy/. */
  @FunctionalInterface
  private interface Step {
    PluginChange run() throws RefusedJarException, BundleException, InterruptedException;
  }

  /** Installs and starts a bundle that is not there. */
  PluginChange install(PluginJar jar)
      throws RefusedJarException, BundleException, InterruptedException {
    return with(
        jar,
        () -> {
          if (framework.find(jar.symbolicName()) != null) {
            throw new RefusedJarException(
                "A bundle "
                    + jar.symbolicName()
                    + " is installed already; backend:update replaces it.");
          }
          requireNeeds(jar);
        },
        () -> started(jar));
  }

  private PluginChange started(PluginJar jar)
      throws RefusedJarException, BundleException, InterruptedException {
    Bundle bundle = framework.install(jar.file(), jar.symbolicName());
    try {
      framework.start(bundle);
    } catch (BundleException e) {
      framework.uninstall(bundle);
      throw new RefusedJarException(
          jar.title() + " does not start: " + Framework.reason(e) + " It was taken out again.");
    }
    jars.runs(bundle, jar);
    // A file that was written just now makes its instance within a second.
    List<String> instances =
        Stream.concat(
                bundleSwitch.instances(bundle).stream(),
                jars.folders().configured(Framework.configurations(bundle)).stream())
            .distinct()
            .toList();
    String late = bundleSwitch.awaitServing(bundle, instances, BundleSwitch.SERVING);
    return change(
        jar,
        "",
        bundleSwitch.serving(bundle),
        instances.isEmpty()
            ? "It has no instance yet: each is a file etc/"
                + Framework.configurations(bundle)
                + "-<label>.cfg (docs/operating/README.md)."
            : late);
  }

  /**
   * Replaces a bundle by another jar of its symbolic name.
   *
   * @param expected the bundle that the jar must be of; null if any
   */
  PluginChange update(PluginJar jar, boolean discard, Bundle expected)
      throws RefusedJarException, BundleException, InterruptedException {
    return with(
        jar,
        () -> requireUpdatable(jar, discard, expected),
        () -> switchTo(jar, framework.find(jar.symbolicName())));
  }

  /** What must hold before anything is done. */
  @FunctionalInterface
  private interface Condition {
    void require() throws RefusedJarException;
  }

  private PluginChange with(PluginJar jar, Condition condition, Step step)
      throws RefusedJarException, BundleException, InterruptedException {
    return taken(
        jar,
        () -> {
          condition.require();
          Jars.Reserved reserved = jars.reserve(jar);
          try {
            return kept(step.run(), jar, reserved);
          } finally {
            jars.drop(reserved.part());
          }
        });
  }

  /** Lets go of the copy of a jar if nothing comes of it. */
  private PluginChange taken(PluginJar jar, Step step)
      throws RefusedJarException, BundleException, InterruptedException {
    PluginChange change = null;
    try {
      change = step.run();
      return change;
    } finally {
      if (change == null) {
        jars.drop(jar.file());
      }
    }
  }

  /**
   * Replaces a bundle by the jar that lies now where it came from. One of the distribution is not
   * copied to deploy/: the next start runs it anyway, and a copy would hide those after it.
   */
  PluginChange updateFromItsPlace(Bundle bundle, boolean discard)
      throws RefusedJarException, BundleException, InterruptedException, IOException {
    Path place = jars.placeOf(bundle);
    if (!jars.isShipped(place)) {
      return update(jars.take(place), discard, bundle);
    }
    PluginJar jar = jars.copy(place);
    return taken(
        jar,
        () -> {
          requireUpdatable(jar, discard, bundle);
          try {
            return switchTo(jar, bundle);
          } catch (AdminException e) {
            throw new AdminException(
                e.getMessage() + " The next start would run what lies in " + place + ".");
          }
        });
  }

  /**
   * Brings a jar that lies in deploy/ into service.
   *
   * @return null if it is what runs already
   */
  PluginChange deploy(Path file)
      throws RefusedJarException, BundleException, InterruptedException, IOException {
    jars.folders().deploy().requireOwn(file);
    PluginJar jar = jars.take(file);
    Bundle there = framework.find(jar.symbolicName());
    if (there == null) {
      return install(jar);
    }
    if (jars.isRunning(there, jar)) {
      // The way back, should the file be replaced by one that does not start.
      jars.runs(there, jar);
      jars.keepOne(file, jar.symbolicName());
      return null;
    }
    return update(jar, false, null);
  }

  /**
   * What deploy/ had for a bundle is gone: the distribution's own runs again, as it would at the
   * next start, or none.
   *
   * @return null if nothing had to be done
   */
  PluginChange withdraw(String symbolicName)
      throws RefusedJarException, BundleException, InterruptedException, IOException {
    Bundle bundle = framework.find(symbolicName);
    if (bundle == null) {
      return null;
    }
    Path shipped = jars.shipped(symbolicName);
    if (shipped == null) {
      return uninstall(bundle, false, false);
    }
    PluginJar jar = jars.copy(shipped);
    return taken(
        jar,
        () -> {
          if (jars.isRunning(bundle, jar)) {
            return null;
          }
          requireNoLoss(bundle, false, "an update loses them for good");
          return switchTo(jar, bundle);
        });
  }

  /**
   * A refused jar that had been written over a bundle's own in deploy/ is gone: the bundle runs on,
   * and its own is there again for the next start.
   *
   * @return null if the bundle is gone too
   */
  PluginChange putBack(String symbolicName) throws RefusedJarException, IOException {
    Bundle bundle = framework.find(symbolicName);
    if (bundle == null) {
      return null;
    }
    PluginJar jar = jars.of(bundle);
    Jars.Reserved reserved = jars.reserve(jar);
    try {
      jars.keep(jar, reserved);
    } finally {
      jars.drop(reserved.part());
    }
    return change(
        jar,
        jar.version().toString(),
        bundleSwitch.serving(bundle),
        "It runs on, and its jar is in deploy/ again.");
  }

  private void requireUpdatable(PluginJar jar, boolean discard, Bundle expected)
      throws RefusedJarException {
    Bundle bundle = toUpdate(jar, expected);
    requireNeeds(jar);
    requireNoLoss(bundle, discard, "an update loses them for good");
  }

  private Bundle toUpdate(PluginJar jar, Bundle expected) throws RefusedJarException {
    Bundle bundle = framework.find(jar.symbolicName());
    if (bundle == null) {
      throw new RefusedJarException(
          "No bundle "
              + jar.symbolicName()
              + " is installed, so there is none to update; backend:install installs it.");
    }
    if (expected != null && expected != bundle) {
      throw new RefusedJarException(
          "The jar in the place of "
              + expected.getSymbolicName()
              + " is another bundle, "
              + jar.title()
              + ".");
    }
    if (jars.isRunning(bundle, jar)) {
      throw new RefusedJarException(jar.title() + " runs already, of the same content.");
    }
    return bundle;
  }

  private void requireNeeds(PluginJar jar) throws RefusedJarException {
    List<String> missing = needs.missing(jar);
    if (!missing.isEmpty()) {
      throw new RefusedJarException(
          jar.title() + " cannot run in this server. " + String.join(" ", missing));
    }
  }

  private void requireNoLoss(Bundle bundle, boolean discard, String loss)
      throws RefusedJarException {
    List<String> lost = bundleSwitch.inMemory(bundle);
    if (!lost.isEmpty() && !discard) {
      throw new RefusedJarException(
          String.join(", ", lost)
              + " keeps its tables in memory: "
              + loss
              + "; --discard does it.");
    }
  }

  private PluginChange switchTo(PluginJar jar, Bundle bundle)
      throws RefusedJarException, BundleException, InterruptedException {
    String before = bundle.getVersion().toString();
    if (bundle.getState() != Bundle.ACTIVE) {
      // It is stopped, or never resolved: no call can be under way.
      framework.update(bundle, jar.file());
      jars.runs(bundle, jar);
      return change(
          jar,
          before,
          List.of(),
          "It was not running and was not started: backend:start " + jar.backend() + ".");
    }
    BundleSwitch.Switched switched =
        bundleSwitch.replace(bundle, jar.file(), jars.of(bundle).file());
    if (!switched.problem().isEmpty()) {
      throw new AdminException(
          jar.title()
              + " was not taken. "
              + switched.problem()
              + (switched.lost().isEmpty()
                  ? " " + before + " serves again."
                  : " "
                      + before
                      + " was put back and does not serve either: its tables answer 503. "
                      + switched.lost()));
    }
    jars.runs(bundle, jar);
    return switched.change(jar.symbolicName(), jar.backend(), before, jar.version().toString());
  }

  /**
   * Takes a bundle out: its instances' calls end first, then its tables answer 503 until it is
   * installed again.
   *
   * @param discard also where an instance keeps its tables in memory
   * @param evenHome also where the home instance is among them
   */
  PluginChange uninstall(Bundle bundle, boolean discard, boolean evenHome)
      throws RefusedJarException, BundleException, InterruptedException {
    requireNoLoss(bundle, discard, "without their bundle they are lost for good");
    List<String> lost = bundleSwitch.inMemory(bundle);
    List<String> instances = bundleSwitch.instances(bundle);
    String name = bundle.getSymbolicName();
    if (!evenHome && instances.contains(home.get())) {
      throw new RefusedJarException(
          "'"
              + home.get()
              + "' is the home instance, which holds the names of all tables: without its bundle"
              + " no table can be created, deleted or listed, and the server does not start again"
              + " until a jar of the bundle lies in deploy/, or "
              + jars.folders().deploy().removedMark(name).getFileName()
              + " there is deleted, if the distribution has the bundle; --yes does it.");
    }
    String backend = PluginRuntime.backendOf(bundle);
    String before = bundle.getVersion().toString();
    BundleSwitch.Switched switched = bundleSwitch.stop(bundle, () -> framework.uninstall(bundle));
    if (!switched.problem().isEmpty()) {
      throw new AdminException(name + " " + before + " is not uninstalled: " + switched.problem());
    }
    jars.gone(bundle);
    PluginChange change =
        switched
            .change(name, backend, before, "")
            .withNote(
                (tables(lost, " are gone.")
                        + " "
                        + tables(
                            instances.stream().filter(one -> !lost.contains(one)).toList(),
                            " answer 503 until it is installed again."))
                    .strip());
    try {
      jars.keepOut(name);
      return change;
    } catch (IOException e) {
      return change.withNote(
          "deploy/ cannot be written ("
              + e.getMessage()
              + "), so the bundle will be there again after a restart.");
    }
  }

  /** Stops a bundle that stays installed; its instances' calls end first. */
  void stop(Bundle bundle) throws InterruptedException {
    String problem = bundleSwitch.stop(bundle, () -> {}).problem();
    if (!problem.isEmpty()) {
      throw new AdminException(bundle.getSymbolicName() + " does not stop: " + problem);
    }
  }

  /** Starts a bundle that is installed. */
  void start(Bundle bundle) {
    try {
      framework.start(bundle);
    } catch (BundleException e) {
      throw Framework.failed(bundle.getSymbolicName() + " does not start", e);
    }
  }

  private static String tables(List<String> instances, String what) {
    return instances.isEmpty() ? "" : "The tables on " + String.join(", ", instances) + what;
  }

  private static PluginChange change(
      PluginJar jar, String before, List<String> serving, String note) {
    return new PluginChange(
        jar.symbolicName(),
        jar.backend(),
        before,
        jar.version().toString(),
        serving,
        0,
        0,
        0,
        Duration.ZERO,
        note);
  }

  private PluginChange kept(PluginChange change, PluginJar jar, Jars.Reserved reserved) {
    try {
      jars.keep(jar, reserved);
      return change;
    } catch (IOException e) {
      return change.withNote(
          "It is not in deploy/ ("
              + e.getMessage()
              + "), so it will not be there after a restart.");
    }
  }
}
