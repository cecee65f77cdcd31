/** The rules that map an item to its secondary index entries (DDB-5). */
package io.stillpoint.engine.catalog.index;
