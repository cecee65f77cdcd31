package io.stillpoint.console.job;

import static io.stillpoint.console.command.Services.require;

import io.stillpoint.console.command.CommandName;
import io.stillpoint.console.command.ReadOnlyCommand;
import io.stillpoint.console.command.ShellCommand;
import io.stillpoint.console.output.OutputFormat;
import io.stillpoint.engine.admin.Jobs;
import java.util.Optional;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ServiceScope;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** Lists jobs with their progress. */
@Component(service = ShellCommand.class, scope = ServiceScope.PROTOTYPE, enabled = false)
@CommandName("job:list")
@Command(
    header = "Lists the background jobs of all servers, with their progress.",
    description =
        "Covers backups, restores, imports, exports, verifications, swaps, migrations, database copies, moves of the metadata store, rollouts, index backfills and TTL deletion. All but swaps, backfills and TTL deletion stay listed for a day after their end.",
    footer = "  job:list --json")
public final class JobList extends ReadOnlyCommand {
  @Reference volatile Optional<Jobs> jobService;

  @Mixin OutputFormat output;

  @Override
  protected String execute() {
    return output.render(require(jobService).list(), JobDisplay::formatTable);
  }
}
