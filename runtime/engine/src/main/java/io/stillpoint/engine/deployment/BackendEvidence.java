package io.stillpoint.engine.deployment;

import io.stillpoint.api.backend.LocalEvidence;
import io.stillpoint.engine.deployment.ownership.Decision;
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
    Decision decision =
        guard.decide(
            new Observation.NoDatabase(databases.expectedAt(instance, location)),
            new Subject(
                instance, databases.locationOf(instance), location + " is missing or empty"));
    // Only an operator can overrule this answer, so a reason to wait is left to the admission.
    return decision.code().outcome() == Decision.Outcome.WAIT
        ? Optional.empty()
        : decision.problem();
  }

  @Override
  public void allowCreation(String instance, String location) {
    if (databases.isHome(instance)) {
      databases.abandonHome();
    }
    databases.setLocation(instance, location);
  }
}
