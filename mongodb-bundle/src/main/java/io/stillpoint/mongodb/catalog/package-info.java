/** Stores table records, maintains the revision fence and removes the data of deleted tables. */
package io.stillpoint.mongodb.catalog;
