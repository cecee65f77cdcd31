/** Joins the engine and its features into one bundle. */
package io.stillpoint.assembly;
