package io.stillpoint.console.command;

import io.stillpoint.engine.admin.BackendSummary;
import io.stillpoint.plugins.BackendBundle;
import io.stillpoint.plugins.BackendBundle.ConfiguredInstance;
import io.stillpoint.plugins.BackendBundles;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;

/**
 * Every backend instance that there is or should be: those that the engine sees, and those that a
 * configuration names and that are not there, most often because their bundle is stopped. Any
 * thread.
 */
@Component(service = Instances.class)
public final class Instances {
  /** The status of an instance that is configured and has no services. */
  static final String ABSENT = "ABSENT";

  private final Engine engine;
  private final BackendBundles bundles;

  @Activate
  public Instances(@Reference Engine engine, @Reference BackendBundles bundles) {
    this.engine = engine;
    this.bundles = bundles;
  }

  /**
   * Ordered by name.
   *
   * @throws CommandException while the engine is away
   */
  List<BackendSummary> all() {
    List<BackendSummary> rows = new ArrayList<>(engine.backends().list());
    Set<String> there =
        rows.stream().map(BackendSummary::instance).collect(Collectors.toUnmodifiableSet());
    for (BackendBundle backend : bundles.all()) {
      for (ConfiguredInstance one : bundles.configured(backend)) {
        if (!there.contains(one.instance())) {
          rows.add(absent(backend, one));
        }
      }
    }
    for (ConfiguredInstance one : bundles.withoutBundle()) {
      if (!there.contains(one.instance())) {
        rows.add(absent(one.instance(), "", "", unread(one)));
      }
    }
    rows.sort(Comparator.comparing(BackendSummary::instance));
    return rows;
  }

  private static BackendSummary absent(BackendBundle backend, ConfiguredInstance one) {
    String reason =
        one.instance().isEmpty()
            ? one.file() + " makes no instance: it has no line instance=NAME."
            : backend.isActive()
                ? "It is configured and not there; backend:diag " + one.instance() + " says why."
                : "Its bundle is "
                    + backend.state()
                    + "; backend:start "
                    + backend.backend()
                    + " starts it.";
    return absent(one.instance(), backend.backend(), backend.title(), reason);
  }

  private static BackendSummary absent(
      String instance, String backend, String bundle, String reason) {
    return new BackendSummary(instance, backend, bundle, ABSENT, reason, false, false, "");
  }

  /** Why a configuration without a bundle makes no instance. */
  static String unread(ConfiguredInstance one) {
    return "No installed backend reads "
        + (one.file().isEmpty() ? one.pid() : one.file())
        + "; backend:install installs one.";
  }
}
