package io.stillpoint.console.key;

import static io.stillpoint.console.command.Services.require;

import io.stillpoint.console.command.CommandName;
import io.stillpoint.console.command.ShellCommand;
import io.stillpoint.console.output.OutputFormat;
import io.stillpoint.engine.admin.AccessKeys;
import io.stillpoint.engine.admin.Permission;
import io.stillpoint.engine.request.Caller;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ServiceScope;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Creates an access key. This is the only time that its secret is shown. */
@Component(service = ShellCommand.class, scope = ServiceScope.PROTOTYPE, enabled = false)
@CommandName("key:create")
@Command(
    header = "Creates an access key and shows its secret once.",
    description =
        "From the first key on, every request to every server must be signed. Revoking all keys does not undo this.",
    footer = {
      "  key:create admin --json",
      "  key:create shop --role=read-write --tables=Orders,cart-*",
      "  key:create batch --role=shop --tag tenant=acme --expires 30d"
    })
public final class KeyCreate extends ShellCommand {
  @Reference volatile Optional<AccessKeys> keyService;

  @Parameters(
      paramLabel = "NAME",
      description = "A name for the key, such as the application that uses it.")
  String name;

  @Option(
      names = "--account",
      paramLabel = "ACCOUNT",
      description = "The 12-digit account whose tables the key uses (default: ${DEFAULT-VALUE}).")
  String account = Caller.DEFAULT_ACCOUNT;

  @Option(
      names = "--role",
      paramLabel = "ROLE",
      description = "read-only, read-write, admin or a declared role (default: ${DEFAULT-VALUE}).")
  String role = "admin";

  @Option(
      names = "--tables",
      paramLabel = "PATTERNS",
      description =
          "Comma-separated table names, in which * matches any characters (default: all tables).")
  List<String> tables = new ArrayList<>();

  @Option(
      names = "--tag",
      paramLabel = "NAME=VALUE",
      description =
          "A value of aws:PrincipalTag/NAME, which overrides the role's; may be repeated.")
  Map<String, String> tags = new HashMap<>();

  @Option(
      names = "--expires",
      paramLabel = "DURATION",
      description = "How long the key is valid, such as 12h or 30d (default: until it is revoked).")
  @Nullable Duration lifetime;

  @Mixin OutputFormat output;

  @Override
  protected String execute() {
    // picocli's own splitting drops empty patterns, which would turn "," into "all tables".
    List<String> patterns =
        tables.stream().flatMap(list -> Stream.of(list.split(",", -1))).toList();
    var key =
        new AccessKeys.NewKey(name, account, role, patterns, tags, Optional.ofNullable(lifetime));
    return output.render(require(keyService).create(key), this::format);
  }

  private String format(AccessKeys.Created key) {
    return """
    Created the %s key '%s' in account %s. Every request must be signed.
    Store the secret now; it cannot be shown again.

    export AWS_ACCESS_KEY_ID=%s
    export AWS_SECRET_ACCESS_KEY=%s
    """
        .formatted(role, name, account, key.accessKeyId(), key.secretAccessKey());
  }

  @Override
  protected Set<Permission> requiredGrants() {
    return require(keyService).grantsFor(account, role);
  }
}
