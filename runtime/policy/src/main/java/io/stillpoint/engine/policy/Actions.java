package io.stillpoint.engine.policy;

import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The actions of DynamoDB and STS, implemented or not. A statement's patterns are expanded when it
 * is parsed, so no policy allows an action that is missing here.
 *
 * @see <a
 *     href="https://docs.aws.amazon.com/service-authorization/latest/reference/list_amazondynamodb.html">Actions
 *     for DynamoDB</a>
 */
final class Actions {
  static final String WEB_IDENTITY = "sts:AssumeRoleWithWebIdentity";

  private static final String DYNAMODB =
      """
      AssociateTableReplica BatchGetItem BatchWriteItem CancelBulkOperation ConditionCheckItem
      CreateBackup CreateGlobalTable CreateGlobalTableWitness CreateTable CreateTableReplica
      DeleteBackup DeleteGlobalTableWitness DeleteItem DeleteResourcePolicy DeleteTable
      DeleteTableReplica DescribeBackup DescribeBulkOperation DescribeContinuousBackups
      DescribeContributorInsights DescribeEndpoints DescribeExport DescribeGlobalTable
      DescribeGlobalTableSettings DescribeImport DescribeKinesisStreamingDestination DescribeLimits
      DescribeReservedCapacity DescribeReservedCapacityOfferings DescribeStream DescribeTable
      DescribeTableReplicaAutoScaling DescribeTimeToLive DisableKinesisStreamingDestination
      EnableKinesisStreamingDestination ExportTableToPointInTime GetAbacStatus GetItem GetRecords
      GetResourcePolicy GetShardIterator ImportTable InjectError ListBackups ListBulkOperations
      ListContributorInsights ListExports ListGlobalTables ListImports ListStreams ListTables
      ListTagsOfResource PartiQLDelete PartiQLInsert PartiQLSelect PartiQLUpdate
      PurchaseReservedCapacityOfferings PutItem PutResourcePolicy Query ReadDataForReplication
      ReplicateSettings RestoreTableFromAwsBackup RestoreTableFromBackup RestoreTableToPointInTime
      Scan SearchVectors StartAwsBackupJob StartBulkPutItems TagResource UntagResource
      UpdateAbacStatus UpdateContinuousBackups UpdateContributorInsights UpdateGlobalTable
      UpdateGlobalTableSettings UpdateGlobalTableVersion UpdateItem
      UpdateKinesisStreamingDestination UpdateTable UpdateTableReplicaAutoScaling UpdateTimeToLive
      WriteDataForReplication
      """;

  private static final String STS =
      """
      AssumeRole AssumeRoleWithSAML AssumeRoleWithWebIdentity AssumeRoot DecodeAuthorizationMessage
      GetAccessKeyInfo GetCallerIdentity GetDelegatedAccessToken GetFederationToken
      GetServiceBearerToken GetSessionToken GetWebIdentityToken SetContext SetSourceIdentity
      TagGetWebIdentityToken TagSession
      """;

  /** Operations that are authorized by their parts. Many policies name them, to no effect. */
  private static final Set<String> ENCLOSING =
      qualify(
              "dynamodb:",
              "TransactGetItems TransactWriteItems ExecuteStatement BatchExecuteStatement ExecuteTransaction")
          .collect(Collectors.toSet());

  static final Set<String> ALL =
      Stream.of(qualify("dynamodb:", DYNAMODB), qualify("sts:", STS), ENCLOSING.stream())
          .flatMap(names -> names)
          .collect(Collectors.toUnmodifiableSet());

  private static final Map<String, String> BY_LOWER_CASE =
      ALL.stream().collect(Collectors.toMap(name -> name.toLowerCase(Locale.ROOT), name -> name));

  private static final Pattern SYNTAX = Pattern.compile("\\*|[a-z0-9-]+:[a-z0-9*?_-]+");

  private Actions() {}

  /** Returns the actions to which a statement applies: none if it is for other services. */
  static Set<String> parse(Element statement, Effect effect, Notes notes) {
    boolean negated = statement.hasNotForm("Action");
    boolean withholds = (effect == Effect.DENY) != negated;
    Set<String> named = new HashSet<>();
    for (Element pattern : statement.require(negated ? "NotAction" : "Action").list()) {
      Set<String> matches =
          notes.skipIfHarmless(effect, negated, () -> expand(pattern)).orElse(Set.of());
      if (withholds && !matches.isEmpty() && ENCLOSING.containsAll(matches)) {
        throw pattern.refuse(
            pattern.text()
                + " would withhold nothing, since each part of such a request is authorized",
            "Name the parts' actions, such as dynamodb:PutItem or dynamodb:PartiQLSelect, and test dynamodb:EnclosingOperation");
      }
      named.addAll(matches);
    }
    return ALL.stream()
        .filter(action -> named.contains(action) != negated)
        .collect(Collectors.toSet());
  }

  /**
   * Returns the actions that an Allow grants under its conditions. A vector search has no
   * fine-grained keys, so it would pass {@code ForAllValues} and read every tenant's items.
   *
   * @see <a
   *     href="https://docs.aws.amazon.com/amazondynamodb/latest/developerguide/VectorSearch.Security.html">Security
   *     of vector search</a>
   */
  static Set<String> grantable(Set<String> actions, List<Condition> conditions) {
    Set<String> granted = new HashSet<>(actions);
    if (conditions.stream().map(Condition::key).anyMatch(ConditionKeys::isFineGrained)) {
      granted.remove("dynamodb:SearchVectors");
    }
    return granted;
  }

  private static Set<String> expand(Element pattern) {
    String text = pattern.text().toLowerCase(Locale.ROOT);
    if (!SYNTAX.matcher(text).matches()) {
      throw pattern.refuse(
          pattern.text() + " is not an action",
          "Write * or SERVICE:ACTION, as in dynamodb:GetItem");
    }
    ServiceNames.refuseMisspelling(pattern, text.split(":", 2)[0]);
    Wildcard wildcard = new Wildcard(text);
    Set<String> matches =
        BY_LOWER_CASE.entrySet().stream()
            .filter(action -> wildcard.matches(action.getKey()))
            .map(Map.Entry::getValue)
            .collect(Collectors.toSet());
    if (matches.isEmpty() && (text.startsWith("dynamodb:") || text.startsWith("sts:"))) {
      throw pattern.refuseName(
          pattern.text() + " matches no known action", "Correct its spelling, or remove it");
    }
    return matches;
  }

  private static Stream<String> qualify(String prefix, String names) {
    return Arrays.stream(names.split("\\s+")).map(name -> prefix + name);
  }
}
