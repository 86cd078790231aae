package conclave;

import java.io.IOException;
import java.net.URI;
import java.net.URLEncoder;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Sends the calls to the HTTP service, and turns its refusals into exceptions. */
record Client(String url, String token) {
  private static final HttpClient HTTP =
      HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).proxy(HttpClient.Builder.NO_PROXY).build();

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
        var response = HTTP.send(request.build(), HttpResponse.BodyHandlers.ofString());
        if (response.statusCode() == 429) continue;
        Object body = response.body().isEmpty() ? null : Json.parse(response.body());
        if (response.statusCode() < 400) return body;
        Map<?, ?> error = Json.pick(Map.class, body, "error");
        throw new ConclaveException((String) error.get("code"), (String) error.get("message"), null);
      }
    } catch (IOException error) {
      throw new ConclaveException("Stopped", "the cluster does not respond: " + error, error);
    } catch (InterruptedException error) {
      Thread.currentThread().interrupt();
      throw new ConclaveException("Aborted", "the call was interrupted", error);
    }
  }

  private static String escaped(Object value) {
    return URLEncoder.encode(value.toString(), StandardCharsets.UTF_8).replace("+", "%20");
  }
}
