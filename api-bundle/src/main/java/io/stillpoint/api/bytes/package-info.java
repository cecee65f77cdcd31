/** The immutable byte string used for keys and values. */
@Export
@Version("1.2.0")
package io.stillpoint.api.bytes;

import org.osgi.annotation.bundle.Export;
import org.osgi.annotation.versioning.Version;
