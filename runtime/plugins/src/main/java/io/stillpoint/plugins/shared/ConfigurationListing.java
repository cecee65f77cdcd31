package io.stillpoint.plugins.shared;

import io.stillpoint.engine.admin.SharedSettings;
import io.stillpoint.plugins.BackendBundle;
import io.stillpoint.plugins.BackendBundles;
import io.stillpoint.plugins.Owner;
import io.stillpoint.plugins.SharedConfiguration.InstanceSummary;
import io.stillpoint.plugins.SharedConfiguration.SettingSummary;
import io.stillpoint.plugins.config.ConfigurationModel;
import io.stillpoint.plugins.config.ConfigurationReconciler;
import io.stillpoint.plugins.config.Definition;
import io.stillpoint.plugins.config.SettingsCatalog;
import io.stillpoint.plugins.config.Subject;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;

/**
 * Lists what is in effect or defined on this server, with its owners. Does not block. Thread-safe.
 */
@Component(service = ConfigurationListing.class)
public final class ConfigurationListing {
  @Reference ConfigurationReconciler reconciler;
  @Reference SettingsCatalog catalog;
  @Reference BackendBundles bundles;

  List<InstanceSummary> instances() {
    ConfigurationModel model = reconciler.model();
    Map<Subject, Definition> inEffect = reconciler.inEffect();
    return Stream.concat(model.subjects().stream(), inEffect.keySet().stream())
        .filter(subject -> subject.kind() == Subject.Kind.INSTANCE)
        .distinct()
        .sorted()
        .map(subject -> summarize(inEffect.get(subject), model.definitionsOf(subject)))
        .toList();
  }

  private InstanceSummary summarize(@Nullable Definition running, List<Definition> defined) {
    Definition shown = running == null ? defined.get(0) : running;
    Optional<BackendBundle> backend = bundles.withPid(shown.pid());
    return new InstanceSummary(
        shown.instance(),
        backend.map(BackendBundle::backend).orElse(shown.pid()),
        defined.isEmpty()
            ? List.of(shown.owner())
            : defined.stream().map(Definition::owner).toList(),
        running != null,
        shown.owner().isLocal()
            ? SettingTexts.shown(
                shown.settings(), backend.map(BackendBundle::settings).orElse(List.of()))
            : new TreeMap<>(shown.settings()));
  }

  List<SettingSummary> settings() {
    return catalog.all().stream()
        .flatMap(component -> settingsOf(component).stream())
        .sorted(Comparator.comparing(SettingSummary::key))
        .toList();
  }

  private List<SettingSummary> settingsOf(SharedSettings component) {
    String pid = component.pid();
    ConfigurationModel model = reconciler.model();
    Map<String, String> inEffect = reconciler.settingsInEffect(pid);
    Map<String, String> all = new HashMap<>();
    model.definitionsOf(Subject.settings(pid)).forEach(each -> all.putAll(each.values()));
    all.putAll(inEffect);
    List<Owner> formerOwner =
        Stream.ofNullable(reconciler.inEffect().get(Subject.settings(pid)))
            .map(Definition::owner)
            .toList();
    List<SettingSummary> summaries = new ArrayList<>();
    SettingTexts.shown(SettingsCatalog.withPrefix(component, all), catalog.describe(component))
        .forEach((name, value) -> {
          String key = name.substring(component.prefix().length());
          List<Owner> owners = model.ownersOf(pid, key);
          // A value outlives its line while the server refuses the file's change.
          summaries.add(
              new SettingSummary(
                  name,
                  owners.isEmpty() ? formerOwner : owners,
                  inEffect.containsKey(key) ? Optional.of(value) : Optional.empty()));
        });
    return summaries;
  }
}
