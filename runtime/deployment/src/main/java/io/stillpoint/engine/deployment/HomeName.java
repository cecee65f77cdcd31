package io.stillpoint.engine.deployment;

import io.stillpoint.engine.backend.settings.SettingsSource;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;

/** Tells which instance is the home, which can change while the server runs. Thread-safe. */
@Component(service = HomeName.class)
public final class HomeName {
  private final Supplier<String> name;
  private final Consumer<String> relocate;

  @Activate
  public HomeName(@Reference SettingsSource settings) {
    this(() -> settings.current().home(), settings::relocateHome);
  }

  HomeName(Supplier<String> name, Consumer<String> relocate) {
    this.name = name;
    this.relocate = relocate;
  }

  String get() {
    return name.get();
  }

  boolean is(String instance) {
    return get().equals(instance);
  }

  /** Records that the metadata store has moved to an instance. */
  void relocate(String instance) {
    relocate.accept(instance);
  }
}
