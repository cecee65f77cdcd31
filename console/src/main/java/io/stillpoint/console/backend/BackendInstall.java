package io.stillpoint.console.backend;

import io.stillpoint.console.command.CommandName;
import io.stillpoint.console.command.ShellCommand;
import io.stillpoint.engine.admin.Permission;
import io.stillpoint.plugins.PluginRollouts;
import java.util.Set;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.ServiceScope;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** Installs a backend bundle into the running servers. */
@Component(service = ShellCommand.class, scope = ServiceScope.PROTOTYPE, enabled = false)
@CommandName("backend:install")
@Command(
    header = "Installs and starts a backend bundle on all servers.",
    description =
        "Waits up to 10 seconds for the bundle's instances. Nothing else restarts. A jar that is untrusted or has unmet requirements is rejected without changing anything.",
    footer = {
      "  backend:install ./acme-1.0.jar",
      "  backend:install mvn:com.acme/acme-backend/1.0"
    })
public final class BackendInstall extends PluginCommand {
  @Parameters(paramLabel = "JAR", description = JarOptions.LOCATIONS)
  String location;

  @Mixin JarOptions jar;

  @Override
  PluginRollouts.Started start(PluginRollouts plugins) {
    return plugins.install(jar.source(location, invoker()), local);
  }

  @Override
  protected Set<Permission> requiredGrants() {
    return JarOptions.requiredGrants(location, invoker());
  }
}
