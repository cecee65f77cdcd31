package io.stillpoint.engine.deployment;

import io.stillpoint.api.coordination.CoordinationStore;
import io.stillpoint.api.storage.Deadline;
import io.stillpoint.engine.admin.AdminException;
import io.stillpoint.engine.admin.Finding;
import io.stillpoint.engine.admin.Finding.Area;
import io.stillpoint.engine.admin.Finding.Remedy;
import io.stillpoint.engine.admin.FindingSource;
import io.stillpoint.engine.backend.BackendDirectory;
import io.stillpoint.engine.deployment.OriginalsDeclarations.Unverifiable;
import io.stillpoint.engine.deployment.ownership.Decision;
import io.stillpoint.engine.deployment.timeline.InstanceRecord;
import io.stillpoint.engine.deployment.timeline.UnconfirmedMove;
import io.stillpoint.support.concurrent.Wait;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;

/** Lets an operator say whether a home at a new address has moved or is a clone (OPS-23). */
@Component
public final class CloneFindings implements FindingSource {
  private static final String SUBJECT = "deployment/clone";
  private static final Duration TIMEOUT = Duration.ofSeconds(10);
  private static final Duration POLL_INTERVAL = Duration.ofMillis(50);

  private final Metadata metadata;
  private final BackendDirectory backends;
  private final InstanceContents contents;
  private final Timelines timelines;
  private final OwnershipGuard guard;
  private final DeploymentId id;
  private final OriginalsDeclarations declarations;

  @Activate
  public CloneFindings(
      @Reference BackendDirectory backends,
      @Reference Metadata metadata,
      @Reference Timelines timelines,
      @Reference OwnershipGuard guard,
      @Reference InstanceContents contents,
      @Reference DeploymentId id,
      @Reference OriginalsDeclarations declarations) {
    this.backends = backends;
    this.contents = contents;
    this.metadata = metadata;
    this.timelines = timelines;
    this.guard = guard;
    this.id = id;
    this.declarations = declarations;
  }

  @Override
  public Finding.Area area() {
    return Finding.Area.INSTANCES;
  }

  @Override
  public List<Finding> findings() {
    // The choice is stored in the home, so a finding about the home must be settled first.
    return guard.outside().code().offers(Decision.Choice.MOVE_OR_DETACH)
            && backends.isServing(metadata.home())
        ? timelines.unconfirmedMove().map(this::describe).stream().toList()
        : List.of();
  }

  private Finding describe(UnconfirmedMove move) {
    Unverifiable lost = declarations.unverifiable();
    Set<Area> explained =
        lost.equals(Unverifiable.NOTHING) ? Set.of() : Set.of(Area.DECLARATIONS, Area.KEYS);
    Remedy detach =
        new Remedy(
            "detach",
            "Makes this copy a deployment of its own. It keeps the tables of its home, and gives up"
                + " the original's other databases, triggers, migrations and backup store."
                + describeLoss(lost, move),
            // Even if it was interrupted, because the row that says so is not signed.
            Remedy.Kind.CHOICE,
            () -> detach(move, lost));
    if (move.detaching()) {
      return new Finding(
          SUBJECT, "The detachment of this clone was interrupted.", List.of(detach), explained);
    }
    Remedy confirm =
        new Remedy(
            "move",
            "Takes over the original's other databases, triggers, migrations and backup store. If the"
                + " original still runs, its functions get this copy's changes too. Choose this only"
                + " if no server will use the original's home again.",
            Remedy.Kind.CHOICE,
            () -> confirm(move));
    return new Finding(
        SUBJECT,
        move.isOfReplacement()
            ? "The home has replaced one that may have been a clone, whose original may be in use."
            : "The home's database is at a new address, and may be a clone. It was registered at %s."
                .formatted(String.join(" and ", new TreeSet<>(move.from()))),
        List.of(confirm, detach),
        explained);
  }

  private static String describeLoss(Unverifiable lost, UnconfirmedMove move) {
    if (lost.equals(Unverifiable.NOTHING)) {
      return "";
    }
    StringBuilder text =
        new StringBuilder(" It also gives up what this server's master key cannot verify.");
    if (!lost.accessKeys().isEmpty()) {
      text.append(
          " It revokes the access keys that it cannot decrypt (%s); requests must still be signed, so run key:create next."
              .formatted(lost.accessKeys().size()));
    }
    if (lost.storedRecord()) {
      text.append(
          " It drops the shared settings, instances, plugins, operators, roles and issuers, except those that this server has verified before.");
    }
    if (!move.detaching()) {
      text.append(" To keep all that, first restart this server with the original's master key.");
    }
    return text.toString();
  }

  private void confirm(UnconfirmedMove move) {
    timelines.amendHome(move, home -> home.withMove(null), deadline());
    awaitInstances();
  }

  /** The rest of the plan may need the instances that open now, and reports those that do not. */
  private void awaitInstances() {
    List<String> needed =
        contents.instancesWithTables(deadline()).stream()
            .filter(instance -> guard.opening(instance).serves())
            .toList();
    Wait.until(deadline(), POLL_INTERVAL, () -> needed.stream().allMatch(backends::isServing));
  }

  /** The clone stays isolated until the last step, and each step can be repeated. */
  private void detach(UnconfirmedMove move, Unverifiable lost) {
    requireAlone();
    declarations.prepare(lost);
    Map<String, InstanceRecord> registered = metadata.call(Timelines::readAll);
    Set<String> kept = new HashSet<>();
    Set<String> disowned = new HashSet<>();
    registered.forEach((name, record) -> {
      if (record.addresses().stream().allMatch(Addresses::isInDataFolder)) {
        kept.add(name);
      } else if (!metadata.isHome(name)) {
        disowned.add(name);
      }
    });
    UnconfirmedMove begun = new UnconfirmedMove(move.from(), move.stamp(), true);
    timelines.amendHome(move, home -> home.withMove(begun).disowning(disowned), deadline());
    // First the new ID, so that nothing is ever revoked or signed in the original's name.
    id.renew(deadline());
    declarations.detach(kept);
    requireAlone();
    timelines.amendHome(
        begun, home -> home.withMove(null).seen(home.history().withNewIdentity()), deadline());
    awaitInstances();
  }

  /** Another server would act under the original's ID until it noticed the new one. */
  private void requireAlone() {
    if (metadata.call(CoordinationStore::hasOtherServers)) {
      throw new AdminException(
          "Other servers use this copy. Stop them, and run recover again. In a new copy, the"
              + " original's servers can count for 20 seconds.");
    }
  }

  private static Deadline deadline() {
    return Deadline.after(TIMEOUT);
  }
}
