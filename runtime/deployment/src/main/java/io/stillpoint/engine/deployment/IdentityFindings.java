package io.stillpoint.engine.deployment;

import io.stillpoint.api.backend.Objection;
import io.stillpoint.api.storage.Deadline;
import io.stillpoint.engine.admin.AdminException;
import io.stillpoint.engine.admin.Finding;
import io.stillpoint.engine.admin.Finding.Remedy;
import io.stillpoint.engine.admin.FindingSource;
import io.stillpoint.engine.backend.BackendDirectory;
import io.stillpoint.engine.backend.InstanceAdmission;
import io.stillpoint.engine.backend.InstanceAdmission.Obstacle;
import io.stillpoint.engine.backend.InstanceProperties;
import io.stillpoint.engine.backend.InstanceState;
import io.stillpoint.protocol.error.Throwables;
import io.stillpoint.support.concurrent.Wait;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;

/**
 * Offers {@code recover} the decisions that only an operator can make when a database is not the
 * one that this server remembers (OPS-25). None of them needs the metadata store. The evidence is
 * local, so each server needs its own decision.
 */
@Component
public final class IdentityFindings implements FindingSource {
  private static final Duration TIMEOUT = Duration.ofSeconds(15);
  private static final Duration POLL_INTERVAL = Duration.ofMillis(50);

  private final BackendDirectory backends;
  private final InstanceAdmission admission;
  private final HomeName home;
  private final LocalState state;
  private final KnownDatabases databases;
  private final HomeLocator locator;

  @Activate
  public IdentityFindings(
      @Reference BackendDirectory backends,
      @Reference InstanceAdmission admission,
      @Reference HomeName home,
      @Reference LocalState state,
      @Reference KnownDatabases databases,
      @Reference HomeLocator locator) {
    this.backends = backends;
    this.admission = admission;
    this.home = home;
    this.state = state;
    this.databases = databases;
    this.locator = locator;
  }

  @Override
  public Finding.Area area() {
    return Finding.Area.INSTANCES;
  }

  @Override
  public List<Finding> findings() {
    List<Finding> findings = new ArrayList<>();
    state.damage().map(this::damagedState).ifPresent(findings::add);
    for (InstanceState instance : backends.instances()) {
      objection(instance).ifPresent(findings::add);
    }
    locator.deadEnd().map(this::lostPeer).or(this::wrongHome).ifPresent(findings::add);
    return findings;
  }

  private Finding damagedState(String damage) {
    String effect =
        "Continues as a new server, which trusts the databases as they are. It forgets the stamps, primaries and revocations that it has seen, and whether it has seen access keys.";
    Runnable reset =
        () -> {
          state.discardDamagedFile();
          awaitVerdict(home.get());
        };
    return new Finding(
        "server/state", damage, List.of(new Remedy("reset", effect, Remedy.Kind.CHOICE, reset)));
  }

  private Optional<Finding> objection(InstanceState instance) {
    InstanceProperties seen = instance.properties();
    Optional<String> risk = seen.objection().flatMap(Objection::risk);
    String loss =
        "Uses %s as it is, even if it is empty, and gives up whatever it lacks."
            .formatted(seen.location());
    Remedy.Kind kind = risk.isPresent() ? Remedy.Kind.CHOICE : Remedy.Kind.DISCARDS_WRITES;
    Remedy accept = new Remedy("accept", risk.orElse(loss), kind, () -> overrule(seen));
    return seen.objection()
        .map(any ->
            new Finding("database/" + seen.name(), seen.reason().orElse(""), List.of(accept)));
  }

  private void overrule(InstanceProperties planned) {
    try {
      find(planned.name())
          .map(InstanceState::properties)
          .filter(now -> now.reason().equals(planned.reason()))
          .flatMap(InstanceProperties::objection)
          .orElseThrow(IdentityFindings::changed)
          .overrule();
    } catch (IOException e) {
      throw new AdminException(Throwables.message(e));
    }
    awaitVerdict(planned.name());
  }

  private Finding lostPeer(HomeLocator.DeadEnd end) {
    String instance = end.hop().instance();
    String effect =
        "Uses the metadata store on '%s' as it was at the move, and gives up all later changes on '%s'. Stop the other servers first."
            .formatted(instance, end.hop().marker().peer());
    Runnable resume =
        () -> {
          locator.resumeAt(end.hop(), Deadline.after(TIMEOUT));
          awaitVerdict(instance);
        };
    return new Finding(
        "home/" + instance,
        end.problem(),
        List.of(new Remedy("resume", effect, Remedy.Kind.DISCARDS_WRITES, resume)));
  }

  private Optional<Finding> wrongHome() {
    String name = home.get();
    String effect =
        "Gives up the previous metadata store, and uses the store on '%s'. If that is new, it begins a new deployment, which can adopt the tables that are left, and delete them. Choose this only if no other server still uses the previous store. Access keys that this server knows as revoked are revoked there too."
            .formatted(name);
    Remedy abandon =
        new Remedy("abandon", effect, Remedy.Kind.DISCARDS_WRITES, () -> abandonFor(name));
    return admission
        .rejection(name)
        .filter(reason -> admission.awaitsRecovery(name, Obstacle.WRONG_HOME))
        .map(reason -> new Finding("home/" + name, reason, List.of(abandon)));
  }

  private void abandonFor(String instance) {
    if (!home.is(instance) || !admission.awaitsRecovery(instance, Obstacle.WRONG_HOME)) {
      throw changed();
    }
    databases.abandonHome();
    admission.reconsider(instance);
    awaitVerdict(instance);
  }

  /** Lets the plan that follows see the instance's new state. */
  private void awaitVerdict(String instance) {
    Wait.until(
        Deadline.after(TIMEOUT),
        POLL_INTERVAL,
        () -> find(instance).filter(now -> now.isServing() || now.isRefused()).isPresent());
  }

  private Optional<InstanceState> find(String instance) {
    return backends.instances().stream().filter(each -> each.name().equals(instance)).findFirst();
  }

  private static AdminException changed() {
    return new AdminException("The instance has just changed. Run recover again.");
  }
}
