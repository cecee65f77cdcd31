/** Implements the storage service, grouping concurrent reads and commits. */
package io.stillpoint.mongodb.storage;
