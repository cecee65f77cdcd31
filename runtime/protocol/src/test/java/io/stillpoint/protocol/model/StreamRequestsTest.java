package io.stillpoint.protocol.model;

import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.protocol.error.ServiceException;
import io.stillpoint.protocol.json.Json;
import io.stillpoint.protocol.json.Parsed;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the errors of Streams requests, which the request tables cannot address. */
@Tag("DDB-8")
class StreamRequestsTest {
  private static final String TABLE = "arn:aws:dynamodb:us-east-1:000000000000:table/Music";

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          AT_TIMESTAMP | "Timestamp":null | Valid timestamp must be provided
          AT_TIMESTAMP | "Timestamp":-5 | Valid timestamp must be provided
          AT_TIMESTAMP | "Timestamp":true | TRUE_VALUE cannot be converted to Date
          AT_SEQUENCE_NUMBER | "Timestamp":5 | Timestamp should not be passed
          LATEST | "SequenceNumber":"123456789012345678901" | SequenceNumber should not be passed
          """)
  void refusesPositionThatDoesNotFitIteratorType(String type, String position, String message) {
    String body =
        "{'StreamArn':'%s/stream/1','ShardId':'%s','ShardIteratorType':'%s',%s}"
            .formatted(TABLE, "s".repeat(28), type, position);
    assertRefused(message, () -> GetShardIterator.from(json(body)));
  }

  @Test
  void listsOnlyByName() {
    assertRefused(
        "at least 3 characters long",
        () -> ListStreams.from(json("{'TableName':'" + TABLE + "'}")));
  }

  private static Json.Obj json(String body) {
    return Parsed.json(Bytes.utf8(body.replace('\'', '"')));
  }

  private static void assertRefused(String part, Executable request) {
    String message = assertThrows(ServiceException.class, request).getMessage();
    assertTrue(message.contains(part), message);
  }
}
