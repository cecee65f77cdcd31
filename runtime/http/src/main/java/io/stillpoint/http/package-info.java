/** Exports the service that reports the state and address of the HTTP listener. */
@Export
@Version("0.1.0")
package io.stillpoint.http;

import org.osgi.annotation.bundle.Export;
import org.osgi.annotation.versioning.Version;
