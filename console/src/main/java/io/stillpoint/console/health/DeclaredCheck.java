package io.stillpoint.console.health;

import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import org.apache.felix.hc.api.HealthCheck;
import org.apache.felix.hc.api.Result;
import org.osgi.service.component.runtime.dto.ComponentDescriptionDTO;

/**
 * A health check that a running bundle declares as a component. It has no service while one of its
 * references is missing, and must then fail instead of vanishing.
 */
record DeclaredCheck(String name, List<String> tags) {
  /** Selects the checks among components, except those that wait to be configured or enabled. */
  static List<DeclaredCheck> among(Collection<ComponentDescriptionDTO> components) {
    return components.stream()
        .filter(each -> Arrays.asList(each.serviceInterfaces).contains(HealthCheck.class.getName()))
        .filter(each -> each.defaultEnabled && !each.configurationPolicy.equals("require"))
        .filter(each -> each.properties.containsKey(HealthCheck.NAME))
        .map(each -> of(each.properties))
        .toList();
  }

  private static DeclaredCheck of(Map<String, Object> properties) {
    Object tags = properties.getOrDefault(HealthCheck.TAGS, new String[0]);
    return new DeclaredCheck(
        String.valueOf(properties.get(HealthCheck.NAME)),
        tags instanceof String[] several ? List.of(several) : List.of(String.valueOf(tags)));
  }

  CheckResult notRunning() {
    return CheckResult.of(
        name,
        Result.Status.CRITICAL,
        "The check cannot run, because a part of the server is not running."
            + " See log/stillpoint.log in the data folder.");
  }
}
