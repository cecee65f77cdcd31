package io.stillpoint.http.protocol;

import io.netty.handler.codec.TooLongFrameException;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.handler.codec.http.TooLongHttpLineException;
import io.netty.util.AsciiString;
import io.stillpoint.engine.request.ApiOperation;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Validates a request's line and headers. HTTP framing and the Host header are checked first; the
 * remaining checks follow DynamoDB's order, as recorded by dynalite.
 *
 * <p>The engine checks the signature once the body has arrived, and only then inflates the body.
 */
public final class RequestHead {

  static final AsciiString TARGET = AsciiString.cached("x-amz-target");
  private static final AsciiString FETCH_MODE = AsciiString.cached("sec-fetch-mode");

  /** The start of an X-Amz-Target such as {@code AmazonSQS.SendMessage}. */
  private static final Pattern OTHER_TARGET = Pattern.compile("(?!DynamoDB|Stillpoint\\.)[^.]+\\.");

  /**
   * The end of a signature's credential scope, which is all that a REST call says of its service.
   */
  private static final Pattern OTHER_SCOPE = Pattern.compile("/(?!dynamodb/)[\\w-]+/aws4_request");

  private RequestHead() {}

  /** Returns the operation that a request names; empty if it names none, as a form does. */
  public static String operation(HttpRequest request) {
    String target = request.headers().get(TARGET, "");
    return target.substring(target.indexOf('.') + 1);
  }

  /** Returns whether the client waits for 100 Continue before sending the body. */
  public static boolean expectsContinue(HttpRequest request) {
    String expect = request.headers().get(HttpHeaderNames.EXPECT);
    return "100-continue".equalsIgnoreCase(expect)
        && request.protocolVersion().equals(HttpVersion.HTTP_1_1);
  }

  /** Returns whether a request has a header that browsers add. A proxy may have removed Origin. */
  public static boolean isFromBrowser(HttpRequest request) {
    HttpHeaders headers = request.headers();
    return headers.contains(HttpHeaderNames.ORIGIN) || headers.contains(FETCH_MODE);
  }

  /** Returns the response to a request that the HTTP decoder rejected. */
  public static DirectResponse malformed(Throwable cause) {
    if (cause instanceof TooLongHttpLineException) {
      return DirectResponse.badHttp(414, "The request line is longer than the server accepts.");
    }
    if (cause instanceof TooLongFrameException) {
      return DirectResponse.badHttp(431, "The request's header is larger than the server accepts.");
    }
    return DirectResponse.badHttp(400, "The request is not valid HTTP/1.1.");
  }

  /** Returns the response to send directly, or null if the request should go to the engine. */
  public static @Nullable DirectResponse check(
      HttpRequest request, Predicate<String> hosts, Function<HttpMethod, DirectResponse> health) {
    DirectResponse response = directResponse(request, hosts, health);
    boolean omitsBody = request.method().equals(HttpMethod.HEAD);
    return response != null && omitsBody ? response.withoutBody() : response;
  }

  private static @Nullable DirectResponse directResponse(
      HttpRequest request, Predicate<String> hosts, Function<HttpMethod, DirectResponse> health) {
    HttpHeaders headers = request.headers();
    DirectResponse response = checkHttp(request, headers);
    if (response == null) {
      response = checkHost(request, headers, hosts);
    }
    if (response != null) {
      return response;
    }
    HttpMethod method = request.method();
    if ((method.equals(HttpMethod.GET) || method.equals(HttpMethod.HEAD))
        && isRoot(request.uri())) {
      // The answer to a probe is no rejection, whatever its status. Jest's preset never reads the
      // body, and an open connection would keep its process running.
      DirectResponse answer = health.apply(method).withReason(null);
      return new DirectResponse(answer.response(), answer.type(), /* close= */ true);
    }
    DirectResponse rejection = checkApi(request);
    return rejection != null && isForOtherService(headers)
        ? DirectResponse.invalidAction()
        : rejection;
  }

