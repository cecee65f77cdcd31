/** Describes a backend instance to the engine: service properties, status and limits. */
@Export
@Version("1.2.0")
package io.stillpoint.api.backend;

import org.osgi.annotation.bundle.Export;
import org.osgi.annotation.versioning.Version;
