/** Joins the engine and its features into one bundle. */
@org.jspecify.annotations.NullMarked
package io.stillpoint.assembly;
