package io.stillpoint.system.security;

import static org.junit.jupiter.api.Assertions.assertFalse;

import io.stillpoint.system.Waits;

/**
 * A table with an item of each of two tenants. Every value that the first must not see contains the
 * word "classified".
 *
 * @param type of the partition key: S, N or B
 */
record SharedTable(SecuredServer server, String type) {
  /** Both tenants' IDs are valid as a string, as a number and as Base64. */
  static final String OWN = "1234";

  static final String OTHER = "5678";

  void create() {
    ok(
        "owner",
        "CreateTable",
        """
        {'TableName':'$SHOP','BillingMode':'PAY_PER_REQUEST',
         'KeySchema':[{'AttributeName':'h','KeyType':'HASH'},{'AttributeName':'r','KeyType':'RANGE'}],
         'AttributeDefinitions':[
           {'AttributeName':'h','AttributeType':'$TYPE'},{'AttributeName':'r','AttributeType':'N'},
           {'AttributeName':'seller','AttributeType':'$TYPE'},{'AttributeName':'place','AttributeType':'N'},
           {'AttributeName':'secret','AttributeType':'S'}],
         'GlobalSecondaryIndexes':[{'IndexName':'bySeller','Projection':{'ProjectionType':'ALL'},'KeySchema':[
           {'AttributeName':'seller','KeyType':'HASH'},{'AttributeName':'place','KeyType':'HASH'}]},
           {'IndexName':'bySellerAlone','Projection':{'ProjectionType':'ALL'},'KeySchema':[
             {'AttributeName':'seller','KeyType':'HASH'},{'AttributeName':'place','KeyType':'RANGE'}]}],
         'LocalSecondaryIndexes':[
           {'IndexName':'byPlace','Projection':{'ProjectionType':'KEYS_ONLY'},'KeySchema':[
             {'AttributeName':'h','KeyType':'HASH'},{'AttributeName':'place','KeyType':'RANGE'}]},
           {'IndexName':'bySecret','Projection':{'ProjectionType':'ALL'},'KeySchema':[
             {'AttributeName':'h','KeyType':'HASH'},{'AttributeName':'secret','KeyType':'RANGE'}]}]}
        """);
    Waits.until(
        "the table is active",
        () ->
            ok("owner", "DescribeTable", "{'TableName':'$SHOP'}")
                .contains("\"TableStatus\":\"ACTIVE\""));
  }

  void resetItems() {
    ok(
        "owner",
        "BatchWriteItem",
        """
        {'RequestItems':{'$SHOP':[
          {'PutRequest':{'Item':{'h':$OWN,'r':{'N':'1'},'seller':$OWN,'place':{'N':'1'},
            'note':{'S':'visible'},'secret':{'S':'classified attribute'}}}},
          {'PutRequest':{'Item':{'h':$OTHER,'r':{'N':'1'},'seller':$OTHER,'place':{'N':'1'},
            'note':{'S':'classified item'}}}}]}}
        """);
  }

  String items() {
    return ok("owner", "Scan", "{'TableName':'$SHOP','ConsistentRead':true}");
  }

  /** Sends a request that must succeed in all its parts, and returns the response. */
  String ok(String key, String operation, String body) {
    String response = request(key, operation, body).send();
    assertFalse(
        response.contains("__type") || response.contains("\"Error\""), body + " " + response);
    return response;
  }

  ApiRequest request(String key, String operation, String body) {
    String filled =
        body.replace("$SHOP", "shop$TYPE")
            .replace("$OWN", "{'$TYPE':'" + OWN + "'}")
            .replace("$OTHER", "{'$TYPE':'" + OTHER + "'}")
            .replace("$TYPE", type);
    return server.request(operation, filled).signed(server.keys.get(key));
  }
}
