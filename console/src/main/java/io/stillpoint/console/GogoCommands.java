package io.stillpoint.console;

import io.stillpoint.console.backend.BackendAccept;
import io.stillpoint.console.backend.BackendCopy;
import io.stillpoint.console.backend.BackendDiag;
import io.stillpoint.console.backend.BackendInfo;
import io.stillpoint.console.backend.BackendInstall;
import io.stillpoint.console.backend.BackendList;
import io.stillpoint.console.backend.BackendQuarantine;
import io.stillpoint.console.backend.BackendRecover;
import io.stillpoint.console.backend.BackendStart;
import io.stillpoint.console.backend.BackendStop;
import io.stillpoint.console.backend.BackendUninstall;
import io.stillpoint.console.backend.BackendUpdate;
import io.stillpoint.console.backup.ArchiveList;
import io.stillpoint.console.backup.BackupCreate;
import io.stillpoint.console.backup.BackupDelete;
import io.stillpoint.console.backup.BackupList;
import io.stillpoint.console.backup.BackupRestore;
import io.stillpoint.console.backup.BackupSync;
import io.stillpoint.console.backup.BackupVerify;
import io.stillpoint.console.backup.JobCancel;
import io.stillpoint.console.backup.JobList;
import io.stillpoint.console.backup.TableImport;
import io.stillpoint.console.backup.TableVerifications;
import io.stillpoint.console.backup.TableVerify;
import io.stillpoint.console.command.Complete;
import io.stillpoint.console.command.ForeignCommandAuditor;
import io.stillpoint.console.command.Help;
import io.stillpoint.console.command.Shell;
import io.stillpoint.console.command.ShellCommand;
import io.stillpoint.console.contract.ContractRun;
import io.stillpoint.console.health.HealthCheckCommand;
import io.stillpoint.console.key.KeyCreate;
import io.stillpoint.console.key.KeyList;
import io.stillpoint.console.key.KeyRevoke;
import io.stillpoint.console.key.MasterKeyConfirm;
import io.stillpoint.console.key.MasterKeyRotate;
import io.stillpoint.console.migration.MigrationAbort;
import io.stillpoint.console.migration.MigrationCompare;
import io.stillpoint.console.migration.MigrationFinish;
import io.stillpoint.console.migration.MigrationResync;
import io.stillpoint.console.migration.MigrationStart;
import io.stillpoint.console.migration.MigrationStatus;
import io.stillpoint.console.server.HomeMove;
import io.stillpoint.console.server.PollerStatusCommand;
import io.stillpoint.console.server.PollerWake;
import io.stillpoint.console.server.ServerList;
import io.stillpoint.console.server.ServerStop;
import io.stillpoint.console.server.Top;
import io.stillpoint.console.snapshot.SnapshotClose;
import io.stillpoint.console.snapshot.SnapshotExport;
import io.stillpoint.console.snapshot.SnapshotList;
import io.stillpoint.console.swap.BackendSwap;
import io.stillpoint.console.swap.SwapAbort;
import io.stillpoint.console.swap.SwapBack;
import io.stillpoint.console.swap.SwapFinish;
import io.stillpoint.console.swap.SwapStatus;
import io.stillpoint.console.table.TableDescribe;
import io.stillpoint.console.table.TableList;
import io.stillpoint.console.table.TableOrphans;
import io.stillpoint.console.table.TableReclaim;
import io.stillpoint.console.web.ConsoleRevoke;
import io.stillpoint.console.web.ConsoleToken;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.felix.service.command.CommandProcessor;
import org.apache.felix.service.command.CommandSessionListener;
import org.apache.felix.service.command.Function;
import org.osgi.framework.BundleContext;
import org.osgi.framework.FrameworkUtil;
import org.osgi.framework.ServiceRegistration;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.util.tracker.ServiceTracker;

/** Registers each shell command as a Gogo function. To add a command, list its class here. */
@Component(service = GogoCommands.class, immediate = true)
public final class GogoCommands {
  static final List<Class<? extends ShellCommand>> COMMANDS =
      List.of(
          ArchiveList.class,
          BackendAccept.class,
          BackendCopy.class,
          BackendDiag.class,
          BackendInfo.class,
          BackendInstall.class,
          BackendList.class,
          BackendQuarantine.class,
          BackendRecover.class,
          BackendStart.class,
          BackendStop.class,
          BackendSwap.class,
          BackendUninstall.class,
          BackendUpdate.class,
          BackupCreate.class,
          BackupDelete.class,
          BackupList.class,
          BackupRestore.class,
          BackupSync.class,
          BackupVerify.class,
          Complete.class,
          ConsoleRevoke.class,
          ConsoleToken.class,
          ContractRun.class,
          HealthCheckCommand.class,
          Help.class,
          HomeMove.class,
          JobCancel.class,
          JobList.class,
          KeyCreate.class,
          KeyList.class,
          KeyRevoke.class,
          MasterKeyConfirm.class,
          MasterKeyRotate.class,
          MigrationAbort.class,
          MigrationCompare.class,
          MigrationFinish.class,
          MigrationResync.class,
          MigrationStart.class,
          MigrationStatus.class,
          PollerStatusCommand.class,
          PollerWake.class,
          ServerList.class,
          ServerStop.class,
          SnapshotClose.class,
          SnapshotExport.class,
          SnapshotList.class,
          SwapAbort.class,
          SwapBack.class,
          SwapFinish.class,
          SwapStatus.class,
          TableDescribe.class,
          TableImport.class,
          TableList.class,
          TableOrphans.class,
          TableReclaim.class,
          TableVerifications.class,
          TableVerify.class,
          Top.class);

  private final List<ServiceRegistration<?>> registrations = new ArrayList<>();
  private final Map<Class<?>, ServiceTracker<?, ?>> trackers = new ConcurrentHashMap<>();
  private final BundleContext context;

  @Activate
  public GogoCommands(BundleContext context) {
    this.context = context;
    Shell shell = new Shell(COMMANDS, context, this::findService);
    registrations.add(context.registerService(Shell.class, shell, null));
    registrations.add(
        context.registerService(
            CommandSessionListener.class, new ForeignCommandAuditor(shell), null));
    for (String name : shell.commandNames()) {
      // Gogo requires a scope, so "help" is registered as help:help.
      String[] parts = name.split(":", 2);
      Map<String, String> properties =
          Map.of(
              CommandProcessor.COMMAND_SCOPE,
              parts[0],
              CommandProcessor.COMMAND_FUNCTION,
              parts[parts.length - 1]);
      Function function =
          (session, arguments) ->
              shell.execute(name, arguments.stream().map(String::valueOf).toArray(String[]::new));
      registrations.add(
          context.registerService(
              Function.class, function, FrameworkUtil.asDictionary(properties)));
    }
  }

  private Object findService(Class<?> type) {
    // Publish only open trackers: a concurrent open() returns before the services are tracked.
    return trackers.computeIfAbsent(type, this::openTracker).getService();
  }

  private ServiceTracker<?, ?> openTracker(Class<?> type) {
    ServiceTracker<?, ?> tracker = new ServiceTracker<>(context, type, null);
    tracker.open();
    return tracker;
  }

  @Deactivate
  void deactivate() {
    registrations.forEach(ServiceRegistration::unregister);
    trackers.values().forEach(ServiceTracker::close);
  }
}
