package io.stillpoint.engine.policy;

/** Builds the ARNs by which policies name principals (IAM User Guide, "IAM identifiers"). */
public final class IamArns {
  private IamArns() {}

  public static String root(String account) {
    return iam(account, "root");
  }

  /** Returns the ARN of an access key, which policies see as a user. */
  public static String user(String account, String keyName) {
    return iam(account, "user/" + keyName);
  }

  public static String role(String account, String name) {
    return iam(account, "role/" + name);
  }

  public static String session(String account, String role, String name) {
    return "arn:aws:sts::" + account + ":assumed-role/" + role + "/" + name;
  }

  /** Returns the ARN of an issuer. The provider is its URL without the scheme. */
  public static String issuer(String account, String provider) {
    return iam(account, "oidc-provider/" + provider);
  }

  private static String iam(String account, String resource) {
    return "arn:aws:iam::" + account + ":" + resource;
  }
}
