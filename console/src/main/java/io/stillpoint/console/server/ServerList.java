package io.stillpoint.console.server;

import static io.stillpoint.console.command.Services.require;

import io.stillpoint.console.command.CommandException;
import io.stillpoint.console.command.CommandName;
import io.stillpoint.console.command.ReadOnlyCommand;
import io.stillpoint.console.command.ShellCommand;
import io.stillpoint.console.output.Formats;
import io.stillpoint.console.output.OutputFormat;
import io.stillpoint.console.output.TextTable;
import io.stillpoint.engine.admin.Servers;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ServiceScope;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** Lists the servers of the deployment. */
@Component(service = ShellCommand.class, scope = ServiceScope.PROTOTYPE, enabled = false)
@CommandName("server:list")
@Command(
    header = "Lists the servers that share the metadata store.",
    description = "--json adds the version of every bundle, and the findings of the health checks.",
    footer = "  server:list --json")
public final class ServerList extends ReadOnlyCommand {
  @Reference volatile Optional<Servers> serverService;

  @Mixin OutputFormat output;

  @Override
  protected String execute() {
    KnownServers known = KnownServers.read(require(serverService));
    String list = output.render(known.servers(), ServerList::format);
    if (known.problem().isPresent()) {
      throw CommandException.failedWithOutput(list, known.problem().get());
    }
    return list;
  }

  private static String format(List<Servers.Summary> servers) {
    TextTable text =
        new TextTable("ID", "HOST", "ADDRESS", "VERSION", "HEALTH", "LAST CONTACT", "BUNDLES");
    for (Servers.Summary server : servers) {
      text.row(
          server.id() + (server.self() ? "*" : ""),
          server.host(),
          server.address(),
          server.version(),
          server.health().name(),
          Formats.time(server.lastContact()),
          server.self()
              ? Formats.count(server.bundles().size())
              : differences(servers.get(0).bundles(), server.bundles()));
    }
    return text.toString();
  }

  private static String differences(Map<String, String> own, Map<String, String> other) {
    List<String> different =
        Stream.concat(own.keySet().stream(), other.keySet().stream())
            .distinct()
            .filter(name -> !Objects.equals(own.get(name), other.get(name)))
            .map(name -> name + " " + other.getOrDefault(name, "missing"))
            .toList();
    return different.isEmpty() ? "same" : Formats.names(different);
  }
}
