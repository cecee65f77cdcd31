package io.stillpoint.console.backend;

import static io.stillpoint.console.command.Services.require;

import io.stillpoint.console.command.CommandName;
import io.stillpoint.console.command.ShellCommand;
import io.stillpoint.engine.admin.Recovery;
import java.util.Optional;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ServiceScope;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Acknowledges a rollback, or chooses a database that the server has refused. */
@Component(service = ShellCommand.class, scope = ServiceScope.PROTOTYPE, enabled = false)
@CommandName("instance:accept")
@Command(
    header = "Accepts an instance's database after a restore or a failover.",
    description =
        "Ends the warning about a database that was rolled back. With --discard-writes, also serves"
            + " a database that is refused because it is a copy or on an abandoned timeline."
            + " This command deletes nothing, and every timeline keeps its archives.",
    footer = {"  instance:accept main", "  instance:accept main --discard-writes"})
public final class InstanceAccept extends ShellCommand {
  @Reference volatile Optional<Recovery> recoveryService;

  @Parameters(paramLabel = "INSTANCE", description = "The instance whose database is right.")
  String instance;

  @Option(
      names = "--discard-writes",
      description = "Give up the acknowledged writes that a refused database lacks.")
  boolean discardWrites;

  @Override
  protected String execute() {
    return switch (require(recoveryService).accept(instance, discardWrites)) {
      case CHOSEN ->
          "'%s' now serves this database, on a new timeline. Check its tables with recover."
              .formatted(instance);
      case ACKNOWLEDGED -> "Acknowledged the rollback of '%s'.".formatted(instance);
      case UNCHANGED -> "'%s' is serving, and has no rollback to acknowledge.".formatted(instance);
    };
  }
}
