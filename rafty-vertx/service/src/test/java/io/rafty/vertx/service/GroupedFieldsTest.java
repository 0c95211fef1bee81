package io.rafty.vertx.service;

import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** A state may group its collections in records, at any depth. */
class GroupedFieldsTest {

  record Orders(List<String> open) {
  }

  record Sales(Orders orders) {
  }

  record Company(Sales sales) {
  }

  record Settings(int limit) {
  }

  record Fixed(List<String> all, Settings settings) {
  }

  record Endless(List<String> all, Link link) {
  }

  record Link(Endless next) {
  }

  @Test
  void aGroupMayConsistOfOtherGroups() {
    ScriptedService<Company, Void> service = ScriptedService.of(Company.class);
    service.run(company -> company.sales.orders.open.add("first"));
    service.assertEverywhere("[first]", company -> company.sales.orders.open);
  }

  @Test
  void aRecordWithoutCollectionsOrWithoutAnEndIsRejected() {
    Map.of(Fixed.class, "Fixed.settings", Endless.class, "Link.next").forEach((state, field) -> {
      String message = assertThrows(IllegalArgumentException.class, () -> Service.create("a", state)).getMessage();
      assertTrue(message.contains("cannot change the state field " + field), message);
    });
  }
}
