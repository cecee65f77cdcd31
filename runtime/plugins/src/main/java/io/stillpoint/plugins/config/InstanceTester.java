package io.stillpoint.plugins.config;

import io.stillpoint.api.storage.Deadline;
import io.stillpoint.engine.admin.ChangeGuard;
import io.stillpoint.engine.admin.InstanceChecks;
import io.stillpoint.engine.admin.InstanceControl;
import io.stillpoint.plugins.config.InstanceTrial.Depth;
import io.stillpoint.plugins.config.InstanceTrial.Result;
import io.stillpoint.support.concurrent.Backoff;
import io.stillpoint.support.concurrent.Failures;
import io.stillpoint.support.concurrent.Retry;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import org.osgi.framework.BundleContext;
import org.osgi.service.cm.ConfigurationAdmin;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;

/** Tries the settings of an instance before a command saves them. Thread-safe. */
@Component(service = InstanceTester.class)
public final class InstanceTester {
  private static final Duration TIMEOUT = Duration.ofSeconds(60);
  private static final Retry POLL =
      Retry.onResult().withBackoff(new Backoff(Duration.ofMillis(5), Duration.ofMillis(10)));

  private final Configurations configurations;
  private final InstanceControl engine;
  private final ChangeGuard guard;
  private final InstanceChecks checks;

  @Activate
  public InstanceTester(
      BundleContext context,
      @Reference ConfigurationAdmin admin,
      @Reference InstanceControl engine,
      @Reference ChangeGuard guard,
      @Reference InstanceChecks checks) {
    this.checks = checks;
    configurations = new Configurations(context, admin);
    this.engine = engine;
    this.guard = guard;
  }

  /**
   * Returns why settings do not work. Connects unless the running instance has its database to
   * itself. Blocks.
   */
  public Optional<String> findProblem(Definition definition) {
    String name = definition.instance();
    Optional<String> forbidden = guard.isHome(name) ? Optional.empty() : guard.openingProblem(name);
    if (forbidden.isPresent()) {
      return forbidden;
    }
    Depth depth =
        serving(name).map(StorageService::canOverlap).orElse(true) ? Depth.CONNECT : Depth.VALIDATE;
    try (InstanceTrial trial = new InstanceTrial(configurations, guard, definition, depth)) {
      Result result =
          POLL.callUntil(
              Deadline.after(TIMEOUT), trial::check, each -> !(each instanceof Result.Silent));
      return result instanceof Result.Passed && depth == Depth.CONNECT
          ? trial.checkCompatibility(checks).problem(name)
          : problemOf(name, result);
    } catch (IOException e) {
      return Optional.of(Failures.message(e));
    }
  }

  private Optional<String> problemOf(String name, Result result) {
    return switch (result) {
      case Result.Rejected rejected -> Optional.of(rejected.reason());
      case Result.Unreachable unreachable -> Optional.of(unreachable.reason());
      case Result.Unverified unverified -> {
        // The rest of the check needs the metadata store. The engine makes it before it admits the
        // home.
        boolean homeIsDown = guard.isHome(name) && serving(name).isEmpty();
        yield homeIsDown ? Optional.empty() : Optional.of(unverified.reason());
      }
      case Result.Passed _ -> Optional.empty();
      default -> Optional.of("It did not connect in " + TIMEOUT.toSeconds() + " s.");
    };
  }

  private Optional<StorageService> serving(String name) {
    return configurations.storage(name).filter(service -> service.isServedBy(engine));
  }
}
