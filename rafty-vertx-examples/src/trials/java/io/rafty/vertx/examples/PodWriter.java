package io.rafty.vertx.examples;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.util.List;
import java.util.stream.Collectors;

/** A pod that adds one piece of a new article about ten times a second, through the Service and without retries. */
final class PodWriter {

  /** A request and its HTTP status, which is 0 if there was no response. */
  record Write(int article, int status) {

    boolean acknowledged() {
      return status == 200;
    }
  }

  private static final String POD = """
    apiVersion: v1
    kind: Pod
    metadata: {name: writer}
    spec:
      restartPolicy: Never
      activeDeadlineSeconds: 7200
      terminationGracePeriodSeconds: 1
      securityContext: {runAsNonRoot: true, seccompProfile: {type: RuntimeDefault}}
      containers:
        - name: writer
          image: THE_IMAGE
          securityContext: {allowPrivilegeEscalation: false, capabilities: {drop: [ALL]}}
          command:
            - bash
            - -c
            - |
              for i in {1..72000}; do
                curl -s -m 15 --connect-timeout 2 -o /dev/null -w "$i %{http_code}\\n" -X POST THE_URL/a$i/1
                sleep 0.1
              done
    """;
  private static final String URL = "$NAME-web:8080/stock";
  private static final int READS_AT_ONCE = 1_000;

  private final TrialNamespace namespace;

  private PodWriter(TrialNamespace namespace) {
    this.namespace = namespace;
  }

  static PodWriter start(TrialNamespace namespace) throws IOException, InterruptedException {
    return start(namespace, POD);
  }

  /** Starts a pod that writes nothing, so that it cannot replace the lost writes of an earlier pod. */
  static PodWriter idle(TrialNamespace namespace) throws IOException, InterruptedException {
    return start(namespace, POD.replaceFirst("(?s)for i in.*done", "sleep 7200"));
  }

  private static PodWriter start(TrialNamespace namespace, String pod) throws IOException, InterruptedException {
    namespace.run("sed \"s|THE_IMAGE|$IMAGE|; s|THE_URL|" + URL + "|\" <<'END' | kubectl create -f -\n" + pod + "END\n"
      + "kubectl wait pod/writer --for=condition=Ready --timeout=5m");
    return new PodWriter(namespace);
  }

  /** All requests that have ended, in order. */
  List<Write> writes() throws IOException, InterruptedException {
    return namespace.run("kubectl logs writer").lines().filter(line -> line.matches("\\d+ \\d{3}"))
      .map(line -> line.split(" ")).map(words -> new Write(Integer.parseInt(words[0]), Integer.parseInt(words[1])))
      .toList();
  }

  /** Waits until three requests that began after this call have been acknowledged, and then returns all requests. */
  List<Write> afterNewWrites() throws IOException, InterruptedException {
    namespace.run("until [ $(kubectl logs writer | tail -n +" + (writes().size() + 2) + " | grep -c ' 200$') -ge 3 ]\n"
      + "do sleep 0.5; done");
    return writes();
  }

  /** Reads the article of each acknowledged request, and checks how many pieces of it there are. */
  void assertStock(List<Write> writes, int pieces) throws IOException, InterruptedException {
    List<String> articles = writes.stream().filter(Write::acknowledged).map(write -> "a" + write.article()).toList();
    for (int from = 0; from < articles.size(); from += READS_AT_ONCE) {
      List<String> some = articles.subList(from, Math.min(articles.size(), from + READS_AT_ONCE));
      String read = namespace.run("kubectl exec writer -- curl -fsS --fail-early --retry 10 --retry-all-errors"
        + " -w '\\n' \"" + URL + some.stream().collect(Collectors.joining(",", "/{", "}\"")));
      assertEquals(some.stream().map(article -> "{\"article\":\"" + article + "\",\"pieces\":" + pieces + "}").toList(),
        read.lines().filter(line -> !line.isEmpty()).toList());
    }
  }
}
