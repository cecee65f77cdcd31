package io.stillpoint.protocol.model;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.protocol.error.ServiceException;
import io.stillpoint.protocol.json.Json;
import io.stillpoint.protocol.json.Parsed;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests which rules of CreateTable apply to the definition in a backup. */
@Tag("BKP-4")
class RestoreTargetTest {
  private static final String KEY = "'KeySchema':[{'AttributeName':'a','KeyType':'HASH'}]";
  private static final String INDEXES =
      "[{'IndexName':'idx',"
          + KEY
          + ",'Projection':{'ProjectionType':'INCLUDE','NonKeyAttributes':['x','x','']}}]";

  private static Json.Obj object(String members) {
    return Parsed.json(Bytes.utf8("{" + members.replace('\'', '"') + "}"));
  }

  @Test
  void keepsStoredProjectionButValidatesOverride() {
    Json.Obj stored =
        object(
            KEY
                + ",'AttributeDefinitions':[{'AttributeName':'a','AttributeType':'S'}],'BillingMode':'PAY_PER_REQUEST','GlobalSecondaryIndexes':"
                + INDEXES);
    CreateTable restored = RestoreTarget.named("abc").toCreateTable(stored);
    assertEquals(List.of("x", "x", ""), restored.indexes().get(0).projection().nonKeyAttributes());
    RestoreTarget overriding =
        RestoreTarget.from(
            object("'TargetTableName':'abc','GlobalSecondaryIndexOverride':" + INDEXES),
            "RestoreTableFromBackup");
    assertThrows(ServiceException.class, () -> overriding.toCreateTable(stored));
  }
}
