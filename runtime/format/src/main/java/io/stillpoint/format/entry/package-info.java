/** Encodes items and index entries as the keys and values that backends store. */
@Export
@Version("0.1.0")
package io.stillpoint.format.entry;

import org.osgi.annotation.bundle.Export;
import org.osgi.annotation.versioning.Version;
