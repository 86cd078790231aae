package conclave;

import java.net.URI;
import java.net.URLEncoder;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;

/** Sends the calls to the HTTP service, and turns its refusals into exceptions. */
record Client(String url, String token) {
  private static final HttpClient HTTP =
      HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).proxy(HttpClient.Builder.NO_PROXY).build();
  private static final Map<Client, Future<?>> INTERRUPTED = new ConcurrentHashMap<>();

  /** Loads this class, which takes about as long as the start of a cluster and can happen meanwhile. */
  static void prepare() {}

  Object call(String route, List<?> gaps, Map<String, ?> members) {
    String method = route.split(" ")[0];
    String path = route.substring(method.length() + 1);
    for (Object gap : gaps) path = path.replaceFirst("\\{}", escaped(gap));
    var given = new HashMap<String, Object>(members);
    var request = HttpRequest.newBuilder().header("Content-Type", "application/json");
    if (token != null) request.header("Authorization", "Bearer " + token);
    if (given.containsKey("timeoutMs")) request.header("Conclave-Timeout-Ms", given.remove("timeoutMs").toString());
    if (method.equals("GET")) {
      for (var key : given.keySet()) path += (path.contains("?") ? "&" : "?") + key + "=" + escaped(given.get(key));
    } else request.method(method, HttpRequest.BodyPublishers.ofString(Json.write(given)));
    try {
      for (request.uri(URI.create(url + path)); ; Thread.sleep(100)) {
        var response = send(request.build());
        if (response.statusCode() == 429) continue;
        Object body = response.body().isEmpty() ? null : Json.parse(response.body());
        if (response.statusCode() < 400) return body;
        Map<?, ?> error = Json.pick(Map.class, body, "error");
        throw new ConclaveException((String) error.get("code"), (String) error.get("message"), null);
      }
    } catch (ExecutionException error) {
      throw new ConclaveException("Stopped", "The cluster does not respond: " + error.getCause(), error.getCause());
    } catch (InterruptedException error) {
      Thread.currentThread().interrupt();
      throw new ConclaveException("Aborted", "The call was interrupted.", error);
    }
  }

  /** A runner's timeout interrupts a wait. Its request stays open until the next call, so that the report names it. */
  private HttpResponse<String> send(HttpRequest request) throws ExecutionException, InterruptedException {
    Future<?> earlier = request.uri().getPath().equals("/v1/tests/report") ? null : INTERRUPTED.remove(this);
    if (earlier != null) earlier.cancel(true);
    var response = HTTP.sendAsync(request, HttpResponse.BodyHandlers.ofString());
    try {
      return response.get();
    } catch (InterruptedException error) {
      earlier = INTERRUPTED.put(this, response);
      if (earlier != null) earlier.cancel(true);
      throw error;
    }
  }

  private static String escaped(Object value) {
    return URLEncoder.encode(value.toString(), StandardCharsets.UTF_8).replace("+", "%20");
  }
}
