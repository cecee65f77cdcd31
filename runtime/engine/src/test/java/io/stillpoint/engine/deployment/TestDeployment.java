package io.stillpoint.engine.deployment;

import io.stillpoint.engine.EngineService;
import io.stillpoint.engine.backend.BackendVersions;
import io.stillpoint.engine.backend.settings.EngineSettings;
import io.stillpoint.engine.backend.settings.SettingsSource;
import io.stillpoint.engine.catalog.CatalogContents;
import io.stillpoint.engine.catalog.DefinitionCache;
import io.stillpoint.engine.catalog.NameRegistry;
import io.stillpoint.engine.catalog.PlacementRules;
import io.stillpoint.engine.catalog.TableSizes;
import io.stillpoint.engine.changelog.ChangeLogs;
import io.stillpoint.engine.dynamodb.auth.Authenticator;
import io.stillpoint.engine.job.TableWatcher;
import io.stillpoint.engine.table.backfill.BackfillJobs;
import io.stillpoint.engine.table.lifecycle.ControlPlane;
import io.stillpoint.engine.table.lifecycle.TableLifecycle;
import io.stillpoint.engine.table.lifecycle.TransitionScheduler;
import io.stillpoint.engine.table.recovery.Inventory;
import io.stillpoint.engine.table.recovery.RestoreMonitor;
import io.stillpoint.engine.table.ttl.ExpiryService;
import io.stillpoint.engine.testing.Components;
import io.stillpoint.engine.testing.TestDirectory;
import io.stillpoint.engine.time.EngineClock;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Supplier;

/** Wires one server's components, and names those of the deployment and catalog layers. */
public final class TestDeployment extends Components {
  /** The control plane starts last and stops first, because it gives the others their work. */
  private static final List<Class<? extends AutoCloseable>> BACKGROUND =
      List.of(
          TimelineMonitor.class,
          RestoreMonitor.class,
          TableWatcher.class,
          ChangeLogs.class,
          ExpiryService.class,
          TableSizes.class,
          BackfillJobs.class,
          TableLifecycle.class,
          TransitionScheduler.class,
          ControlPlane.class);

  public final LocalState state;
  public final KnownDatabases databases;
  public final DeploymentId id;
  public final IdentityFindings identityFindings;
  public final HomeLocator homeLocator;
  public final Metadata metadata;
  public final ServerRegistry servers;
  public final NameRegistry registry;
  public final InstanceContents contents;
  public final Timelines timelines;
  public final OwnershipGuard guard;
  public final KnownTimelines knownTimelines;
  public final InstanceVerifier verifier;
  public final DefinitionCache definitions;
  public final PlacementRules placementRules;
  public final Inventory inventory;
  final InstanceProbes probes;
  final VersionGate gate;
  volatile BackendVersions versions = BackendVersions.NONE;

  private TestDeployment(TestDirectory backends, HomeName homeName, Path path) {
    super(backends);
    put(HomeName.class, homeName);
    put(SettingsSource.class, new SettingsSource(EngineSettings.DEFAULT));
    put(ServerFolder.class, path == null ? ServerFolder.none() : ServerFolder.at(path));
    put(BackendVersions.class, instance -> versions.fingerprint(instance));
    contents = put(InstanceContents.class, get(CatalogContents.class));
    state = get(LocalState.class);
    databases = get(KnownDatabases.class);
    id = get(DeploymentId.class);
    identityFindings = get(IdentityFindings.class);
    homeLocator = get(HomeLocator.class);
    metadata = get(Metadata.class);
    servers = get(ServerRegistry.class);
    registry = get(NameRegistry.class);
    timelines = get(Timelines.class);
    guard = get(OwnershipGuard.class);
    knownTimelines = get(KnownTimelines.class);
    verifier = get(InstanceVerifier.class);
    definitions = get(DefinitionCache.class);
    placementRules = get(PlacementRules.class);
    inventory = get(Inventory.class);
    probes = get(InstanceProbes.class);
    gate = get(VersionGate.class);
  }

  /** Lets data expire by the wall clock, for a server that has never had a metadata store. */
  public void deleteByWallClock() {
    put(
        DeletionClock.class,
        new DeletionClock(
            /* development= */ true, get(EngineClock.class), metadata, servers, timelines, state));
  }

  /** Starts the background work on tables. */
  public ControlPlane startBackgroundWork() {
    BACKGROUND.forEach(this::get);
    return get(ControlPlane.class);
  }

  /** Stops the background work on tables, while requests are still served. */
  public void stopBackgroundWork() {
    for (int i = BACKGROUND.size() - 1; i >= 0; i--) {
      close(get(BACKGROUND.get(i)));
    }
  }

  /** Starts the request path, without authentication. */
  public EngineService startEngine(SettingsSource settings) {
    put(SettingsSource.class, settings);
    put(Authenticator.class, Authenticator.NONE);
    return get(EngineService.class);
  }

  /** Wires a server that has no data folder. */
  public static TestDeployment on(TestDirectory backends, Supplier<String> home) {
    return new TestDeployment(backends, new HomeName(home, moved -> {}), null);
  }

  /** Wires a server that follows a move of the metadata store. */
  public static TestDeployment on(TestDirectory backends, SettingsSource settings, Path folder) {
    return new TestDeployment(backends, new HomeName(settings), folder);
  }
}
