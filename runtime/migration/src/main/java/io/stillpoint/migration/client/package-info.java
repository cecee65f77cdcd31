/** A migration's view of the DynamoDB client. Exported for the AWS bundle. */
@org.osgi.annotation.bundle.Export
@org.osgi.annotation.versioning.Version("0.1.0")
package io.stillpoint.migration.client;
