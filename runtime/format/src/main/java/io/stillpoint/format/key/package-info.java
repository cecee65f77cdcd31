/** Order-preserving encoding of key attributes and sort key conditions. */
@Export
@Version("0.1.0")
package io.stillpoint.format.key;

import org.osgi.annotation.bundle.Export;
import org.osgi.annotation.versioning.Version;
