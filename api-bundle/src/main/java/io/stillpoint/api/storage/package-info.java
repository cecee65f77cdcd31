/**
 * The storage contract that every backend implements: ordered spaces, atomic reads and conditional
 * batches. Start with {@link io.stillpoint.api.storage.StorageEngine}.
 */
@Export
@Version("1.2.0")
package io.stillpoint.api.storage;

import org.osgi.annotation.bundle.Export;
import org.osgi.annotation.versioning.Version;
