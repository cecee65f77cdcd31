package io.stillpoint.console.backup;

import static io.stillpoint.console.command.Services.require;

import io.stillpoint.backup.admin.DisasterRecovery;
import io.stillpoint.backup.admin.SourceStore;
import io.stillpoint.console.command.AccountOption;
import io.stillpoint.console.command.CommandName;
import io.stillpoint.console.command.ShellCommand;
import io.stillpoint.engine.admin.Permission;
import io.stillpoint.engine.admin.Roles;
import io.stillpoint.plugins.SharedConfiguration;
import io.stillpoint.triggers.admin.Triggers;
import java.time.DateTimeException;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ServiceScope;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Restores a backup or a point in time to a new table, or everything that the store holds. */
@Component(service = ShellCommand.class, scope = ServiceScope.PROTOTYPE, enabled = false)
@CommandName("backup:restore")
@Command(
    header = "Restores a backup, a point in time or all tables.",
    customSynopsis = "backup:restore [--all] [--OPTION...] [BACKUP NEW_TABLE]",
    description =
        "A restore never replaces a table. Only --all brings back tags, streams, point-in-time recovery, deletion protection, TTL and access keys; repeat it after an interruption.",
    footer = {
      "  backup:restore before-upgrade MusicCopy --on pg",
      "  backup:restore Music MusicCopy --time 2026-12-24T09:30:00Z",
      "  backup:restore --all --master-key-file /safe/master.key --yes",
      "  backup:restore --all --source /mnt/production-backups --yes"
    })
public final class BackupRestore extends JobCommand {
  /** Spares other restores the listing of all archives. */
  private static final Pattern ARCHIVE_ID = Pattern.compile("\\d{13}-.*");

  @Reference volatile Optional<DisasterRecovery> disasterRecoveryService;
  @Reference volatile Optional<SharedConfiguration> configurationService;
  @Reference volatile Optional<Triggers> triggerService;
  @Reference volatile Optional<Roles> roleService;

  @Parameters(
      index = "0",
      arity = "0..1",
      paramLabel = "BACKUP",
      description = "The backup's ID, ARN or unique name. With --time, a table or an archive's ID.")
  @Nullable String source;

  @Parameters(
      index = "1",
      arity = "0..1",
      paramLabel = "NEW_TABLE",
      description = "The table to create in the source's account.")
  @Nullable String table;

  @Option(
      names = "--on",
      paramLabel = "INSTANCE",
      description = "The instance (default: as for CreateTable; with --all, the former one).")
  @Nullable String instance;

  @Option(
      names = "--time",
      paramLabel = "TIME",
      description = "Restore from the table's archive: an ISO 8601 time, or latest.")
  @Nullable String time;

  @Option(
      names = "--use",
      paramLabel = "ID",
      description =
          "With --time: the archive to use. With --all: a table's archive or backup; may be repeated.")
  List<String> sources = new ArrayList<>();

  @Mixin AccountOption account;
  @Mixin RestoreAll all;
  @Mixin SourceOption sourceStore;

  @Override
  protected boolean isReadOnly() {
    return all.selected && !all.confirmed;
  }

  @Override
  protected String execute() {
    boolean validForAll = source == null && time == null;
    boolean validForOneTable = table != null && !all.hasOptions();
    if (all.selected ? !validForAll : !validForOneTable) {
      throw wrongOperands();
    }
    if (time == null && !account.id().equals(new AccountOption().id())) {
      throw usageError("--account applies only to --time.");
    }
    if (!all.selected && sources.size() > (time == null ? 0 : 1)) {
      throw usageError("--use applies once to --time, or to --all.");
    }
    return all.selected
        ? all.execute(
            disasterRecoveryService,
            new ServerRecoveryTarget(configurationService, triggerService, roleService, this),
            instance,
            Set.copyOf(sources),
            sourceStore.resolve(invoker(), configurationService),
            this)
        : super.execute();
  }

  private RuntimeException wrongOperands() {
    return usageError("Specify either BACKUP and NEW_TABLE, or --all with its options.");
  }

  @Override
  String start() {
    if (source == null || table == null) {
      throw wrongOperands();
    }
    SourceStore from = sourceStore.resolve(invoker(), configurationService);
    return time == null
        ? require(backupService).restore(source, table, instance, from)
        : restoreToTime(account.unqualify(source), parseTime(time), table, from);
  }

  private String restoreToTime(
      String source, @Nullable Instant time, String target, @Nullable SourceStore from) {
    DisasterRecovery recovery = require(disasterRecoveryService);
    if (ARCHIVE_ID.matcher(source).matches()) {
      for (DisasterRecovery.Archive archive : recovery.archives(from)) {
        if (archive.id().equals(source)) {
          return recovery.restoreToTime(
              archive.account(), archive.table(), time, archive.id(), target, instance, from);
        }
      }
    }
    return recovery.restoreToTime(
        account.id(),
        source,
        time,
        sources.isEmpty() ? null : sources.get(0),
        target,
        instance,
        from);
  }

  private @Nullable Instant parseTime(String time) {
    try {
      return time.equals("latest") ? null : Instant.parse(time).truncatedTo(ChronoUnit.MILLIS);
    } catch (DateTimeException e) {
      throw usageError("--time must be latest, or a time such as 2026-12-24T09:30:00Z.");
    }
  }

  /**
   * With {@code --all} it can bring back access keys, roles, and declarations that name any secret
   * of this server. Even without {@code --on}, the name of a new table can choose its instance.
   */
  @Override
  protected Set<Permission> requiredGrants() {
    if (all.confirmed && !all.declare.isEmpty()) {
      return Set.of(Permission.SERVER_SHELL);
    }
    return all.selected ? super.requiredGrants() : Set.of(Permission.MOVE_TABLES);
  }
}
