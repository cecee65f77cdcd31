/**
 * The S3 backup store. The engine installs this bundle on first use, so the AWS SDK adds nothing to
 * startup.
 */
package io.stillpoint.s3;
