import com.amazonaws.services.dynamodbv2.streamsadapter.AmazonDynamoDBStreamsAdapterClient;
import com.amazonaws.services.dynamodbv2.streamsadapter.StreamsSchedulerFactory;
import com.amazonaws.services.dynamodbv2.streamsadapter.model.DynamoDBStreamsProcessRecordsInput;
import com.amazonaws.services.dynamodbv2.streamsadapter.polling.DynamoDBStreamsPollingConfig;
import com.amazonaws.services.dynamodbv2.streamsadapter.processor.DynamoDBStreamsShardRecordProcessor;
import java.util.UUID;
import software.amazon.awssdk.awscore.retry.AwsRetryStrategy;
import software.amazon.awssdk.core.exception.SdkException;
import software.amazon.awssdk.services.cloudwatch.CloudWatchAsyncClient;
import software.amazon.awssdk.services.dynamodb.DynamoDbAsyncClient;
import software.amazon.awssdk.services.dynamodb.DynamoDbClient;
import software.amazon.awssdk.services.dynamodb.model.OperationType;
import software.amazon.awssdk.services.dynamodb.model.Record;
import software.amazon.awssdk.services.dynamodb.streams.DynamoDbStreamsClient;
import software.amazon.kinesis.common.ConfigsBuilder;
import software.amazon.kinesis.common.InitialPositionInStream;
import software.amazon.kinesis.common.InitialPositionInStreamExtended;
import software.amazon.kinesis.exceptions.KinesisClientLibException;
import software.amazon.kinesis.lifecycle.events.InitializationInput;
import software.amazon.kinesis.lifecycle.events.LeaseLostInput;
import software.amazon.kinesis.lifecycle.events.ShardEndedInput;
import software.amazon.kinesis.lifecycle.events.ShutdownRequestedInput;
import software.amazon.kinesis.metrics.NullMetricsFactory;
import software.amazon.kinesis.processor.RecordProcessorCheckpointer;

/** Applies the records of one shard to a target table. KCL creates one instance per shard. */
public record Replicator(DynamoDbClient client, String target)
    implements DynamoDBStreamsShardRecordProcessor {
  /** Enough to outlast a restart of the server. */
  private static final int MAX_ATTEMPTS = 20;

  public static void main(String[] args) {
    if (args.length != 2) {
      System.err.println("Usage: examples/kcl/run SOURCE TARGET");
      System.exit(2);
    }
    var retries =
        AwsRetryStrategy.standardRetryStrategy().toBuilder()
            .maxAttempts(MAX_ATTEMPTS)
            .circuitBreakerEnabled(false)
            .build();
    var client =
        DynamoDbClient.builder().overrideConfiguration(o -> o.retryStrategy(retries)).build();
    var source = client.describeTable(d -> d.tableName(args[0])).table();
    if (source.streamSpecification() == null) {
      System.err.println("Table " + args[0] + " has no enabled stream.");
      System.exit(1);
    }
    var adapter =
        new AmazonDynamoDBStreamsAdapterClient(
            DynamoDbStreamsClient.create(), client.serviceClientConfiguration().region());
    var start =
        InitialPositionInStreamExtended.newInitialPosition(InitialPositionInStream.TRIM_HORIZON);
    var configs =
        new ConfigsBuilder(
            StreamsSchedulerFactory.createSingleStreamTracker(source.latestStreamArn(), start),
            args[1] + "-leases",
            adapter,
            DynamoDbAsyncClient.create(),
            CloudWatchAsyncClient.create(),
            UUID.randomUUID().toString(),
            () -> new Replicator(client, args[1]));
    var leases = configs.leaseManagementConfig();
    // Otherwise KCL probes the EC2 metadata service to choose its worker metrics.
    leases.workerUtilizationAwareAssignmentConfig().disableWorkerMetrics(true);
    // A worker gets no lease before its first report, which takes minutes with the defaults.
    leases
        .failoverTimeMillis(5_000)
        .workerUtilizationAwareAssignmentConfig()
        .workerMetricsReporterFreqInMillis(5_000);
    StreamsSchedulerFactory.createScheduler(
            configs.checkpointConfig(),
            configs.coordinatorConfig(),
            leases,
            configs.lifecycleConfig(),
            configs.metricsConfig().metricsFactory(new NullMetricsFactory()),
            configs.processorConfig(),
            configs
                .retrievalConfig()
                .retrievalSpecificConfig(new DynamoDBStreamsPollingConfig(adapter)),
            adapter)
        .run();
  }

  @Override
  public void initialize(InitializationInput input) {
    System.out.println("Reading " + input.shardId());
  }

  @Override
  public void processRecords(DynamoDBStreamsProcessRecordsInput input) {
    try {
      input.records().forEach(record -> apply(record.getRecord()));
    } catch (SdkException e) {
      // KCL skips a batch whose processor throws. Stop instead, and resume from the checkpoint.
      System.err.println("Cannot write to " + target + ": " + e.getMessage());
      System.exit(1);
    }
    checkpoint(input.checkpointer());
  }

  private void apply(Record record) {
    if (record.eventName() == OperationType.REMOVE) {
      client.deleteItem(d -> d.tableName(target).key(record.dynamodb().keys()));
    } else {
      client.putItem(p -> p.tableName(target).item(record.dynamodb().newImage()));
    }
  }

  @Override
  public void leaseLost(LeaseLostInput input) {}

  @Override
  public void shardEnded(ShardEndedInput input) {
    checkpoint(input.checkpointer());
  }

  @Override
  public void shutdownRequested(ShutdownRequestedInput input) {
    checkpoint(input.checkpointer());
  }

  private static void checkpoint(RecordProcessorCheckpointer checkpointer) {
    try {
      checkpointer.checkpoint();
    } catch (KinesisClientLibException e) {
      System.err.println("Cannot save a checkpoint, so records may be applied again: " + e);
    }
  }
}
