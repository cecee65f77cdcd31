/**
 * The coordination matrix (COORD-10). Each row tests one guarantee on one backend, with clients in
 * separate processes, and verifies the stored data with an independent reader. A control row
 * removes a safety mechanism and expects the guarantee to fail.
 */
package io.stillpoint.tck.matrix;
