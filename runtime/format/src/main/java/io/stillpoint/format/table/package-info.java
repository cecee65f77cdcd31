/** Table and index definitions, and the document format in which they are stored. */
@Export
@Version("0.1.0")
package io.stillpoint.format.table;

import org.osgi.annotation.bundle.Export;
import org.osgi.annotation.versioning.Version;
