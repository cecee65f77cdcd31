package io.stillpoint.engine.deployment;

import io.stillpoint.api.backend.LocalEvidence;
import java.io.IOException;
import java.util.Optional;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;

/** Gives backends their part of the {@link LocalState}. */
@Component(immediate = true)
public final class BackendEvidence implements LocalEvidence {
  private final LocalState state;
  private final KnownDatabases databases;

  @Activate
  public BackendEvidence(@Reference LocalState state, @Reference KnownDatabases databases) {
    this.state = state;
    this.databases = databases;
  }

  @Override
  public Optional<String> problem() {
    return state.damage();
  }

  @Override
  public Optional<String> read(String instance, String key) {
    return new InstanceNote(state, instance, key).read();
  }

  @Override
  public void write(String instance, String key, String text) throws IOException {
    new InstanceNote(state, instance, key).write(text);
  }

  @Override
  public Optional<String> creationRefusal(String instance, String location) {
    return databases.creationRefusal(instance, location);
  }

  @Override
  public void allowCreation(String instance, String location) {
    if (databases.isHome(instance)) {
      databases.abandonHome();
    }
    databases.setLocation(instance, location);
  }
}
