package io.stillpoint.engine.deployment;

import io.stillpoint.engine.backend.BackendDirectory;
import io.stillpoint.engine.backend.BackendVersions;
import io.stillpoint.engine.backend.SnapshotDirectory;
import io.stillpoint.engine.backend.settings.SettingsSource;
import io.stillpoint.engine.catalog.CatalogContents;
import io.stillpoint.engine.catalog.DefinitionCache;
import io.stillpoint.engine.catalog.NameRegistry;
import io.stillpoint.engine.catalog.PlacementRules;
import io.stillpoint.engine.table.recovery.Inventory;
import java.nio.file.Path;
import java.util.function.Supplier;

/** Wires one server's components of the deployment and catalog layers, as Felix does. */
public final class TestDeployment {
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

  private TestDeployment(BackendDirectory backends, HomeName homeName, Path path) {
    ServerFolder folder = path == null ? ServerFolder.none() : ServerFolder.at(path);
    state = new LocalState(folder);
    databases = new KnownDatabases(state);
    homeLocator = new HomeLocator(backends, homeName, databases, folder);
    metadata = new Metadata(backends, homeName, homeLocator);
    servers = new ServerRegistry(backends, metadata, folder, state, databases);
    id = new DeploymentId(backends, metadata, databases);
    registry = new NameRegistry(metadata, databases);
    contents = new CatalogContents(metadata, registry);
    guard = new OwnershipGuard(backends, homeName, state, databases);
    timelines = new Timelines(backends, metadata, servers, contents, folder, state, guard);
    knownTimelines = new KnownTimelines(backends, timelines);
    probes = new InstanceProbes(backends, new SnapshotDirectory(backends), metadata);
    gate = new VersionGate(backends, instance -> versions.fingerprint(instance), probes, state);
    verifier =
        new InstanceVerifier(
            backends, metadata, databases, homeLocator, timelines, contents, guard, gate);
    identityFindings = new IdentityFindings(backends, homeName, state, databases, homeLocator);
    definitions = new DefinitionCache();
    placementRules = new PlacementRules(backends, metadata, servers, timelines);
    inventory = new Inventory(backends, metadata, registry, definitions);
  }

  /** Wires a server that has no data folder. */
  public static TestDeployment on(BackendDirectory backends, Supplier<String> home) {
    return new TestDeployment(backends, new HomeName(home, moved -> {}), null);
  }

  /** Wires a server that follows a move of the metadata store. */
  public static TestDeployment on(BackendDirectory backends, SettingsSource settings, Path folder) {
    return new TestDeployment(backends, new HomeName(settings), folder);
  }
}
