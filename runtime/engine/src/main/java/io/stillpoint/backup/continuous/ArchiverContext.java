package io.stillpoint.backup.continuous;

import io.stillpoint.backup.config.BackupStores;
import io.stillpoint.backup.store.BackupStore;
import io.stillpoint.engine.catalog.NameRegistry;
import io.stillpoint.engine.catalog.TableSizes;
import io.stillpoint.engine.changelog.ChangeLogs;
import io.stillpoint.engine.time.EngineClock;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * What the archivers of one server share.
 *
 * @param ownerCheck throws if the store belongs to a copy of this deployment
 * @param deployment supplies the deployment's ID; may block
 * @param server unique to this server's run
 * @param clock decides when bases are due and when files expire
 */
record ArchiverContext(
    ChangeLogs logs,
    NameRegistry registry,
    BackupStores stores,
    Consumer<BackupStore> ownerCheck,
    Supplier<String> deployment,
    KnownTimelines timelines,
    TableSizes sizes,
    String server,
    EngineClock clock) {}
