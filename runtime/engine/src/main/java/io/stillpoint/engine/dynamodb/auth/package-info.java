/** Access keys and the verification of AWS Signature Version 4 (DDB-10). */
package io.stillpoint.engine.dynamodb.auth;
