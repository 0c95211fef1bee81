package io.rafty.vertx;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.junit.jupiter.api.Tag;

/**
 * Marks a test class that runs in virtual time, and so only computes. These classes share one JVM with the optimizing
 * compiler. The methods of a class run in parallel, so they must share no state.
 */
@Retention(RetentionPolicy.RUNTIME)
@Tag("simulated")
@Target(ElementType.TYPE)
public @interface Simulated {
}
