package io.stillpoint.plugins;

import java.util.ArrayList;
import java.util.List;
import org.osgi.service.component.runtime.dto.ComponentConfigurationDTO;
import org.osgi.service.component.runtime.dto.UnsatisfiedReferenceDTO;

/** Explains why a Declarative Services component is inactive. */
final class ComponentDiagnostics {
  private ComponentDiagnostics() {}

  static boolean usesConfiguration(ComponentConfigurationDTO component, String pid) {
    // The property is a string for one PID and a list for several.
    Object pids = component.properties.get("service.pid");
    return pids instanceof List<?> list ? list.contains(pid) : pid.equals(pids);
  }

  static List<String> problems(ComponentConfigurationDTO component) {
    String name = component.description.name;
    List<String> problems = new ArrayList<>();
    if (component.state == ComponentConfigurationDTO.UNSATISFIED_CONFIGURATION) {
      problems.add("The component " + name + " has no configuration.");
    } else if (component.state == ComponentConfigurationDTO.UNSATISFIED_REFERENCE) {
      for (UnsatisfiedReferenceDTO reference : component.unsatisfiedReferences) {
        problems.add(
            "The component "
                + name
                + " waits for a service for its reference '"
                + reference.name
                + "'"
                + (reference.target == null ? "." : ", target " + reference.target + "."));
      }
    } else if (component.state == ComponentConfigurationDTO.FAILED_ACTIVATION) {
      // The full stack trace is in the log.
      problems.add(
          "The component "
              + name
              + " failed: "
              + component.failure.lines().findFirst().orElse("?"));
    }
    return problems;
  }
}
