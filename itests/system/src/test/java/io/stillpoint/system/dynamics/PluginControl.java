package io.stillpoint.system.dynamics;

import io.stillpoint.system.FelixServer;
import io.stillpoint.system.ServiceHandle;
import java.nio.file.Path;
import java.util.List;

/** Changes plugins as the commands do, and returns each {@code PluginChange}. */
record PluginControl(FelixServer server) {
  private static final String PACKAGE = "io.stillpoint.plugins.";

  ServiceHandle install(Path jar) {
    return change("install", source(jar), false);
  }

  ServiceHandle update(Path jar) {
    return change(
        "update", source(jar), rollouts().newRecord(PACKAGE + "Consent", false, false), false);
  }

  ServiceHandle rollBack(String backend) {
    return change("rollBack", backend, false, false);
  }

  ServiceHandle uninstall(String backend) {
    return change("uninstall", backend, false, false);
  }

  ServiceHandle uninstallHere(String backend) {
    return change("uninstall", backend, false, true);
  }

  void stop(String backend) {
    ServiceHandle.of(server.context(), PACKAGE + "Plugins").call("stop", backend);
  }

  private Object source(Path jar) {
    return rollouts().newRecord(PACKAGE + "JarSource", jar.toString(), "", List.of());
  }

  private ServiceHandle change(String method, Object... arguments) {
    return rollouts()
        .callFor(PACKAGE + "PluginRollouts$Started", method, arguments)
        .callFor(PACKAGE + "PluginChange", "change");
  }

  private ServiceHandle rollouts() {
    return ServiceHandle.of(server.context(), PACKAGE + "PluginRollouts");
  }
}
