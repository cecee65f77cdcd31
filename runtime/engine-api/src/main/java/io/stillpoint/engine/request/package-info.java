/** The interface between a transport and the engine: requests and responses as JSON bytes. */
@Export
@Version("0.1.0")
package io.stillpoint.engine.request;

import org.osgi.annotation.bundle.Export;
import org.osgi.annotation.versioning.Version;
