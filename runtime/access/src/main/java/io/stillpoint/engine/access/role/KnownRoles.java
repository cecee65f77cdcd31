package io.stillpoint.engine.access.role;

import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.engine.admin.IssuerDefinition;
import io.stillpoint.engine.admin.RoleDefinition;
import io.stillpoint.engine.backend.settings.SettingsSource;
import io.stillpoint.engine.deployment.signed.DeploymentRecord;
import io.stillpoint.engine.deployment.signed.DeploymentStore;
import io.stillpoint.engine.deployment.signed.Withdrawal;
import io.stillpoint.engine.policy.Policy;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;

/**
 * Serves the roles and issuers of this server's copy of the deployment record, so an outage of the
 * metadata store changes nothing. The first call after a change parses the roles that differ.
 */
@Component(service = {RoleDirectory.class, KnownRoles.class})
public final class KnownRoles implements RoleDirectory {
  private static final int EPOCH_DIGITS = 32;

  /** All that a parsed role depends on. */
  private record Source(String id, RoleDefinition definition, SessionEpoch epoch, String region) {
    DeclaredRole parse() {
      return new DeclaredRole(
          id,
          epoch,
          definition.account(),
          definition.name(),
          definition.policies().entrySet().stream()
              .map(each -> parse(Policy.Kind.IDENTITY, each.getKey(), each.getValue()))
              .toList(),
          definition.trust().map(json -> parse(Policy.Kind.TRUST, RoleRules.TRUST, json)),
          definition.tags(),
          definition.maxSession());
    }

    private Policy parse(Policy.Kind kind, String name, String json) {
      return Policy.parseStored(kind, name, json, definition.account(), region);
    }
  }

  /** The parsed form of one record. It never changes once it is built. */
  private static final class View {
    final DeploymentRecord record;
    final String region;
    final Map<Source, DeclaredRole> bySource = new HashMap<>();
    final Map<String, DeclaredRole> byId = new HashMap<>();
    final List<Issuer> issuers = new ArrayList<>();

    View(DeploymentRecord record, String region, Map<Source, DeclaredRole> reusable) {
      this.record = record;
      this.region = region;
      record
          .access()
          .forEach((id, definition) -> {
            if (definition instanceof RoleDefinition role) {
              Source source = new Source(id, role, sessionEpoch(id, record), region);
              DeclaredRole parsed =
                  Objects.requireNonNullElseGet(reusable.get(source), source::parse);
              bySource.put(source, parsed);
              byId.put(id, parsed);
            } else if (definition instanceof IssuerDefinition issuer) {
              issuers.add(toIssuer(id, issuer));
            }
          });
    }

    @SuppressWarnings("ReferenceEquality") // Every request asks, and equals would read all roles.
    boolean isOf(DeploymentRecord current, String currentRegion) {
      return record == current && region.equals(currentRegion);
    }
  }

  private final DeploymentStore store;
  private final SettingsSource settings;
  private volatile View view = new View(DeploymentRecord.EMPTY, "", Map.of());

  @Activate
  public KnownRoles(@Reference DeploymentStore store, @Reference SettingsSource settings) {
    this.store = store;
    this.settings = settings;
  }

  @Override
  public Optional<DeclaredRole> findById(String id) {
    return Optional.ofNullable(view().byId.get(id));
  }

  @Override
  public Optional<DeclaredRole> findByName(String account, String name) {
    return all()
        .filter(role -> role.account().equals(account) && role.name().equals(name))
        .findAny();
  }

  @Override
  public List<Issuer> issuers(String account) {
    return view().issuers.stream().filter(issuer -> issuer.account().equals(account)).toList();
  }

  Stream<DeclaredRole> all() {
    return view().byId.values().stream();
  }

  String region() {
    return settings.current().region();
  }

  private View view() {
    View current = view;
    return current.isOf(trustedRecord(), region()) ? current : rebuild();
  }

  private synchronized View rebuild() {
    view = new View(trustedRecord(), region(), view.bySource);
    return view;
  }

  private DeploymentRecord trustedRecord() {
    return store.hasJoined() ? store.known().content() : DeploymentRecord.EMPTY;
  }

  /**
   * Digests the revocations of a role's sessions. They only accumulate, so no epoch returns. A
   * counter would not do: after a rollback, two different revocations could get the same number.
   */
  private static SessionEpoch sessionEpoch(String roleId, DeploymentRecord record) {
    List<String> revocations =
        record.withdrawn().stream()
            .filter(each -> each.revokesSessionsOf(roleId))
            .map(Withdrawal::id)
            .sorted()
            .toList();
    Bytes digest = Bytes.utf8(roleId + "\n" + String.join("\n", revocations)).sha256();
    return new SessionEpoch(revocations.size(), digest.hex().substring(0, EPOCH_DIGITS));
  }

  private static Issuer toIssuer(String id, IssuerDefinition issuer) {
    Issuer.Keys keys =
        issuer.jwks().isPresent()
            ? new Issuer.StoredKeys(issuer.jwks().get())
            : new Issuer.FetchedKeys(issuer.jwksUrl(), issuer.certificates());
    return new Issuer(id, issuer.account(), issuer.url(), issuer.audiences(), keys);
  }
}
