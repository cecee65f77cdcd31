package io.stillpoint.plugins;

import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import org.osgi.framework.Bundle;
import org.osgi.service.component.runtime.dto.ComponentConfigurationDTO;
import org.osgi.service.component.runtime.dto.ComponentDescriptionDTO;
import org.osgi.service.component.runtime.dto.UnsatisfiedReferenceDTO;

/** Explains why a Declarative Services component is inactive. */
final class ComponentDiagnostics {
  private static final String CAUSED_BY = "Caused by: ";

  /** Drivers often quote a connection string in their errors. */
  private static final Pattern CREDENTIALS =
      Pattern.compile("(?<=://)\\S+(?=@)|(?<=password=)[^\\s&;]+", Pattern.CASE_INSENSITIVE);

  private ComponentDiagnostics() {}

  static boolean usesConfiguration(ComponentConfigurationDTO component, String pid) {
    // The property is a string for one PID and a list for several.
    Object pids = component.properties.get("service.pid");
    return pids instanceof List<?> list ? list.contains(pid) : pid.equals(pids);
  }

  static List<String> problems(ComponentConfigurationDTO component) {
    String name = component.description.name;
    List<String> problems = new ArrayList<>();
    switch (component.state) {
      case ComponentConfigurationDTO.UNSATISFIED_CONFIGURATION ->
          problems.add("The component " + name + " has no configuration.");
      case ComponentConfigurationDTO.UNSATISFIED_REFERENCE -> {
        for (UnsatisfiedReferenceDTO reference : component.unsatisfiedReferences) {
          problems.add(
              "The component "
                  + name
                  + " waits for a service for its reference '"
                  + reference.name
                  + "'"
                  + (reference.target == null ? "." : ", target " + reference.target + "."));
        }
      }
      case ComponentConfigurationDTO.FAILED_ACTIVATION ->
          // The full stack trace is in the log.
          problems.add("The component " + name + " failed: " + rootCause(component.failure));
      default -> {}
    }
    return problems;
  }

  /** Checks that a component's class can be linked. The runtime does not record that failure. */
  static Optional<String> linkageProblem(Bundle bundle, ComponentDescriptionDTO component) {
    try {
      // Resolves the types that the class refers to, without running its code.
      var _ = bundle.loadClass(component.implementationClass).getDeclaredMethods();
      return Optional.empty();
    } catch (ClassNotFoundException | LinkageError e) {
      StringWriter trace = new StringWriter();
      e.printStackTrace(new PrintWriter(trace));
      return Optional.of(
          "The component " + component.name + " failed: " + rootCause(trace.toString()));
    }
  }

  /**
   * Describes the innermost cause in a printed stack trace, which is all that the runtime keeps.
   */
  static String rootCause(String stackTrace) {
    String cause =
        stackTrace
            .lines()
            .reduce((outer, line) ->
                line.startsWith(CAUSED_BY) ? line.substring(CAUSED_BY.length()) : outer)
            .orElse("unknown cause");
    String advice =
        cause.startsWith(ClassNotFoundException.class.getName())
            ? ". Embed the jar that contains this class in the bundle."
            : "";
    return CREDENTIALS.matcher(cause).replaceAll("***") + advice;
  }
}