  private static boolean isForOtherService(HttpHeaders headers) {
    return OTHER_TARGET.matcher(headers.get(TARGET, "")).lookingAt()
        || OTHER_SCOPE.matcher(headers.get(HttpHeaderNames.AUTHORIZATION, "")).find();
  }

  private static @Nullable DirectResponse checkApi(HttpRequest request) {
    if (!request.method().equals(HttpMethod.POST)) {
      return DirectResponse.notAnApiRequest();
    }
    MediaType type = MediaType.of(request);
    if (type == MediaType.NONE || !isRoot(request.uri())) {
      return DirectResponse.notAnApiRequest();
    }
    if (type == MediaType.QUERY) {
      return null;
    }
    String target = request.headers().get(TARGET);
    return target != null && hasValidPrefix(target, operation(request))
        ? null
        : DirectResponse.unknownOperation(type);
  }

  private static boolean hasValidPrefix(String target, String name) {
    ApiOperation known = ApiOperation.find(name);
    return !name.isEmpty()
        && target.startsWith(known == null ? ApiOperation.TARGET_PREFIX : known.targetPrefix());
  }

  private static @Nullable DirectResponse checkHttp(HttpRequest request, HttpHeaders headers) {
    if (request.protocolVersion().majorVersion() != 1) {
      return DirectResponse.badHttp(505, "Only HTTP/1.1 and HTTP/1.0 are supported.");
    }
    String expect = headers.get(HttpHeaderNames.EXPECT);
    if (expect != null && !expect.equalsIgnoreCase("100-continue")) {
      return DirectResponse.badHttp(417, "The only Expect that is supported is 100-continue.");
    }
    return null;
  }

  private static @Nullable DirectResponse checkHost(
      HttpRequest request, HttpHeaders headers, Predicate<String> hosts) {
    String host = headers.get(HttpHeaderNames.HOST);
    if (host == null) {
      // Host is optional in HTTP/1.0. Browsers always send it, so this does not enable DNS
      // rebinding.
      return request.protocolVersion().equals(HttpVersion.HTTP_1_0)
          ? null
          : DirectResponse.badHttp(400, "The Host header is missing.");
    }
    if (headers.getAll(HttpHeaderNames.HOST).size() > 1) {
      return DirectResponse.badHttp(400, "There is more than one Host header.");
    }
    String name = host(request);
    if (hosts.test(name)) {
      return null;
    }
    return DirectResponse.forbidden(
        "Host \""
            + (name.length() > 255 ? name.substring(0, 255) : name)
            + "\" is not a name of this server. Use localhost or 127.0.0.1, or add the name to"
            + " 'hosts' in etc/io.stillpoint.http.cfg.");
  }

  /**
   * Returns the host that the client addressed: the authority of an absolute request target, or
   * else the Host header. Returns null if an HTTP/1.0 client sent neither.
   */
  public static String host(HttpRequest request) {
    String authority = authority(request.uri());
    return authority == null ? request.headers().get(HttpHeaderNames.HOST) : authority;
  }

  /**
   * Returns the authority of an absolute-form target (RFC 9112, 3.2.2), or null for other forms.
   */
  private static @Nullable String authority(String uri) {
    if (!uri.regionMatches(true, 0, "http://", 0, 7)) {
      return null;
    }
    int end = uri.indexOf('/', 7);
    return end < 0 ? uri.substring(7) : uri.substring(7, end);
  }

  /** Returns whether the path is "/" or empty. A query string, as in presigned URLs, is ignored. */
  private static boolean isRoot(String uri) {
    if (uri.equals("/")) {
      return true;
    }
    String path = uri;
    String authority = authority(uri);
    if (authority != null) {
      path = uri.substring(7 + authority.length());
    }
    int query = path.indexOf('?');
    path = query < 0 ? path : path.substring(0, query);
    return path.isEmpty() || path.equals("/");
  }
}
