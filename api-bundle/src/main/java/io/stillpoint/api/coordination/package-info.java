/**
 * The optional metadata store: versioned rows, intents, jobs, ownership, publications and the
 * recovery epoch. See docs/internals/coordination.md.
 */
@Export
@Version("1.2.0")
package io.stillpoint.api.coordination;

import org.osgi.annotation.bundle.Export;
import org.osgi.annotation.versioning.Version;
