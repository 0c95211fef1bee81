package io.rafty.vertx.service;

import io.vertx.core.json.jackson.JacksonCodec;
import io.vertx.core.spi.JsonFactory;
import io.vertx.core.spi.json.JsonCodec;

/** Vert.x would use jackson-databind from the class path of the tests, but the library must work without it. */
public final class WithoutDatabind implements JsonFactory {

  @Override
  public JsonCodec codec() {
    return new JacksonCodec();
  }
}
