package io.rafty.vertx.internal.util;

import java.lang.invoke.MethodHandles;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;
import org.objectweb.asm.ClassWriter;
import org.objectweb.asm.Opcodes;
import org.objectweb.asm.Type;
import org.objectweb.asm.commons.GeneratorAdapter;

/** Proxies that let every exception pass, as Kotlin code does. The JDK's proxies would wrap a checked exception. */
final class Forwarders {

  /** The base of the generated classes. */
  abstract static class Forwarder {

    private List<Method> methods;
    private InvocationHandler handler;

    Object forward(int method, Object[] arguments) throws Throwable {
      return handler.invoke(this, methods.get(method), arguments);
    }
  }

  private static final Type BASE = Type.getType(Forwarder.class);
  private static final ClassValue<Class<?>> CLASSES = new ClassValue<>() {
    @Override
    protected Class<?> computeValue(Class<?> type) {
      try {
        return MethodHandles.lookup().defineHiddenClass(generate(type), true).lookupClass();
      } catch (IllegalAccessException e) {
        throw new IllegalStateException(e);
      }
    }
  };

  private Forwarders() {
  }

  /** The methods of an interface, in a fixed order. */
  static List<Method> methodsOf(Class<?> type) {
    return Stream.of(type.getMethods()).filter(method -> !Modifier.isStatic(method.getModifiers()))
      .sorted(Comparator.comparing(Method::toString)).toList();
  }

  static <T> T of(Class<T> type, InvocationHandler handler) {
    try {
      Forwarder forwarder = (Forwarder) CLASSES.get(type).getDeclaredConstructor().newInstance();
      forwarder.methods = methodsOf(type);
      forwarder.handler = handler;
      return type.cast(forwarder);
    } catch (ReflectiveOperationException e) {
      throw new IllegalStateException(e);
    }
  }

  private static byte[] generate(Class<?> type) {
    ClassWriter writer = new ClassWriter(ClassWriter.COMPUTE_FRAMES);
    writer.visit(Opcodes.V17, Opcodes.ACC_PUBLIC, BASE.getInternalName() + type.getSimpleName(), null,
      BASE.getInternalName(), new String[] {Type.getInternalName(type)});
    GeneratorAdapter constructor = begin(writer, org.objectweb.asm.commons.Method.getMethod("void <init>()"));
    constructor.invokeConstructor(BASE, org.objectweb.asm.commons.Method.getMethod("void <init>()"));
    end(constructor);
    List<Method> methods = methodsOf(type);
    for (int i = 0; i < methods.size(); i++) {
      GeneratorAdapter code = begin(writer, org.objectweb.asm.commons.Method.getMethod(methods.get(i)));
      code.push(i);
      code.loadArgArray();
      code.invokeVirtual(BASE, org.objectweb.asm.commons.Method.getMethod("Object forward(int, Object[])"));
      code.unbox(Type.getReturnType(methods.get(i)));
      end(code);
    }
    return writer.toByteArray();
  }

  private static GeneratorAdapter begin(ClassWriter writer, org.objectweb.asm.commons.Method method) {
    GeneratorAdapter code = new GeneratorAdapter(Opcodes.ACC_PUBLIC, method, null, null, writer);
    code.loadThis();
    return code;
  }

  private static void end(GeneratorAdapter code) {
    code.returnValue();
    code.endMethod();
  }
}
