package io.stillpoint.engine.access;

import io.stillpoint.engine.admin.AccessKeys;
import io.stillpoint.engine.admin.AccessKeys.Unconfirmed;
import io.stillpoint.engine.admin.AdminErrors;
import io.stillpoint.engine.admin.AdminException;
import io.stillpoint.engine.admin.Servers;
import io.stillpoint.engine.admin.Servers.Summary;
import io.stillpoint.engine.deployment.SensitiveRecord;
import io.stillpoint.engine.deployment.masterkey.RecordSignatures;
import io.stillpoint.engine.request.Grant;
import io.stillpoint.engine.request.Role;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;

/** Validates the operator's key commands and runs them on the {@link KeyRing}. */
@Component(service = AccessKeys.class)
public final class AccessKeyAdmin implements AccessKeys {
  private static final String STATUS_COMMAND = "key:list";
  private static final String CONFIRM_COMMAND = "masterkey:confirm";

  /** 128 bits, so that nobody can prepare two records with one code. */
  private static final int CODE_LENGTH = 32;

  private final KeyRing ring;
  private final Servers servers;
  private final RecordSignatures signatures;

  @Activate
  public AccessKeyAdmin(
      @Reference KeyRing ring, @Reference Servers servers, @Reference RecordSignatures signatures) {
    this.ring = ring;
    this.servers = servers;
    this.signatures = signatures;
  }

  @Override
  public Created create(String name, String account, String role, List<String> tables) {
    require(
        name,
        "[A-Za-z0-9_.@-]{1,64}",
        "a key name. Use up to 64 letters, digits, '_', '.', '@' and '-'");
    require(account, "[0-9]{12}", "an account. Use 12 digits");
    tables.forEach(
        pattern ->
            require(
                pattern,
                "[A-Za-z0-9_.*-]{1,255}",
                "a table name pattern. Use letters, digits, '_', '-', '.' and '*'"));
    Role parsed =
        Arrays.stream(Role.values())
            .filter(each -> each.toString().equals(role))
            .findAny()
            .orElseThrow(
                () ->
                    new AdminException(
                        "'" + role + "' is not a role. Use read-only, read-write or admin."));
    return AdminErrors.translate(
        STATUS_COMMAND,
        () ->
            ring.create(
                account,
                new Grant(name, parsed, tables),
                (key, secret) -> new Created(name, key.id(), secret)));
  }

  @Override
  public List<Summary> list() {
    return AdminErrors.translate(STATUS_COMMAND, ring::refresh).stream()
        .map(AccessKeyAdmin::summarize)
        .toList();
  }

  @Override
  public Summary revoke(String nameOrId) {
    return AdminErrors.translate(STATUS_COMMAND, () -> ring.revoke(nameOrId))
        .map(AccessKeyAdmin::summarize)
        .orElseThrow(
            () ->
                new AdminException(
                    "There is no key '" + nameOrId + "'. Run key:list to see all keys."));
  }

  @Override
  public String rotateMasterKey() {
    List<Servers.Summary> others = servers.others();
    return AdminErrors.translate(
        "health:check",
        () ->
            ring.rotate(
                fingerprint ->
                    others.stream()
                        .filter(server -> !server.isUnreachable())
                        .filter(server -> !server.masterKeys().contains(fingerprint))
                        .map(server -> server.id() + " on " + server.host())
                        .toList()));
  }

  @Override
  public List<Unconfirmed> listUnconfirmed() {
    return AdminErrors.translate(CONFIRM_COMMAND, signatures::unconfirmed).stream()
        .map(record -> new Unconfirmed(code(record), record.key(), record.content()))
        .toList();
  }

  @Override
  public void confirm(List<String> codes) {
    List<SensitiveRecord> chosen =
        AdminErrors.translate(CONFIRM_COMMAND, signatures::unconfirmed).stream()
            .filter(record -> codes.contains(code(record)))
            .toList();
    Set<String> found = chosen.stream().map(AccessKeyAdmin::code).collect(Collectors.toSet());
    for (String code : codes) {
      if (!found.contains(code)) {
        throw new AdminException(
            "No record with the code '"
                + code
                + "' waits for confirmation. Run masterkey:confirm to list them.");
      }
    }
    AdminErrors.translate(
        CONFIRM_COMMAND,
        () -> {
          signatures.confirm(chosen);
          return chosen;
        });
  }

  private static String code(SensitiveRecord record) {
    return record.digest().substring(0, CODE_LENGTH);
  }

  private static Summary summarize(StoredKey key) {
    return new Summary(
        key.name(),
        key.id(),
        key.account(),
        key.grant().role().toString(),
        key.grant().tablePatterns(),
        key.created(),
        key.isRevoked());
  }

  private static void require(String value, String syntax, String expected) {
    if (!value.matches(syntax)) {
      throw new AdminException("'" + value + "' is not " + expected + ".");
    }
  }
}
