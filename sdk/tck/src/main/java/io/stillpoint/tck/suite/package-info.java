/** The whole TCK as one test class, with contract selection and the final report. */
package io.stillpoint.tck.suite;
