package io.stillpoint.console.backup;

import static io.stillpoint.console.command.Services.Provider.PLUGIN_MANAGER;
import static io.stillpoint.console.command.Services.require;

import io.stillpoint.backup.admin.RecoveryTarget;
import io.stillpoint.console.command.CommandException;
import io.stillpoint.console.job.RolloutOption;
import io.stillpoint.engine.admin.AdminException;
import io.stillpoint.engine.admin.Declaration;
import io.stillpoint.engine.admin.JobSummary;
import io.stillpoint.engine.admin.Roles;
import io.stillpoint.plugins.SharedConfiguration;
import io.stillpoint.support.concurrent.Failures;
import io.stillpoint.triggers.admin.Triggers;
import java.util.Optional;

/** Connects a full restore to this server's services, and shows the progress of its jobs. */
record ServerRecoveryTarget(
    Optional<SharedConfiguration> configuration,
    Optional<Triggers> triggers,
    Optional<Roles> roleService,
    JobCommand command)
    implements RecoveryTarget {

  @Override
  public Optional<Declaration> missingPart(Declaration saved) {
    return require(configuration, PLUGIN_MANAGER).missingPart(saved);
  }

  @Override
  public void declare(Declaration missing) {
    try {
      String job = require(configuration, PLUGIN_MANAGER).restore(missing);
      new RolloutOption().follow(require(command.jobService), job);
    } catch (CommandException e) {
      throw new AdminException(Failures.message(e));
    }
  }

  @Override
  public Trigger describeTrigger(String stored) {
    Triggers.Definition saved = require(triggers).decode(stored);
    return new Trigger(
        saved.account(),
        saved.table(),
        "posts %s/%s to %s".formatted(saved.account(), saved.table(), saved.url())
            + (saved.secret().isEmpty() ? "" : " with the secret " + saved.secret()),
        require(triggers).list().stream().anyMatch(each -> each.definition().equals(saved)));
  }

  @Override
  public void createTrigger(String stored) {
    require(triggers).create(require(triggers).decode(stored), new Triggers.Start.TrimHorizon());
  }

  @Override
  public Roles roles() {
    return require(roleService);
  }

  @Override
  public JobSummary follow(String job) {
    return command.follow(job);
  }
}
