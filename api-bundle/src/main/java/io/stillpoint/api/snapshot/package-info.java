/** Consistent point-in-time reads of a whole table. */
@Export
@Version("1.2.0")
package io.stillpoint.api.snapshot;

import org.osgi.annotation.bundle.Export;
import org.osgi.annotation.versioning.Version;
