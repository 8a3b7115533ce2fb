package io.whorl.internal.handle;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.whorl.api.Bucket;
import java.lang.reflect.Array;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/**
 * A method that is added to a released interface has a default that throws {@link UnsupportedOperationException}, so
 * that existing implementations still compile. The compiler therefore does not report a handle that fails to override
 * the method. This test does.
 */
class HandleOverridesTest {
    @Test
    void the_bucket_handles_override_every_unsupported_default_method() {
        assertThat(unsupportedMethods(BucketHandle.class)).isEmpty();
        assertThat(unsupportedMethods(AsyncBucketHandle.class)).isEmpty();
    }

    @Test
    void the_handles_of_sets_and_counters_override_every_unsupported_default_method() {
        assertThat(List.of(SetsHandle.class, AsyncSetsHandle.class, CountersHandle.class, AsyncCountersHandle.class))
                .allSatisfy(handle -> assertThat(unsupportedMethods(handle)).isEmpty());
    }

    @Test
    void detects_an_unsupported_default_method() {
        assertThat(unsupportedMethods(Bucket.class)).contains("explain");
    }

    private static List<String> unsupportedMethods(Class<?> type) {
        return Stream.of(type.getMethods())
                .filter(method -> method.isDefault() && isUnsupported(method))
                .map(Method::getName)
                .toList();
    }

    /** Calls a default method with null and zero arguments, on an object whose other methods all return null. */
    private static boolean isUnsupported(Method method) {
        Class<?> owner = method.getDeclaringClass();
        Object proxy =
                Proxy.newProxyInstance(owner.getClassLoader(), new Class<?>[] {owner}, (self, called, args) -> null);
        Object[] arguments = Stream.of(method.getParameterTypes())
                .map(type -> Array.get(Array.newInstance(type, 1), 0))
                .toArray();
        return catchThrowable(() -> InvocationHandler.invokeDefault(proxy, method, arguments))
                instanceof UnsupportedOperationException;
    }
}
