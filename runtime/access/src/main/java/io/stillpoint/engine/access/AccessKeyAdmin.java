package io.stillpoint.engine.access;

import io.stillpoint.engine.access.role.AccessSyntax;
import io.stillpoint.engine.admin.AccessKeys;
import io.stillpoint.engine.admin.AdminErrors;
import io.stillpoint.engine.admin.AdminException;
import io.stillpoint.engine.admin.Permission;
import io.stillpoint.engine.admin.RoleDefinition;
import io.stillpoint.engine.admin.Servers;
import io.stillpoint.engine.admin.Servers.Status;
import io.stillpoint.engine.deployment.signed.DeploymentStore;
import io.stillpoint.engine.request.Role;
import io.stillpoint.engine.time.EngineClock;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;

/** Validates the operator's key commands and runs them on the {@link KeyRing}. */
@Component(service = AccessKeys.class)
public final class AccessKeyAdmin implements AccessKeys {
  private static final String STATUS_COMMAND = "key:list";

  private final KeyRing ring;
  private final DeploymentStore records;
  private final Servers servers;
  private final EngineClock clock;

  @Activate
  public AccessKeyAdmin(
      @Reference KeyRing ring,
      @Reference DeploymentStore records,
      @Reference Servers servers,
      @Reference EngineClock clock) {
    this.ring = ring;
    this.records = records;
    this.servers = servers;
    this.clock = clock;
  }

  @Override
  public Created create(NewKey key) {
    AccessSyntax.require(
        key.name(),
        "[A-Za-z0-9_.@-]{1,64}",
        "a key name. Use up to 64 letters, digits, '_', '.', '@' and '-'");
    AccessSyntax.requireAccount(key.account());
    AccessSyntax.requireTags(key.tags());
    for (String pattern : key.tables()) {
      AccessSyntax.require(
          pattern,
          "[A-Za-z0-9_.*-]{1,255}",
          "a table name pattern. Use letters, digits, '_', '-', '.' and '*'");
    }
    Optional<Instant> expires =
        key.lifetime().map(clock.instant().truncatedTo(ChronoUnit.SECONDS)::plus);
    Grant grant = new Grant(key.name(), roleOf(key), key.tags(), expires);
    return AdminErrors.translate(
        STATUS_COMMAND,
        () ->
            ring.create(
                key.account(),
                grant,
                (stored, secret) -> new Created(key.name(), stored.id(), secret)));
  }

  private KeyRole roleOf(NewKey key) {
    Optional<Role> builtIn = Role.named(key.role());
    if (builtIn.isPresent()) {
      return new KeyRole.BuiltIn(builtIn.get(), key.tables());
    }
    String subject = RoleDefinition.subjectOf(key.account(), key.role());
    String id =
        refreshedRecords()
            .known()
            .content()
            .accessId(subject)
            .orElseThrow(() ->
                new AdminException(
                    "'%s' is not a role. Use read-only, read-write, admin or one of this account in role:list."
                        .formatted(key.role())));
    if (!key.tables().isEmpty()) {
      throw new AdminException(
          "--tables applies only to the built-in roles. Name the tables in the role's policy.");
    }
    return new KeyRole.Declared(id, key.role());
  }

  /**
   * A trust policy may name a key that does not exist yet, or that the operator has just revoked.
   */
  @Override
  public Set<Permission> grantsFor(String account, String role) {
    boolean onlyReads = role.equals(Role.READ_ONLY.toString()) && !hasAssumableRole(account);
    return onlyReads ? Set.of(Permission.READ_ITEMS) : Permission.ITEM_ACCESS;
  }

  /** After a restore, other servers may act on another version of the record. */
  private boolean hasAssumableRole(String account) {
    return refreshedRecords().allVersions().stream()
        .flatMap(record -> record.access().values().stream())
        .anyMatch(each ->
            each instanceof RoleDefinition role
                && role.account().equals(account)
                && role.trust().isPresent());
  }

  private DeploymentStore refreshedRecords() {
    return AdminErrors.translate(
        STATUS_COMMAND,
        () -> {
          records.refresh();
          return records;
        });
  }

  @Override
  public List<Summary> list() {
    return AdminErrors.translate(STATUS_COMMAND, ring::refresh).stream()
        .map(this::summarize)
        .toList();
  }

  @Override
  public boolean signaturesRequired() {
    return AdminErrors.translate(STATUS_COMMAND, ring::signaturesRequired);
  }

  @Override
  public Summary revoke(String nameOrId) {
    return AdminErrors.translate(STATUS_COMMAND, () -> ring.revoke(nameOrId))
        .map(this::summarize)
        .orElseThrow(() ->
            new AdminException(
                "There is no key '" + nameOrId + "'. Run key:list to see all keys."));
  }

  @Override
  public String rotateMasterKey() {
    List<Servers.Summary> others = servers.others();
    return AdminErrors.translate(
        "health:check",
        () ->
            ring.rotate(fingerprint ->
                others.stream()
                    .filter(server -> !server.isUnreachable())
                    .filter(server -> !server.masterKeys().contains(fingerprint))
                    .map(server -> server.id() + " on " + server.host())
                    .toList()));
  }

  private Summary summarize(StoredKey key) {
    Grant grant = key.grant();
    return new Summary(
        key.name(),
        key.id(),
        key.account(),
        grant.role().name(),
        grant.role() instanceof KeyRole.BuiltIn,
        grant.role() instanceof KeyRole.BuiltIn builtIn ? builtIn.tablePatterns() : List.of(),
        key.created(),
        grant.tags(),
        grant.expires(),
        statusOf(key));
  }

  private Status statusOf(StoredKey key) {
    if (key.isRevoked()) {
      return Status.REVOKED;
    } else if (key.grant().hasExpired(clock.instant())) {
      return Status.EXPIRED;
    }
    return key.grant().role() instanceof KeyRole.Declared role
            && !records.known().content().access().containsKey(role.id())
        ? Status.ROLE_MISSING
        : Status.ACTIVE;
  }
}
