package io.stillpoint.system;

import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import software.amazon.awssdk.core.SdkField;
import software.amazon.awssdk.core.SdkPojo;
import software.amazon.awssdk.core.protocol.MarshallingType;
import software.amazon.awssdk.core.traits.ListTrait;
import software.amazon.awssdk.core.traits.MapTrait;
import software.amazon.awssdk.services.dynamodb.DynamoDbClient;
import software.amazon.awssdk.services.dynamodb.model.AttributeValue;
import software.amazon.awssdk.services.dynamodb.streams.DynamoDbStreamsClient;

/** Reads DynamoDB's operations and their members from the SDK's generated classes. */
final class ServiceModel {
  private ServiceModel() {}

  /**
   * A member that contains no other members.
   *
   * @param path the member names from the root, joined by dots
   * @param mistyped a JSON document in which only this member is set, with the wrong type
   */
  record Leaf(String path, String mistyped) {}

  /** Returns an empty request of every operation, by operation name. */
  static SortedMap<String, SdkPojo> requests() throws ReflectiveOperationException {
    SortedMap<String, SdkPojo> requests = new TreeMap<>();
    for (Class<?> client : List.of(DynamoDbClient.class, DynamoDbStreamsClient.class)) {
      for (Method method : client.getMethods()) {
        for (Class<?> type : method.getParameterTypes()) {
          if (SdkPojo.class.isAssignableFrom(type)) {
            requests.put(
                type.getSimpleName().replaceFirst("Request$", ""),
                (SdkPojo) type.getMethod("builder").invoke(null));
          }
        }
      }
    }
    return requests;
  }

  /** Returns the X-Amz-Target header for an entry of {@link #requests}. */
  static String target(String operation) {
    boolean streams =
        Arrays.stream(DynamoDbStreamsClient.class.getMethods())
            .anyMatch(method -> method.getName().equalsIgnoreCase(operation));
    return (streams ? "DynamoDBStreams_20120810." : "DynamoDB_20120810.") + operation;
  }

  static List<Leaf> leaves(SdkPojo structure) {
    List<Leaf> leaves = new ArrayList<>();
    addMembers(structure, "", "?", leaves);
    return leaves;
  }

  private static void addMembers(
      SdkPojo structure, String prefix, String template, List<Leaf> leaves) {
    for (SdkField<?> field : structure.sdkFields()) {
      add(
          field,
          prefix + field.memberName(),
          template.replace("?", "{\"" + field.memberName() + "\":?}"),
          leaves);
    }
  }

  private static void add(SdkField<?> field, String path, String template, List<Leaf> leaves) {
    MarshallingType<?> type = field.marshallingType();
    if (type.equals(MarshallingType.LIST)) {
      add(
          field.getTrait(ListTrait.class).memberFieldInfo(),
          path,
          template.replace("?", "[?]"),
          leaves);
    } else if (type.equals(MarshallingType.MAP)) {
      add(
          field.getTrait(MapTrait.class).valueFieldInfo(),
          path,
          template.replace("?", "{\"key\":?}"),
          leaves);
    } else if (type.equals(MarshallingType.SDK_POJO)
        && !(field.constructor().get() instanceof AttributeValue.Builder)) {
      addMembers(field.constructor().get(), path + ".", template, leaves);
    } else {
      leaves.add(new Leaf(path, template.replace("?", "[]")));
    }
  }
}
