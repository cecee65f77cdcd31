package io.stillpoint.console.backup;

import static io.stillpoint.console.command.Services.require;

import io.stillpoint.backup.admin.DisasterRecovery;
import io.stillpoint.backup.admin.DisasterRecovery.Group;
import io.stillpoint.backup.admin.DisasterRecovery.GroupRequest;
import io.stillpoint.backup.admin.SourceStore;
import io.stillpoint.console.command.AccountOption;
import io.stillpoint.console.command.CommandException;
import io.stillpoint.console.command.CommandName;
import io.stillpoint.console.command.ShellCommand;
import io.stillpoint.console.job.JobDisplay;
import io.stillpoint.engine.admin.JobState.Stage;
import io.stillpoint.engine.admin.JobSummary;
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
import java.util.StringJoiner;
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
      "  backup:restore --tables Orders,Stock --time 2026-12-24T09:30:00Z --suffix Before",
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
      names = "--tables",
      paramLabel = "TABLE",
      split = ",",
      description = "With --time and --suffix: restore these tables, and split no transaction.")
  List<String> tables = new ArrayList<>();

  @Option(
      names = "--suffix",
      paramLabel = "TEXT",
      description =
          "With --tables or --all, and --time: append TEXT to each restored table's name.")
  @Nullable String suffix;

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
    return all.selected && !all.confirmed && suffix == null;
  }

  @Override
  protected String execute() {
    if (suffix != null || !tables.isEmpty()) {
      return restoreGroup();
    }
    boolean validForAll = source == null;
    boolean validForOneTable = table != null && !all.hasOptions();
    if (all.selected ? !validForAll : !validForOneTable) {
      throw wrongOperands();
    }
    if ((time == null || all.selected) && !account.id().equals(new AccountOption().id())) {
      throw usageError("--account applies only to --time with new table names.");
    }
    if (!all.selected && sources.size() > (time == null ? 0 : 1)) {
      throw usageError("--use applies once to --time, or to --all.");
    }
    return all.selected
        ? all.execute(
            disasterRecoveryService,
            new ServerRecoveryTarget(configurationService, triggerService, roleService, this),
            instance,
            time == null ? null : parseTime(time),
            Set.copyOf(sources),
            sourceStore.resolve(invoker(), configurationService),
            this)
        : super.execute();
  }

  private String restoreGroup() {
    if (suffix == null || time == null || source != null || all.selected != tables.isEmpty()) {
      throw usageError("Specify --time and --suffix, with either --tables A,B or --all.");
    } else if (all.hasOptions()
        || !sources.isEmpty()
        || sourceStore.resolve(invoker(), configurationService) != null) {
      throw usageError(
          "--suffix restores at once. Omit --yes, --use, --source and the other options of a disaster recovery.");
    }
    List<String> names = tables.stream().map(account::unqualify).toList();
    Group group =
        require(disasterRecoveryService)
            .restoreGroup(new GroupRequest(account.id(), names, parseTime(time), suffix, instance));
    StringJoiner lines = new StringJoiner("\n");
    List<String> failures = new ArrayList<>();
    for (String id : group.jobs()) {
      JobSummary job = follow(id);
      if (!job.finished()) {
        lines.add("Job " + id + " is running; see job:list.");
      } else if (job.stage() == Stage.COMPLETED) {
        lines.add(describe(require(backupService), job));
      } else {
        failures.add(job.table() + ": " + JobDisplay.notCompleted(job));
      }
    }
    if (!failures.isEmpty()) {
      throw CommandException.failedWithOutput(
          output.render(group, _ -> lines.toString()),
          "The restore is incomplete. To finish it, repeat the command with --time %s.\n%s"
              .formatted(group.cut().time(), String.join("\n", failures)));
    }
    lines.add(String.join(", ", group.tables()) + ": " + RestoreAll.describe(group.cut()));
    if (!group.omitted().isEmpty()) {
      lines.add(
          "Not restored, for lack of an archive of that time: "
              + String.join(", ", group.omitted())
              + ".");
    }
    return output.render(group, _ -> lines.toString());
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
    return all.selected && suffix == null ? super.requiredGrants() : Set.of(Permission.MOVE_TABLES);
  }
}
