/**
 * The S3 backup store and the DynamoDB client of migrations. The engine installs this bundle on
 * first use, so the AWS SDK adds nothing to startup.
 */
package io.stillpoint.aws;
