package io.stillpoint.engine.access.role;

import io.stillpoint.engine.admin.AccessDefinition;
import io.stillpoint.engine.admin.AdminErrors;
import io.stillpoint.engine.admin.AdminException;
import io.stillpoint.engine.admin.IssuerDefinition;
import io.stillpoint.engine.admin.RoleDefinition;
import io.stillpoint.engine.admin.Roles;
import io.stillpoint.engine.deployment.masterkey.MasterKey;
import io.stillpoint.engine.deployment.signed.AccessFormat;
import io.stillpoint.engine.deployment.signed.DeploymentRecord;
import io.stillpoint.engine.deployment.signed.DeploymentStore;
import io.stillpoint.engine.deployment.signed.Withdrawal;
import io.stillpoint.support.concurrent.Lookups;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;

/** Keeps the roles and issuers in the deployment record. */
@Component
public final class RoleAdmin implements Roles {
  /** The record is one row, which every server reads every two seconds. */
  private static final int MAX_KIB = 256;

  private static final int ID_BYTES = 10;
  private static final String STATUS_COMMANDS = "role:list or issuer:list";

  private final DeploymentStore store;
  private final KnownRoles roles;

  @Activate
  public RoleAdmin(@Reference DeploymentStore store, @Reference KnownRoles roles) {
    this.store = store;
    this.roles = roles;
  }

  @Override
  public List<String> create(AccessDefinition definition) {
    String id = "SR" + MasterKey.random(ID_BYTES).hex().toUpperCase(Locale.ROOT);
    AccessDefinition checked = check(definition);
    save(record -> add(record, id, checked));
    return notes(roles.findById(id));
  }

  @Override
  public List<String> updateRole(
      String account, String name, UnaryOperator<RoleDefinition> change) {
    update(RoleDefinition.subjectOf(account, name), old -> change.apply((RoleDefinition) old));
    return notes(roles.findByName(account, name));
  }

  @Override
  public void updateIssuer(String account, String url, UnaryOperator<IssuerDefinition> change) {
    update(IssuerDefinition.subjectOf(account, url), old -> change.apply((IssuerDefinition) old));
  }

  @Override
  public void deleteRole(String account, String name) {
    withdraw(RoleDefinition.subjectOf(account, name), Withdrawal::ofAccess);
  }

  @Override
  public void removeIssuer(String account, String url) {
    withdraw(IssuerDefinition.subjectOf(account, url), Withdrawal::ofAccess);
  }

  @Override
  public void revokeSessions(String account, String name) {
    withdraw(RoleDefinition.subjectOf(account, name), Withdrawal::ofSessions);
  }

  @Override
  public Summary describe(String account, String name) {
    String subject = RoleDefinition.subjectOf(account, name);
    return list().stream()
        .filter(role -> role.definition().subject().equals(subject))
        .findAny()
        .orElseThrow(() -> notFound(subject));
  }

  @Override
  public List<Summary> list() {
    List<Summary> all = new ArrayList<>();
    latest()
        .access()
        .forEach((id, definition) -> {
          if (definition instanceof RoleDefinition role) {
            all.add(
                new Summary(
                    id,
                    RoleDefinition.arnOf(role.account(), role.name()),
                    role,
                    roles.findById(id).flatMap(DeclaredRole::problem)));
          }
        });
    all.sort(Comparator.comparing(Summary::arn));
    return all;
  }

  @Override
  public List<IssuerDefinition> issuers() {
    return latest().access().values().stream()
        .filter(IssuerDefinition.class::isInstance)
        .map(IssuerDefinition.class::cast)
        .sorted(Comparator.comparing(IssuerDefinition::subject))
        .toList();
  }

  @Override
  public Standing standingOf(String id, AccessDefinition saved) {
    if (store.withdrawn().contains(Withdrawal.ofAccess(id))) {
      return Standing.DELETED;
    }
    return store
        .known()
        .content()
        .accessId(saved.subject())
        .map(holder -> holder.equals(id) ? Standing.PRESENT : Standing.NAME_TAKEN)
        .orElse(Standing.MISSING);
  }

  /**
   * Does not check the definition: a role of another region is kept, so that it can be corrected.
   */
  @Override
  public void restore(String id, AccessDefinition saved) {
    // The lost deployment's revocations are not restored, so a new one stands for them.
    List<Withdrawal> sessions =
        saved instanceof RoleDefinition ? List.of(Withdrawal.ofSessions(id)) : List.of();
    save(record -> add(record, id, saved).without(sessions));
  }

  private AccessDefinition check(AccessDefinition definition) {
    return definition instanceof RoleDefinition role
        ? RoleRules.check(role, roles.region())
        : IssuerRules.check((IssuerDefinition) definition);
  }

  private static DeploymentRecord add(DeploymentRecord record, String id, AccessDefinition added) {
    if (record.accessId(added.subject()).isPresent()) {
      throw new AdminException(
          added.subject() + " exists. Change it with role:update or issuer:update.");
    }
    return record.withAccess(id, added);
  }

  private void update(String subject, UnaryOperator<AccessDefinition> change) {
    save(record -> {
      String id = record.accessId(subject).orElseThrow(() -> notFound(subject));
      AccessDefinition changed = check(change.apply(Lookups.require(record.access(), id)));
      if (!changed.subject().equals(subject)) {
        throw new IllegalArgumentException("cannot rename " + subject);
      }
      return record.withAccess(id, changed);
    });
  }

  private void save(UnaryOperator<DeploymentRecord> change) {
    AdminErrors.translate(
        STATUS_COMMANDS,
        () ->
            store.update(record -> {
              DeploymentRecord changed = change.apply(record);
              requireRoom(record, changed);
              store.requireServersCanFollow();
              return changed;
            }));
  }

  /** A merge can exceed the limit, and roles must then still be able to shrink. */
  private static void requireRoom(DeploymentRecord before, DeploymentRecord after) {
    if (AccessFormat.sizeIn(after) > Math.max(MAX_KIB * 1024, AccessFormat.sizeIn(before))) {
      throw new AdminException(
          "All roles and issuers together may take %d KiB. Delete some, or let tenants share a role by using tags and policy variables."
              .formatted(MAX_KIB));
    }
  }

  private void withdraw(String subject, Function<String, Withdrawal> withdrawal) {
    if (!AdminErrors.translate(STATUS_COMMANDS, () -> tryWithdraw(subject, withdrawal))) {
      throw notFound(subject);
    }
  }

  /** After a restore, one name can have an ID in each version of the record. */
  private boolean tryWithdraw(String subject, Function<String, Withdrawal> withdrawal) {
    store.refresh();
    List<String> ids =
        store.allVersions().stream()
            .flatMap(record -> record.accessId(subject).stream())
            .distinct()
            .toList();
    ids.stream().map(withdrawal).forEach(store::withdraw);
    return !ids.isEmpty();
  }

  private DeploymentRecord latest() {
    if (store.isReachable()) {
      store.tryRead();
    }
    return store.known().content();
  }

  private List<String> notes(Optional<DeclaredRole> role) {
    return role.map(found -> RoleRules.notes(found, roles.issuers(found.account())))
        .orElse(List.of());
  }

  private static AdminException notFound(String subject) {
    return new AdminException("There is no " + subject + "; see " + STATUS_COMMANDS + ".");
  }
}
