/** Maps the backup, restore, import and export operations to jobs. */
package io.stillpoint.engine.dynamodb.backup;
