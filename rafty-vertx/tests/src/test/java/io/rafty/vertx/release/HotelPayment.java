package io.rafty.vertx.release;

import java.time.Instant;

/**
 * A payment of the Kotlin service {@code Hotel}. The field {@code paidAt} was added without {@code @Since}, and an
 * {@code Instant} has no empty value, so it is null in older payments. Only a Java record allows that.
 */
record HotelPayment(long euros, Instant paidAt) {
}
