/** Maps entries to documents and reads them by key or by range. */
package io.stillpoint.mongodb.entry;
