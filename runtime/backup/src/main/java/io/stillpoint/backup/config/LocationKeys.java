package io.stillpoint.backup.config;

import static io.stillpoint.support.config.SettingTypes.listOf;
import static io.stillpoint.support.config.SettingTypes.matching;
import static io.stillpoint.support.config.SettingTypes.secret;
import static io.stillpoint.support.config.SettingTypes.text;

import io.stillpoint.engine.request.Caller;
import io.stillpoint.support.config.SecretReference;
import io.stillpoint.support.config.Setting;
import io.stillpoint.support.config.SettingType;
import io.stillpoint.support.config.SettingsSchema;
import java.util.List;

/** The settings that make up a {@link StoreLocation}. The store and each bucket have a set. */
record LocationKeys(
    Setting<String> location,
    Setting<String> endpoint,
    Setting<String> region,
    Setting<String> accessKey,
    Setting<SecretReference> secretKey) {
  /** Matches a location on S3, and captures its bucket and prefix. */
  static final String S3_URL = "s3://([A-Za-z0-9._-]+)((?:/[\\w-][\\w.-]*)*)/?";

  static final SettingsSchema SCHEMA = new SettingsSchema();

  private static final String BUCKET_NAME = "[\\w.-]+";
  private static final String DEFAULT_REGION = "us-east-1";
  private static final String SDK_CREDENTIALS = "The AWS SDK's default credentials";
  private static final SettingType<String> LOCATION =
      matching(S3_URL + "|[^:]+", "a directory or s3://BUCKET/PREFIX");
  private static final SettingType<String> ENDPOINT =
      matching("https?://[\\w.:\\[\\]-]+/?", "the form https://HOST:PORT");
  private static final SettingType<String> REGION = text("a region such as us-east-1");
  private static final SettingType<String> ACCESS_KEY = text("an access key ID");

  static final LocationKeys STORE =
      new LocationKeys(
          SCHEMA
              .declare("store", LOCATION)
              .defaultsTo("store")
              .concealed()
              .role(Setting.Role.RESOURCE)
              .describedAs(
                  "The backup store. A directory is absolute or relative to the data folder."),
          SCHEMA
              .declare("store.endpoint", ENDPOINT)
              .optional("Amazon S3")
              .concealed()
              .role(Setting.Role.ADDRESS)
              .describedAs(
                  "The URL of an S3-compatible server; requests then use path style."
                      + " `AWS_ENDPOINT_URL` is ignored."),
          SCHEMA
              .declare("store.region", REGION)
              .defaultsTo(DEFAULT_REGION)
              .role(Setting.Role.ADDRESS)
              .describedAs("The region of the store's bucket."),
          SCHEMA
              .declare("store.accessKey", ACCESS_KEY)
              .optional(SDK_CREDENTIALS)
              .describedAs("The access key for S3. It needs `store.secretKey`."),
          SCHEMA
              .declare("store.secretKey", secret())
              .optional(SDK_CREDENTIALS)
              .describedAs("That key's secret."));

  /** The families of the buckets' keys. Read one bucket through {@link #named}. */
  static final LocationKeys BUCKETS =
      new LocationKeys(
          SCHEMA
              .declareFamily("bucket.<name>.location", BUCKET_NAME, LOCATION)
              .concealed()
              .role(Setting.Role.RESOURCE)
              .describedAs(
                  "The location behind the name that clients send to"
                      + " [import and export](migrating-from-dynamodb.md#let-clients-import-and-export)."),
          SCHEMA
              .declareFamily("bucket.<name>.endpoint", BUCKET_NAME, ENDPOINT)
              .optional("Amazon S3")
              .concealed()
              .role(Setting.Role.ADDRESS)
              .describedAs("As for the store."),
          SCHEMA
              .declareFamily("bucket.<name>.region", BUCKET_NAME, REGION)
              .defaultsTo(DEFAULT_REGION)
              .role(Setting.Role.ADDRESS)
              .describedAs("As for the store."),
          SCHEMA
              .declareFamily("bucket.<name>.accessKey", BUCKET_NAME, ACCESS_KEY)
              .optional(SDK_CREDENTIALS)
              .describedAs("As for the store."),
          SCHEMA
              .declareFamily("bucket.<name>.secretKey", BUCKET_NAME, secret())
              .optional(SDK_CREDENTIALS)
              .describedAs("As for the store."));

  static final Setting<List<String>> BUCKET_ACCOUNTS =
      SCHEMA
          .declareFamily("bucket.<name>.accounts", BUCKET_NAME, listOf(text("an account ID")))
          .defaultsTo(Caller.DEFAULT_ACCOUNT)
          .describedAs("The accounts that may use the bucket.");

  /** Returns the names of the keys that apply only to a location on S3. */
  List<String> s3Keys() {
    return List.of(endpoint.key(), region.key(), accessKey.key(), secretKey.key());
  }

  LocationKeys named(String name) {
    return new LocationKeys(
        location.named(name),
        endpoint.named(name),
        region.named(name),
        accessKey.named(name),
        secretKey.named(name));
  }
}
