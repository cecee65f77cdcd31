/** The S3 backup store. */
@SuppressWarnings("module") // The name ends in a digit.
module io.stillpoint.s3 {
  requires io.stillpoint.engine;
  requires io.stillpoint.support;
  requires software.amazon.awssdk.auth;
  requires software.amazon.awssdk.awscore;
  requires software.amazon.awssdk.core;
  requires software.amazon.awssdk.endpoints;
  requires software.amazon.awssdk.http;
  requires software.amazon.awssdk.http.urlconnection;
  requires software.amazon.awssdk.regions;
  requires software.amazon.awssdk.services.s3;
  requires software.amazon.awssdk.services.sts;
  requires software.amazon.awssdk.utils;
  requires static org.osgi.service.component.annotations;
}
