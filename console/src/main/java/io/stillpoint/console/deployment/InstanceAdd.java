package io.stillpoint.console.deployment;

import static io.stillpoint.console.command.Services.require;

import io.stillpoint.console.command.CommandName;
import io.stillpoint.console.command.ShellCommand;
import io.stillpoint.console.job.RolloutOption;
import io.stillpoint.plugins.SharedConfiguration.Edit;
import io.stillpoint.server.config.DatabaseSettings;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.ServiceScope;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Adds a shared instance. */
@Component(service = ShellCommand.class, scope = ServiceScope.PROTOTYPE, enabled = false)
@CommandName("instance:add")
@Command(
    header = "Adds a backend instance to all servers.",
    description =
        "Tests the connection before anything is saved. The URL is that of the server's option --database, and must not contain a password. Each server resolves the references to secrets by itself.",
    footer = {
      "  instance:add main postgres://app@db.example.org/tables password=env:PG",
      "  instance:add main --backend postgres host=db.example.org database=tables user=app password=env:PG"
    })
public final class InstanceAdd extends ConfigurationCommand {
  private static final String NEEDS_URL_OR_BACKEND =
      "Give the name, and then either one URL or --backend.";

  @Parameters(index = "0", paramLabel = "NAME", description = "The instance's name.")
  String name;

  @Parameters(
      index = "1..*",
      paramLabel = "URL|KEY=VALUE",
      description =
          "The database's URL, unless --backend is given. Then settings, as instance:help lists them.")
  List<String> settings = new ArrayList<>();

  @Option(
      names = "--backend",
      paramLabel = "BACKEND",
      description = "An installed backend, in place of a URL.")
  @Nullable String backend;

  @Mixin RolloutOption rollout;

  @Override
  protected void checkArguments() {
    database();
  }

  @Override
  protected String execute() {
    DatabaseSettings database = database();
    Map<String, String> values = new HashMap<>(database.settings());
    values.remove(DatabaseSettings.INSTANCE, name);
    String job =
        configuration()
            .addInstance(
                name, database.backend(), new Edit(values, List.of(), invoker().isRemote()));
    return "Added the instance '" + name + "'. " + rollout.follow(require(jobService), job);
  }

  private DatabaseSettings database() {
    if (backend != null) {
      rejectUrls(List.of(name, backend));
      rejectUrls(settings);
      return new DatabaseSettings(backend, edit(settings, List.of()).set());
    } else if (settings.isEmpty()) {
      throw usageError(NEEDS_URL_OR_BACKEND);
    }
    List<String> afterUrl = settings.subList(1, settings.size());
    rejectUrls(List.of(name));
    rejectUrls(afterUrl);
    DatabaseSettings database;
    try {
      database =
          DatabaseSettings.parse(settings.get(0), "password=")
              .with(edit(afterUrl, List.of()).set());
    } catch (IllegalArgumentException e) {
      throw usageError("Without --backend, a URL follows the name. It " + e.getMessage() + ".");
    }
    if (!database.settings().getOrDefault(DatabaseSettings.INSTANCE, name).equals(name)) {
      throw usageError("The URL names another instance. Remove its parameter 'instance'.");
    }
    return database;
  }

  /** A URL in the wrong place would be audited, although nothing has looked for its password. */
  private void rejectUrls(List<String> arguments) {
    if (arguments.stream().anyMatch(argument -> argument.split("=", 2)[0].contains("://"))) {
      throw usageError(NEEDS_URL_OR_BACKEND);
    }
  }
}
