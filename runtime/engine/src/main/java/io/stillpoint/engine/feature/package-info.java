/** The interface between the engine and the features that run inside it, such as backups. */
package io.stillpoint.engine.feature;
