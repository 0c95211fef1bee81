package io.rafty.vertx.service.internal.json;

import java.lang.reflect.Array;
import java.lang.reflect.Constructor;
import java.lang.reflect.Executable;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Calls the constructor that Kotlin generates for default values, because kotlin-reflect fails for some value classes.
 * That constructor takes all arguments, then bit masks that tell which arguments are omitted, and then a marker.
 */
final class KotlinDefaults implements ClassLayout.Defaults {

  /**
   * The name of the static method that a value class has in place of the generated constructor. The method returns the
   * underlying value.
   */
  private static final String FACTORY = "constructor-impl$default";

  private final Executable constructor;
  private final UnaryOperator<@Nullable Object> resultBoxer;
  private final List<UnaryOperator<@Nullable Object>> boxers = new ArrayList<>();
  private final List<@Nullable Object> placeholders = new ArrayList<>();

  private KotlinDefaults(Executable constructor, List<Field> fields) {
    this.constructor = constructor;
    this.resultBoxer = constructor instanceof Method ? ValueClasses.boxer(constructor.getDeclaringClass())
      : value -> value;
    for (int i = 0; i < fields.size(); i++) {
      Class<?> parameter = constructor.getParameterTypes()[i];
      boxers.add(parameter == fields.get(i).getType() ? value -> value : ValueClasses.boxer(parameter));
      // an omitted argument is passed as the default of its type: zero, false or null
      placeholders.add(Array.get(Array.newInstance(parameter, 1), 0));
    }
  }

  /**
   * Finds the generated constructor of a class whose primary constructor takes these fields, and has at least one
   * default value.
   */
  static KotlinDefaults of(Class<?> type, List<Field> fields) {
    return new KotlinDefaults(Stream.<Executable>concat(Stream.of(type.getDeclaredConstructors()),
        Stream.of(type.getDeclaredMethods()).filter(method -> method.getName().equals(FACTORY)))
      .filter(each -> each.isSynthetic() && matches(each.getParameterTypes(), fields) && each.trySetAccessible())
      .findFirst().orElseThrow(() -> ClassLayout.unreadable(type)), fields);
  }

  /**
   * True if these are the parameters of the generated constructor. A parameter may have the declared value class
   * instead of the field's type, because Kotlin boxes a value class whose underlying value may be null.
   */
  private static boolean matches(Class<?>[] parameters, List<Field> fields) {
    return parameters.length == fields.size() + maskCount(fields.size()) + 1
      && IntStream.range(0, parameters.length - 1).allMatch(i -> i >= fields.size() ? parameters[i] == int.class
        : parameters[i] == fields.get(i).getType()
          || parameters[i] == KotlinClasses.declaredClass(fields.get(i)).orElse(null));
  }

  private static int maskCount(int arguments) {
    return (arguments + Integer.SIZE - 1) / Integer.SIZE;
  }

  @Override
  public Object create(@Nullable Object[] values, boolean[] given) throws ReflectiveOperationException {
    @Nullable Object[] arguments = new Object[constructor.getParameterCount()];
    int[] masks = new int[maskCount(values.length)];
    for (int i = 0; i < values.length; i++) {
      arguments[i] = given[i] ? boxers.get(i).apply(values[i]) : placeholders.get(i);
      masks[i / Integer.SIZE] |= given[i] ? 0 : 1 << (i % Integer.SIZE);
    }
    for (int i = 0; i < masks.length; i++) {
      arguments[values.length + i] = masks[i];
    }
    return Objects.requireNonNull(resultBoxer.apply(constructor instanceof Method factory
      ? factory.invoke(null, arguments) : ((Constructor<?>) constructor).newInstance(arguments)));
  }
}
