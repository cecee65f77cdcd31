/**
 * What the DynamoDB endpoint and the admin listener build on: event loops, the admission of
 * connections, and the decoding of requests. Each listener has its own instances, so the two share
 * no threads and no limits.
 */
@Export
@Version("0.1.0")
package io.stillpoint.listener;

import org.osgi.annotation.bundle.Export;
import org.osgi.annotation.versioning.Version;
