package io.stillpoint.protocol.model;

import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.protocol.error.ServiceException;
import io.stillpoint.protocol.json.Json;
import io.stillpoint.protocol.json.JsonFields;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class DescribeStreamTest {
  @ParameterizedTest
  @ValueSource(
      strings = {
        "{}",
        "{'Type':'CHILD_SHARDS'}",
        "{'ShardId':'shardId-00000000000000000001-00000000'}"
      })
  void rejectsIncompleteFilter(String filter) {
    String body =
        "{'StreamArn':'arn:aws:dynamodb:us-east-1:000000000000:table/Music/stream/1','ShardFilter':"
            + filter
            + "}";
    Json.Obj request = JsonFields.parse(Bytes.utf8(body.replace('\'', '"'))).object();
    assertTrue(
        assertThrows(ServiceException.class, () -> DescribeStream.from(request))
            .getMessage()
            .contains("must not be null"));
  }
}
