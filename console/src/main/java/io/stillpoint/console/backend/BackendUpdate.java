package io.stillpoint.console.backend;

import static io.stillpoint.console.command.Services.Provider.PLUGIN_MANAGER;
import static io.stillpoint.console.command.Services.require;

import io.stillpoint.console.command.CommandException;
import io.stillpoint.console.command.CommandName;
import io.stillpoint.console.command.ShellCommand;
import io.stillpoint.engine.admin.Permission;
import io.stillpoint.plugins.Consent;
import io.stillpoint.plugins.JarSource;
import io.stillpoint.plugins.PluginRollouts;
import io.stillpoint.plugins.Plugins;
import java.util.Optional;
import java.util.Set;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ServiceScope;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Replaces a backend bundle in the running servers. */
@Component(service = ShellCommand.class, scope = ServiceScope.PROTOTYPE, enabled = false)
@CommandName("backend:update")
@Command(
    header = "Updates a backend bundle on all servers, one at a time.",
    description =
        "New requests wait during the update, and none fails if those in flight finish within 5 seconds. Open snapshots are closed. If the new bundle does not work, the old one is restored. The first server serves for rollout.canaryMillis before the next one changes. The update takes the place of a running or halted rollout of the same bundle.",
    footer = {
      "  backend:update ./acme-1.1.jar",
      "  backend:update sqlite",
      "  backend:update postgres --upgrade-schema",
      "  backend:update acme --unpin"
    })
public final class BackendUpdate extends PluginCommand {

  @Reference volatile Optional<Plugins> pluginService;

  @Parameters(
      paramLabel = "BACKEND",
      description =
          JarOptions.LOCATIONS
              + " Or, for only this server, the name of a backend whose jar was replaced in place, or that waits for --upgrade-schema.")
  String backendOrJar;

  @Option(names = "--discard", description = "Proceed even if in-memory tables will be lost.")
  boolean discard;

  @Option(
      names = "--upgrade-schema",
      description = "Accept a higher schema version, which cannot be rolled back.")
  boolean upgradeSchema;

  @Option(
      names = "--unpin",
      description = "End this server's pin, and return to the owner's version.")
  boolean unpin;

  @Mixin JarOptions jar;

  @Override
  PluginRollouts.Started start(PluginRollouts plugins) {
    boolean isJar =
        backendOrJar.contains("/")
            || backendOrJar.endsWith(".jar")
            || JarSource.isDownload(backendOrJar)
            || invoker().upload() != null;
    if (!isJar && jar.sha256 != null) {
      throw CommandException.usageError(
          "--sha256 checks a jar, so give its path instead of the backend's name.");
    }
    if (unpin && (isJar || local)) {
      throw CommandException.usageError("--unpin takes a backend's name, and excludes --local.");
    }
    Consent consent = new Consent(discard, upgradeSchema);
    if (isJar) {
      return plugins.update(jar.source(backendOrJar, invoker()), consent, local);
    }
    Plugins server = require(pluginService, PLUGIN_MANAGER);
    return new PluginRollouts.Started(
        unpin ? server.unpin(backendOrJar, consent) : server.reload(backendOrJar, consent),
        Optional.empty());
  }

  @Override
  protected Set<Permission> requiredGrants() {
    return JarOptions.requiredGrants(backendOrJar, invoker());
  }
}
