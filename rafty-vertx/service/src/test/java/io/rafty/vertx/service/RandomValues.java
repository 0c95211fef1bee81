package io.rafty.vertx.service;

import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.net.URI;
import java.time.DayOfWeek;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.MonthDay;
import java.time.OffsetDateTime;
import java.time.OffsetTime;
import java.time.Period;
import java.time.Year;
import java.time.YearMonth;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.UUID;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Generates values of every supported type, with the extremes of each. */
final class RandomValues {

  enum Size { SMALL, LARGE }

  record Point(int x, Optional<String> name, List<Long> path) {
  }

  record Pair<A, B>(A first, List<B> rest) {
  }

  sealed interface Outcome<T> permits Ok, Failed {
  }

  record Ok<T>(T value) implements Outcome<T> {
  }

  record Failed<T>(String why) implements Outcome<T> {
  }

  record Numbers(byte tiny, short small, int normal, long large, float single, double twice, char letter, boolean truth,
                 BigInteger whole, BigDecimal decimal) {
  }

  record Times(Instant instant, LocalDate date, LocalTime time, LocalDateTime dateTime, OffsetTime offsetTime,
               OffsetDateTime offsetDateTime, ZonedDateTime zoned, ZoneId zone, ZoneOffset offset, Duration duration,
               Period period, Year year, YearMonth month, MonthDay day, DayOfWeek weekday) {
  }

  record Everything(Numbers numbers, Times times, String text, UUID id, URI uri, Size size, byte[] bytes, Buffer buffer,
                    JsonObject object, JsonArray array, Set<Point> points, Map<Point, ZoneId> byPoint,
                    Map<Period, Set<ZoneId>> byPeriod, Pair<UUID, Pair<Float, Size>> pair, Outcome<LocalTime> outcome) {

    /** Returns the fields in a form that {@code equals} compares by content, which it does not do for a byte array. */
    List<Object> comparable() {
      return List.of(numbers, times, text, id, uri, size, Buffer.buffer(bytes), buffer, object, array,
        new HashSet<>(points), new HashMap<>(byPoint), new HashMap<>(byPeriod), pair, outcome);
    }
  }

  private final RandomGenerator random;

  RandomValues(long seed) {
    this.random = new SplittableRandom(seed);
  }

  private long between(long min, long max) {
    int choice = random.nextInt(5);
    return choice == 0 ? min : choice == 1 ? max : choice == 2 ? Math.max(min, random.nextInt(3))
      : random.nextLong(min, max);
  }

  private long any() {
    return between(Long.MIN_VALUE, Long.MAX_VALUE);
  }

  private <T> List<T> some(Supplier<T> element) {
    return Stream.generate(element).limit(random.nextInt(4)).toList();
  }

  private char letter() {
    return random.nextBoolean() ? "a\"\\\n\0\ud800\uffff/".charAt(random.nextInt(8)) : (char) random.nextInt();
  }

  private String text() {
    return some(this::letter).stream().map(String::valueOf).collect(Collectors.joining());
  }

  private byte[] bytes() {
    byte[] bytes = new byte[random.nextInt(9)];
    random.nextBytes(bytes);
    return bytes;
  }

  private float single() {
    float number = Float.intBitsToFloat(random.nextInt());
    return Float.isFinite(number) ? number : -0f;
  }

  private double twice() {
    double number = Double.longBitsToDouble(any());
    return Double.isFinite(number) ? number : Double.MAX_VALUE;
  }

  private ZoneId zone() {
    return ZoneId.of(List.of("UTC", "Z", "Europe/Paris", "Asia/Kathmandu", "-03:30").get(random.nextInt(5)));
  }

  private Period period() {
    return Period.of((int) any(), random.nextInt(), random.nextInt(3));
  }

  private Times times() {
    LocalDate date = LocalDate.ofEpochDay(between(LocalDate.MIN.toEpochDay() + 2, LocalDate.MAX.toEpochDay() - 2)
      / (random.nextBoolean() ? 1 : 100_000));
    LocalTime time = LocalTime.ofNanoOfDay(between(0, LocalTime.MAX.toNanoOfDay()));
    ZoneOffset offset = ZoneOffset.ofTotalSeconds((int) between(-64_800, 64_800));
    return new Times(date.atTime(time).toInstant(offset), date, time, date.atTime(time), time.atOffset(offset),
      date.atTime(time).atOffset(offset), Instant.ofEpochSecond(random.nextInt()).atZone(zone()), zone(), offset,
      Duration.ofSeconds(any() / 2, random.nextInt()), period(), Year.from(date), YearMonth.from(date),
      MonthDay.from(date), date.getDayOfWeek());
  }

  private Object node(int depth) {
    return switch (random.nextInt(depth > 2 ? 6 : 8)) {
      case 0 -> null;
      case 1 -> text();
      case 2 -> any();
      case 3 -> twice();
      case 4 -> random.nextBoolean();
      case 5 -> new BigDecimal("0.1234567890123456789012345" + random.nextInt(1, 10));
      case 6 -> object(depth + 1);
      default -> array(depth + 1);
    };
  }

  private JsonObject object(int depth) {
    JsonObject object = new JsonObject();
    some(this::text).forEach(name -> object.put(name, node(depth)));
    return object;
  }

  private JsonArray array(int depth) {
    return new JsonArray(new ArrayList<>(some(() -> node(depth))));
  }

  private Point point() {
    return new Point(random.nextInt(2), some(this::text).stream().findFirst(), some(this::any));
  }

  Everything everything() {
    Map<Point, ZoneId> byPoint = new HashMap<>();
    some(this::point).forEach(point -> byPoint.put(point, zone()));
    Numbers numbers = new Numbers((byte) any(), (short) any(), (int) any(), any(), single(), twice(), letter(),
      random.nextBoolean(), BigInteger.valueOf(any()).pow(random.nextInt(50)),
      BigDecimal.valueOf(any(), (int) between(-1000, 1000)));
    Size size = Size.values()[random.nextInt(2)];
    return new Everything(numbers, times(), text(), new UUID(any(), any()),
      URI.create("https://example.org/é%20" + any() + "?a=b#c"), size, bytes(), Buffer.buffer(bytes()), object(0),
      array(0), new HashSet<>(some(this::point)), byPoint, Map.of(period(), new HashSet<>(some(this::zone))),
      new Pair<>(new UUID(1, any()), some(() -> new Pair<>(single(), List.of(size)))),
      random.nextBoolean() ? new Ok<>(times().time) : new Failed<>(text()));
  }
}
