/** Loads the shared test cases for request validation. */
package io.stillpoint.tck.requests;
