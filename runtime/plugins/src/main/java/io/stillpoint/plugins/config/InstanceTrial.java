package io.stillpoint.plugins.config;

import io.stillpoint.api.coordination.CoordinationStore;
import io.stillpoint.api.snapshot.SnapshotEngine;
import io.stillpoint.api.storage.StorageEngine;
import io.stillpoint.engine.admin.AdminException;
import io.stillpoint.engine.admin.ChangeGuard;
import io.stillpoint.engine.admin.CompatibilityResult;
import io.stillpoint.engine.admin.InstanceChecks;
import java.io.IOException;
import java.util.Optional;
import org.osgi.framework.BundleContext;
import org.osgi.framework.Constants;
import org.osgi.framework.FrameworkUtil;
import org.osgi.framework.ServiceReference;
import org.osgi.service.cm.Configuration;

/** A temporary instance that tries new settings beside the running one. Not thread-safe. */
final class InstanceTrial implements AutoCloseable {
  /** How far a trial goes. */
  enum Depth {
    /** The backend only parses the settings. */
    VALIDATE,
    /** The backend also connects, and the engine verifies that the database is the right one. */
    CONNECT
  }

  /** What a trial has shown so far. */
  sealed interface Result {
    /** The instance may move to the new settings. */
    record Passed() implements Result {}

    /** The backend has said nothing yet. */
    record Silent() implements Result {}

    /** The backend cannot connect, and keeps trying. */
    record Unreachable(String reason) implements Result {}

    /** The backend has connected, but the engine cannot judge the database now. */
    record Unverified(String reason) implements Result {}

    /** The settings are wrong. */
    record Rejected(String reason) implements Result {}
  }

  private final Configurations configurations;
  private final ChangeGuard guard;
  private final String instance;
  private final Depth depth;
  private final Configuration configuration;

  InstanceTrial(
      Configurations configurations, ChangeGuard guard, Definition definition, Depth depth)
      throws IOException {
    this.configurations = configurations;
    this.guard = guard;
    this.depth = depth;
    instance = definition.instance();
    configuration = configurations.startTrial(definition, depth == Depth.VALIDATE);
  }

  Depth depth() {
    return depth;
  }

  /** Blocks only while the engine verifies the database. */
  Result check() {
    // Before the problem is read, because a backend publishes that first.
    Optional<StorageService> storage = find(StorageEngine.class).map(StorageService::new);
    Optional<String> invalid = configurations.problem(configuration.getPid());
    if (invalid.isPresent()) {
      return new Result.Rejected(invalid.get());
    }
    if (storage.isEmpty()) {
      return new Result.Silent();
    }
    if (depth == Depth.VALIDATE) {
      return new Result.Passed();
    }
    if (storage.get().reportsServing()) {
      return verify(storage.get());
    }
    return storage
        .get()
        .reason()
        .<Result>map(Result.Unreachable::new)
        .orElseGet(Result.Silent::new);
  }

  private Result verify(StorageService storage) {
    BundleContext context = configurations.context();
    Optional<ServiceReference<CoordinationStore>> store = find(CoordinationStore.class);
    try {
      return guard
          .verify(
              instance,
              storage.location(),
              context.getService(storage.reference()),
              store.map(context::getService).orElse(null))
          .<Result>map(Result.Rejected::new)
          .orElseGet(Result.Passed::new);
    } catch (AdminException e) {
      return new Result.Unverified("The database cannot be verified yet: " + e.getMessage());
    } finally {
      context.ungetService(storage.reference());
      store.ifPresent(context::ungetService);
    }
  }

  /** Runs the compatibility check on a trial that has connected and passed. Blocks. */
  CompatibilityResult checkCompatibility(InstanceChecks checks) {
    BundleContext context = configurations.context();
    ServiceReference<StorageEngine> storage = find(StorageEngine.class).orElse(null);
    if (storage == null) {
      return new CompatibilityResult.Incomplete("the backend has stopped.");
    }
    Optional<ServiceReference<SnapshotEngine>> snapshots = find(SnapshotEngine.class);
    try {
      return checks.checkTrial(
          context.getService(storage),
          snapshots.map(context::getService).orElse(null),
          FrameworkUtil.asMap(storage.getProperties()));
    } finally {
      context.ungetService(storage);
      snapshots.ifPresent(context::ungetService);
    }
  }

  private <S> Optional<ServiceReference<S>> find(Class<S> type) {
    return configurations
        .services(type, "(" + Constants.SERVICE_PID + "=" + configuration.getPid() + ")")
        .stream()
        .findAny();
  }

  @Override
  public void close() throws IOException {
    configuration.delete();
  }
}
