package io.stillpoint.engine.policy;

import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;

/**
 * The condition keys that a policy may use, in lower case. Some {@link RequestContext} must supply
 * each of them: a Deny that tested a key which nobody supplies would never apply.
 */
public final class ConditionKeys {
  public static final String LEADING_KEYS = "dynamodb:leadingkeys";
  public static final String SECOND_PARTITION_KEY_VALUES = "dynamodb:secondpartitionkeyvalues";
  public static final String THIRD_PARTITION_KEY_VALUES = "dynamodb:thirdpartitionkeyvalues";
  public static final String FOURTH_PARTITION_KEY_VALUES = "dynamodb:fourthpartitionkeyvalues";
  public static final String ATTRIBUTES = "dynamodb:attributes";
  public static final String SELECT = "dynamodb:select";
  public static final String RETURN_VALUES = "dynamodb:returnvalues";
  public static final String RETURN_CONSUMED_CAPACITY = "dynamodb:returnconsumedcapacity";
  public static final String ENCLOSING_OPERATION = "dynamodb:enclosingoperation";
  public static final String FULL_TABLE_SCAN = "dynamodb:fulltablescan";
  public static final String SOURCE_IP = "aws:sourceip";
  public static final String SECURE_TRANSPORT = "aws:securetransport";
  public static final String CURRENT_TIME = "aws:currenttime";
  public static final String EPOCH_TIME = "aws:epochtime";
  public static final String REQUESTED_REGION = "aws:requestedregion";
  public static final String PRINCIPAL_ARN = "aws:principalarn";
  public static final String PRINCIPAL_ACCOUNT = "aws:principalaccount";
  public static final String PRINCIPAL_TYPE = "aws:principaltype";
  public static final String USER_ID = "aws:userid";
  public static final String USER_NAME = "aws:username";
  public static final String TOKEN_ISSUE_TIME = "aws:tokenissuetime";
  public static final String RESOURCE_ACCOUNT = "aws:resourceaccount";
  public static final String TAG_KEYS = "aws:tagkeys";
  public static final String EXTERNAL_ID = "sts:externalid";
  public static final String ROLE_SESSION_NAME = "sts:rolesessionname";

  /** Not in AWS: the name of the table that a resource, or an entry of a listing, belongs to. */
  public static final String TABLE_NAME = "stillpoint:tablename";

  /**
   * The ARN of an access key's role. No policy can test this key: it lets a resource policy's
   * {@code Principal} name the role.
   */
  public static final String KEY_ROLE_ARN = "stillpoint:keyrolearn";

  // The name of a tag follows each of these.
  public static final String PRINCIPAL_TAG = "aws:principaltag/";
  public static final String RESOURCE_TAG = "aws:resourcetag/";
  public static final String REQUEST_TAG = "aws:requesttag/";

  private static final List<String> ITEM_SETS =
      List.of(
          LEADING_KEYS,
          SECOND_PARTITION_KEY_VALUES,
          THIRD_PARTITION_KEY_VALUES,
          FOURTH_PARTITION_KEY_VALUES,
          ATTRIBUTES);

  private static final List<String> OTHERS =
      List.of(
          SELECT,
          RETURN_VALUES,
          RETURN_CONSUMED_CAPACITY,
          ENCLOSING_OPERATION,
          FULL_TABLE_SCAN,
          SOURCE_IP,
          SECURE_TRANSPORT,
          CURRENT_TIME,
          EPOCH_TIME,
          REQUESTED_REGION,
          PRINCIPAL_ARN,
          PRINCIPAL_ACCOUNT,
          PRINCIPAL_TYPE,
          USER_ID,
          USER_NAME,
          TOKEN_ISSUE_TIME,
          RESOURCE_ACCOUNT,
          TAG_KEYS,
          TABLE_NAME,
          EXTERNAL_ID,
          ROLE_SESSION_NAME);

  private static final String LEADING_KEYS_ALIAS = "dynamodb:firstpartitionkeyvalues";
  private static final Pattern TAG =
      Pattern.compile("aws:(principal|resource|request)tag/" + TagSyntax.CHARACTER + "+");
  private static final Pattern CLAIM =
      Pattern.compile("(?!(aws|sts|dynamodb|saml|https?):)[^\\s*?${}]+:(sub|aud|amr)");

  private ConditionKeys() {}

  /**
   * Returns the key of a web identity's subject. A provider is an issuer's URL without the scheme.
   */
  public static String subject(String provider) {
    return provider.toLowerCase(Locale.ROOT) + ":sub";
  }

  public static String audience(String provider) {
    return provider.toLowerCase(Locale.ROOT) + ":aud";
  }

  public static String amr(String provider) {
    return provider.toLowerCase(Locale.ROOT) + ":amr";
  }

  /** Returns the key that a policy means by a name, or refuses the element that has the name. */
  static String parse(String name, Element where) {
    String key = name.toLowerCase(Locale.ROOT);
    if (key.equals(LEADING_KEYS_ALIAS)) {
      return LEADING_KEYS;
    }
    if (ITEM_SETS.contains(key)
        || OTHERS.contains(key)
        || TAG.matcher(key).matches()
        || isClaim(key)) {
      return key;
    }
    throw where.refuseName(
        "the condition key " + name + " is not supported",
        "Use a key from docs/operating/policy-reference.md; a web identity has ISSUER:sub, ISSUER:aud and ISSUER:amr");
  }

  /** Returns whether a key tells which items or attributes a request reads. */
  static boolean isFineGrained(String key) {
    return ITEM_SETS.contains(key) || key.equals(SELECT);
  }

  /** Returns whether a key tells which partitions a request reads. */
  static boolean isPartition(String key) {
    return ITEM_SETS.contains(key) && !key.equals(ATTRIBUTES);
  }

  /** Returns whether a key has the form {@code PROVIDER:CLAIM}. */
  public static boolean isClaim(String key) {
    return CLAIM.matcher(key).matches();
  }

  static boolean isMultivalued(String key) {
    return ITEM_SETS.contains(key)
        || key.equals(TAG_KEYS)
        || (isClaim(key) && key.endsWith(":amr"));
  }
}
