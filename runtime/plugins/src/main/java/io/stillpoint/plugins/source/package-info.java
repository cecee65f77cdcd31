/** Downloads jars. */
package io.stillpoint.plugins.source;
