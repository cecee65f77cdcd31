package io.stillpoint.console.backend;

import static io.stillpoint.console.command.Services.Provider.PLUGIN_MANAGER;
import static io.stillpoint.console.command.Services.require;

import io.stillpoint.console.command.CommandException;
import io.stillpoint.console.command.CommandName;
import io.stillpoint.console.command.ReadOnlyCommand;
import io.stillpoint.console.command.ShellCommand;
import io.stillpoint.console.output.Formats;
import io.stillpoint.console.output.OutputFormat;
import io.stillpoint.console.output.TextTable;
import io.stillpoint.engine.admin.AdminException;
import io.stillpoint.engine.admin.BackendDetails;
import io.stillpoint.engine.admin.BackendSummary;
import io.stillpoint.engine.admin.BackendSummary.Status;
import io.stillpoint.engine.admin.Backends;
import io.stillpoint.engine.admin.ChangeGuard;
import io.stillpoint.plugins.BackendBundle;
import io.stillpoint.plugins.BackendBundle.ConfiguredInstance;
import io.stillpoint.plugins.BackendBundles;
import io.stillpoint.plugins.BundleState;
import io.stillpoint.plugins.Owner;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ServiceScope;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** Diagnoses an instance, including one that is configured but never registered with the engine. */
@Component(service = ShellCommand.class, scope = ServiceScope.PROTOTYPE, enabled = false)
@CommandName("instance:diag")
@Command(
    header = "Explains why an instance is not serving and what to do.",
    footer = "  instance:diag local")
public final class InstanceDiag extends ReadOnlyCommand {
  @Reference volatile Optional<Backends> backendService;
  @Reference volatile Optional<BackendBundles> bundleService;
  @Reference volatile Optional<ChangeGuard> guardService;

  @Parameters(paramLabel = "INSTANCE", description = "The instance to diagnose.")
  String instance;

  @Mixin OutputFormat output;

  /**
   * The findings, for display. Configuration values are left out because they may be secrets.
   *
   * @param status lists the status of each service that claims the instance name
   */
  record Diagnosis(
      String instance,
      String status,
      Optional<String> reason,
      Optional<String> primary,
      List<String> warnings,
      String bundle,
      Optional<ConfiguredInstance> configuration,
      List<String> componentProblems,
      String nextStep) {}

  @Override
  protected String execute() {
    List<BackendSummary> registered =
        require(backendService).list().stream()
            .filter(row -> row.instance().equals(instance))
            .toList();
    return output.render(
        diagnose(require(bundleService, PLUGIN_MANAGER), registered), InstanceDiag::format);
  }

  /** {@code registered} has several elements if several services claim the instance name. */
  private Diagnosis diagnose(BackendBundles bundles, List<BackendSummary> registered) {
    List<Status> statuses =
        registered.isEmpty()
            ? List.of(Status.ABSENT)
            : registered.stream().map(BackendSummary::status).toList();
    String status = Formats.names(statuses.stream().map(Status::name).toList());
    Optional<String> reason =
        registered.stream().flatMap(each -> each.reason().stream()).findFirst();
    Optional<BackendDetails> details =
        statuses.contains(Status.SERVING) ? describe() : Optional.empty();
    Optional<String> primary = details.flatMap(BackendDetails::primary);
    List<String> warnings = details.map(BackendDetails::warnings).orElse(List.of());
    String advice = reason.isEmpty() ? adviceWhileServing(warnings) : adviceForProblem(statuses);
    for (BackendBundle backend : bundles.all()) {
      for (ConfiguredInstance configured : bundles.configured(backend)) {
        if (configured.instance().equals(instance)) {
          List<String> problems = bundles.unsatisfied(backend, configured.pid());
          return new Diagnosis(
              instance,
              status,
              reason,
              primary,
              warnings,
              backend.title() + ", " + backend.state(),
              Optional.of(configured),
              problems,
              registered.isEmpty() ? adviceForAbsentInstance(backend, problems) : advice);
        }
      }
    }
    if (registered.isEmpty()) {
      throw unknownInstance(bundles);
    }
    return new Diagnosis(
        instance,
        status,
        reason,
        primary,
        warnings,
        registered.get(0).bundle(),
        Optional.empty(),
        List.of(),
        advice);
  }

  /** Returns empty if the instance has stopped since it was listed. */
  private Optional<BackendDetails> describe() {
    try {
      return Optional.of(require(backendService).describe(instance));
    } catch (AdminException e) {
      return Optional.empty();
    }
  }

  private static String adviceWhileServing(List<String> warnings) {
    return warnings.isEmpty()
        ? "None. The instance is serving."
        : "Follow the warnings above. Each ends when its cause does.";
  }

  private static String adviceForProblem(List<Status> statuses) {
    return statuses.equals(List.of(Status.REFUSED))
        ? "Follow the reason above. Changed settings apply without a restart."
        : "If this lasts, fix the cause above. The server retries automatically, also when the settings change.";
  }

  private static String adviceForAbsentInstance(
      BackendBundle backend, List<String> componentProblems) {
    if (backend.state() == BundleState.UNRESOLVED) {
      return "The bundle requires a missing package. See log/stillpoint.log for its name.";
    }
    if (!backend.isActive()) {
      return "Run backend:start " + backend.backend() + ".";
    }
    return componentProblems.isEmpty()
        ? "The bundle is running but did not register the instance. See log/stillpoint.log."
        : "Fix the configuration, or fix the bundle and run backend:update. See log/stillpoint.log for details.";
  }

  private CommandException unknownInstance(BackendBundles bundles) {
    Optional<String> forbidden = guardService.flatMap(guard -> guard.openingProblem(instance));
    if (forbidden.isPresent()) {
      return CommandException.failed(forbidden.get());
    }
    Optional<ConfiguredInstance> configured =
        bundles.withoutBundle().stream()
            .filter(each -> each.instance().equals(instance))
            .findFirst();
    String problem =
        configured
            .map(Instances::missingBackendMessage)
            .orElse(
                "Instance '%s' is not configured. Run instance:add, or create etc/<bundle>-<label>.cfg with the line instance=%s."
                    .formatted(instance, instance));
    if (configured.isPresent() && configured.get().file().isEmpty()) {
      return CommandException.failed(problem);
    }
    String prefixes =
        bundles.all().stream()
            .map(backend -> backend.pid() + "-")
            .sorted()
            .collect(Collectors.joining(" or "));
    return CommandException.failed(problem + " File names must begin with " + prefixes + ".");
  }

  private static String format(Diagnosis diagnosis) {
    TextTable fields =
        TextTable.fields()
            .field("Instance", diagnosis.instance())
            .field("Status", diagnosis.status())
            .field("Reason", diagnosis.reason())
            .field("Primary", diagnosis.primary());
    diagnosis.warnings().forEach(warning -> fields.field("Warning", warning));
    fields.field("Bundle", diagnosis.bundle());
    diagnosis
        .configuration()
        .ifPresent(configured ->
            fields
                .field("Configuration", configured.pid())
                .field(
                    "Owner",
                    configured
                        .owner()
                        .filter(owner -> owner.kind() != Owner.Kind.FILE)
                        .map(Owner::name))
                .field("File", configured.file())
                .field("Configured keys", String.join(", ", configured.keys())));
    return fields
        .field("Component problems", String.join(" ", diagnosis.componentProblems()))
        .field("Next step", diagnosis.nextStep())
        .toString();
  }
}
