package io.stillpoint.engine.deployment.signed;

import io.stillpoint.engine.admin.AdminException;
import io.stillpoint.engine.admin.Finding;
import io.stillpoint.engine.admin.Finding.Remedy;
import io.stillpoint.engine.admin.FindingSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;

/**
 * Tells {@code recover} of the versions of the deployment record between which a server cannot
 * decide.
 */
@Component
public final class RecordFindings implements FindingSource {
  private static final String STORED = "record/stored";
  private static final String LOSS =
      "All servers lose the instances, triggers, settings, plugins, operators and roles that only the other version has.";
  private static final String RISK =
      "That brings back the other version's instances, triggers, backup store, plugins, operators and roles."
          + " They may be those of a live deployment, whose databases and functions this one would then use.";

  private final DeploymentStore store;

  @Activate
  public RecordFindings(@Reference DeploymentStore store) {
    this.store = store;
  }

  @Override
  public Finding.Area area() {
    return Finding.Area.DECLARATIONS;
  }

  @Override
  public List<Finding> findings() {
    store.refresh();
    // How the stored record is settled decides in what the other versions differ.
    return store
        .lastRefusal()
        .map(refusal -> List.of(ofRefusal(refusal)))
        .orElseGet(() -> store.remembered().setAside().stream().map(this::ofSetAside).toList());
  }

  private Finding ofRefusal(Refusal refusal) {
    String problem = "The deployment record in the metadata store is refused. " + refusal.reason();
    Optional<Revision> stored = refusal.stored().revision();
    if (refusal.cause() == Refusal.Cause.DIVERGED) {
      return ofDivergence(STORED, problem, stored.orElseThrow());
    }
    String effect =
        store.known().exists()
            ? "Replaces it with this server's copy, revision " + store.known().number() + "."
            : "Replaces it with an empty record, because this server has no copy. If another server has one, run recover there instead.";
    return new Finding(
        STORED,
        problem + stored.map(other -> differences(divergenceFrom(other))).orElse(""),
        List.of(
            new Remedy(
                "overwrite",
                effect + " " + LOSS,
                Remedy.Kind.CHOICE,
                () -> store.overwrite(refusal.stored()))));
  }

  private Finding ofSetAside(Revision other) {
    return ofDivergence(
        "record/" + other.id().substring(0, 8),
        "Another version of the deployment record, from the backup store or from this server's earlier deployment, is not in effect.",
        other);
  }

  private Finding ofDivergence(String subject, String problem, Revision other) {
    Divergence divergence = divergenceFrom(other);
    String both = "Keeps what either version has";
    List<Remedy> remedies = new ArrayList<>();
    if (divergence.onlyOther().isEmpty()) {
      remedies.add(
          merge(
              "merge",
              "Keeps this server's version, which has all that the other has.",
              Remedy.Kind.ROUTINE,
              other,
              divergence,
              Divergence::discardOther));
    } else {
      if (divergence.hasConflict()) {
        remedies.add(
            merge(
                "prefer-own",
                both + ", and this server's where they conflict. " + RISK,
                Remedy.Kind.CHOICE,
                other,
                divergence,
                Divergence::preferOwn));
        remedies.add(
            merge(
                "prefer-other",
                both + ", and the other's where they conflict. " + RISK,
                Remedy.Kind.CHOICE,
                other,
                divergence,
                Divergence::preferOther));
      } else {
        remedies.add(
            merge(
                "merge",
                both + ". " + RISK,
                Remedy.Kind.CHOICE,
                other,
                divergence,
                Divergence::preferOwn));
      }
      remedies.add(
          merge(
              "discard-other",
              "Keeps this server's version. " + LOSS,
              Remedy.Kind.CHOICE,
              other,
              divergence,
              Divergence::discardOther));
    }
    return new Finding(subject, problem + differences(divergence), remedies);
  }

  private Remedy merge(
      String name,
      String effect,
      Remedy.Kind kind,
      Revision other,
      Divergence shown,
      Function<Divergence, DeploymentRecord> outcome) {
    UnaryOperator<DeploymentRecord> content =
        own -> {
          Divergence current = new Divergence(own, shown.other());
          if (!shown.onlyOther().containsAll(current.onlyOther())
              || (current.hasConflict() && !shown.hasConflict())) {
            throw new AdminException("The deployment record has changed. Run recover again.");
          }
          return outcome.apply(current);
        };
    return new Remedy(
        name,
        "%s Ends any rollout. The other version is %s.".formatted(effect, other.id()),
        kind,
        () -> store.merge(other, content));
  }

  private Divergence divergenceFrom(Revision other) {
    RememberedRecord local = store.remembered();
    return new Divergence(local.contentInEffect(), other.content().without(local.withdrawn()));
  }

  private static String differences(Divergence divergence) {
    return Stream.concat(
            divergence.onlyOwn().stream().map(line -> "\nOnly in this server's version: " + line),
            divergence.onlyOther().stream().map(line -> "\nOnly in the other version: " + line))
        .collect(Collectors.joining());
  }
}
