package io.stillpoint.console.web;

import com.fasterxml.jackson.databind.JsonNode;
import io.stillpoint.console.command.Invoker;
import java.io.IOException;
import java.util.Optional;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** One kind of request that the admin listener serves, and who may send it. */
record Route(Method method, Pattern path, Audience audience, Handler handler) {
  enum Method {
    /** Includes HEAD. */
    GET,
    POST
  }

  /** Sets the response to an authorized request. May block. */
  interface Handler {
    void serve(Request request) throws IOException;
  }

  /**
   * An authorized request.
   *
   * @param caller empty if the route's audience needs no sign-in
   * @param settings as they apply to this caller
   */
  record Request(
      Route route, WebExchange exchange, Optional<Invoker> caller, AdminSettings settings) {
    /** Returns the caller of a route that needs sign-in. */
    Invoker operator() {
      return caller.orElseThrow();
    }

    JsonNode body() {
      return exchange.readJson();
    }

    /** Returns the part of the path that a named group of the route's pattern has matched. */
    String parameter(String name) {
      Matcher matcher = route.path().matcher(exchange.path());
      if (!matcher.matches()) {
        throw new IllegalStateException("The request is not one of " + route.path());
      }
      return matcher.group(name);
    }
  }

  static Route get(String pathPattern, Audience audience, Handler handler) {
    return new Route(Method.GET, Pattern.compile(pathPattern), audience, handler);
  }

  static Route post(String pathPattern, Audience audience, Handler handler) {
    return new Route(Method.POST, Pattern.compile(pathPattern), audience, handler);
  }

  /** Returns a handler that responds with a value for {@code Json}. */
  static Handler json(Function<Request, Object> value) {
    return request -> request.exchange().sendJson(200, value.apply(request));
  }
}
