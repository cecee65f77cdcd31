/**
 * The coordination contract: revisions, intents, jobs, ownership, publications and the recovery
 * epoch; what the control plane stands on (docs/internals/coordination.md).
 */
@Export
@Version("1.0.0")
package io.stillpoint.api.coordination;

import org.osgi.annotation.bundle.Export;
import org.osgi.annotation.versioning.Version;
