/**
 * DynamoDB's data model: attribute values, numbers, item sizes and their canonical JSON encoding.
 */
@Export
@Version("0.1.0")
package io.stillpoint.format.item;

import org.osgi.annotation.bundle.Export;
import org.osgi.annotation.versioning.Version;
