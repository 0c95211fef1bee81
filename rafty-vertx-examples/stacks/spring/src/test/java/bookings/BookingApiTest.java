package bookings;

import static bookings.Caller.json;
import static org.assertj.core.api.Assertions.assertThat;

import io.vertx.core.json.JsonObject;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.context.annotation.Import;
import org.springframework.test.annotation.DirtiesContext;
import org.springframework.test.context.ActiveProfiles;
import org.springframework.test.context.DynamicPropertyRegistry;
import org.springframework.test.context.DynamicPropertySource;

@Import(Caller.Users.class)
// tag::test[]
@SpringBootTest(webEnvironment = SpringBootTest.WebEnvironment.RANDOM_PORT)
@ActiveProfiles("test") // sets rafty.port to 0
@DirtiesContext // stops the node before JUnit deletes its folder
class BookingApiTest {

  @TempDir
  static Path folder;

  @DynamicPropertySource
  static void dataFolder(DynamicPropertyRegistry properties) {
    properties.add("rafty.data-folder", folder::toString);
  }
  // end::test[]

  private Caller ann;
  private Caller bob;

  @BeforeEach
  void logIn(@Value("${local.server.port}") int port) {
    ann = new Caller(port, "ann");
    bob = new Caller(port, "bob");
  }

  private static HttpResponse<String> book(Caller caller, String room, String... headers) {
    return caller.post("/bookings", "{'room':'" + room + "','nights':2}", headers);
  }

  @Test
  void onlyItsGuestSeesABookingAndItsInvoice() {
    HttpResponse<String> booked = book(ann, "1");
    String path = "/bookings/" + json(booked).getLong("id");

    assertThat(booked.statusCode()).isEqualTo(201);
    assertThat(ann.get(path).body()).isEqualTo(booked.body());
    assertThat(json(ann.get(path + "/invoice")).getLong("cents")).isEqualTo(18_000);
    assertThat(bob.get(path).statusCode()).isEqualTo(404);
    assertThat(bob.get(path + "/invoice").statusCode()).isEqualTo(404);
    assertThat(new Caller(ann.port(), "").get(path).statusCode()).isEqualTo(401);
  }

  @Test
  void aRejectionKeepsItsStatusCodeAndMessage() {
    book(ann, "2");
    HttpResponse<String> again = book(ann, "2");

    assertThat(again.statusCode()).isEqualTo(409);
    assertThat(json(again))
      .isEqualTo(JsonObject.of("error", "COMMAND_FAILED", "reason", "the room is taken", "code", "TAKEN"));
  }

  @Test
  void anInvalidRequestGets400() {
    for (String body : new String[] {"{'room':'3','nights':-3}", "{'room':' ','nights':1}", "{'nights':1}",
      "{'room':'3'}", "{'room':'3','nights':'many'}", "{", ""}) {
      assertThat(ann.post("/bookings", body).statusCode()).as(body).isEqualTo(400);
    }
    assertThat(json(ann.post("/bookings", "{'room':'3','nights':-3}")).getString("reason")).startsWith("nights ");
    assertThat(book(ann, "3", "Idempotency-Key", "with spaces").statusCode()).isEqualTo(400);
    assertThat(ann.get("/bookings/first").statusCode()).isEqualTo(400);
    assertThat(book(ann, "3").statusCode()).isEqualTo(201);
  }

  @Test
  void springsOwnErrorsKeepTheirStatuses() {
    assertThat(ann.get("/nothing").statusCode()).isEqualTo(404);
    assertThat(ann.get("/bookings").statusCode()).isEqualTo(405);
  }

  @Test
  void aCallerMaySendTheIndexFromAnEarlierResponse() {
    String since = book(ann, "7", "Idempotency-Key", "first").headers().firstValue("X-Raft-Applied").orElseThrow();

    assertThat(book(ann, "8", "Idempotency-Key", "second", "Idempotency-Since", since).statusCode()).isEqualTo(201);
    assertThat(book(ann, "9", "Idempotency-Key", "third", "Idempotency-Since", "soon").statusCode()).isEqualTo(400);
  }

  @Test
  void twoUsersWithTheSameKeyEachGetTheirOwnBookingOnce() {
    HttpResponse<String> forAnn = book(ann, "4", "Idempotency-Key", "same");
    HttpResponse<String> forBob = book(bob, "5", "Idempotency-Key", "same");

    assertThat(json(forAnn).getString("guest")).isEqualTo("ann");
    assertThat(json(forBob).getString("guest")).isEqualTo("bob");
    assertThat(book(ann, "4", "Idempotency-Key", "same").body()).isEqualTo(forAnn.body());
    assertThat(book(bob, "5", "Idempotency-Key", "same").body()).isEqualTo(forBob.body());
    assertThat(json(book(ann, "6", "Idempotency-Key", "same")).getString("error")).isEqualTo("KEY_REUSED");
  }
}
