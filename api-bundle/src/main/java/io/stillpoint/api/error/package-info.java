/** The errors that a backend may throw. */
@Export
@Version("1.2.0")
package io.stillpoint.api.error;

import org.osgi.annotation.bundle.Export;
import org.osgi.annotation.versioning.Version;
