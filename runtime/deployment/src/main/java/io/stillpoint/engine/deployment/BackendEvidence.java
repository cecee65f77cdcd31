package io.stillpoint.engine.deployment;

import io.stillpoint.api.backend.LocalEvidence;
import io.stillpoint.engine.deployment.ownership.Decision.Subject;
import io.stillpoint.engine.deployment.ownership.Observation;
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
  private final OwnershipGuard guard;

  @Activate
  public BackendEvidence(
      @Reference LocalState state,
      @Reference KnownDatabases databases,
      @Reference OwnershipGuard guard) {
    this.guard = guard;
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
    Observation.Contents expected = databases.expectedAt(instance, location);
    // Only an operator can overrule a refusal, so where nothing is at stake, the admission decides.
    return expected == Observation.Contents.NOTHING
        ? Optional.empty()
        : guard
            .decide(
                new Observation.NoDatabase(expected),
                new Subject(
                    instance, databases.locationOf(instance), location + " is missing or empty"))
            .problem();
  }

  @Override
  public void allowCreation(String instance, String location) {
    if (databases.isHome(instance)) {
      databases.abandonHome();
    }
    databases.setLocation(instance, location);
  }
}
