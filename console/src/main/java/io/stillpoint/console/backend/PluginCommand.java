package io.stillpoint.console.backend;

import static io.stillpoint.console.command.Services.Provider.PLUGIN_MANAGER;
import static io.stillpoint.console.command.Services.require;

import io.stillpoint.console.command.ShellCommand;
import io.stillpoint.console.job.RolloutOption;
import io.stillpoint.console.output.OutputFormat;
import io.stillpoint.engine.admin.Jobs;
import io.stillpoint.engine.admin.Permission;
import io.stillpoint.plugins.PluginRollouts;
import java.util.Optional;
import java.util.Set;
import org.osgi.service.component.annotations.Reference;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Base class of the commands that change a plugin on all servers. */
abstract class PluginCommand extends ShellCommand {
  @Reference volatile Optional<PluginRollouts> rolloutService;
  @Reference volatile Optional<Jobs> jobService;

  @Option(
      names = "--local",
      description = "Pin the change on this server alone, even without the metadata store.")
  boolean local;

  @Mixin RolloutOption rollout;
  @Mixin OutputFormat output;

  /** Makes the change on this server. */
  abstract PluginRollouts.Started start(PluginRollouts plugins);

  @Override
  protected final String execute() {
    PluginRollouts.Started started = start(require(rolloutService, PLUGIN_MANAGER));
    String others = started.job().map(job -> rollout.follow(require(jobService), job)).orElse("");
    return PluginChangeFormatter.renderOrFail(started.change().withNote(others), output);
  }

  @Override
  protected Set<Permission> requiredGrants() {
    return Set.of(Permission.INSTALL_CODE);
  }
}
