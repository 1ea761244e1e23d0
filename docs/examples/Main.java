import java.util.*;

class Log {
  final String host; final Map<String, Integer> clock = new TreeMap<>();
  Log(String host) { this.host = host; }

  synchronized Map<String, Integer> event(String text, Map<String, Integer> heard) {
    heard.forEach((other, count) -> clock.merge(other, count, Math::max));
    clock.merge(host, 1, Integer::sum);
    var entries = new StringJoiner(",", "{", "}");
    clock.forEach((other, count) -> entries.add("\"" + other + "\":" + count));
    System.out.println(host + " " + entries + " " + text);
    return new TreeMap<>(clock);
  }
}

class Main {
  public static void main(String[] args) {
    Log a = new Log("A"), b = new Log("B");
    var clock = a.event("sends a request", Map.of());
    b.event("receives the request", clock);
  }
}
