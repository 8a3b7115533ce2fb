package io.whorl.spring;

import io.whorl.api.Codec;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.ObjectInputFilter;
import java.io.ObjectInputStream;
import java.io.ObjectOutputStream;
import java.io.ObjectStreamClass;
import java.io.OutputStream;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.util.ClassUtils;

/**
 * Writes the objects that applications put into HTTP sessions and caches. What both have in common everywhere is that they are
 * {@link java.io.Serializable}, so this uses Java's serialization, the only place of the product that does. Whoever can write to the bucket decides
 * which classes are made, and some classes do harm just by that: so only those of allowed packages are, and others are refused already when
 * they are written, while the developer looks.
 */
final class SerializedObjects implements Codec<Object> {
    /** Values of the JDK, and what Spring itself keeps in sessions. */
    private static final Set<String> ALWAYS = Set.of(
            "java.lang",
            "java.math",
            "java.net",
            "java.time.*",
            "java.util",
            "java.util.concurrent.*",
            "org.springframework.cache.support",
            "org.springframework.security.*",
            "org.springframework.util",
            "org.springframework.web.*");

    private final Set<String> patterns;
    private final ObjectInputFilter filter;
    private final @Nullable ClassLoader classLoader;

    SerializedObjects(Collection<String> packages) {
        this(packages, ClassUtils.getDefaultClassLoader());
    }

    /**
     * @param packages additional allowed packages, each with its subpackages
     * @param classLoader the application's class loader
     */
    SerializedObjects(Collection<String> packages, @Nullable ClassLoader classLoader) {
        this.classLoader = classLoader;
        this.patterns = Stream.concat(
                        ALWAYS.stream(), packages.stream().map(name -> name.endsWith(".*") ? name : name + ".*"))
                .collect(Collectors.toCollection(LinkedHashSet::new));
        this.filter = info -> {
            Class<?> type = info.serialClass();
            if (type == null) {
                return ObjectInputFilter.Status.UNDECIDED;
            }
            return isAllowed(type) ? ObjectInputFilter.Status.ALLOWED : ObjectInputFilter.Status.REJECTED;
        };
    }

    private boolean isAllowed(Class<?> type) {
        Class<?> element = type;
        while (element.isArray()) {
            element = element.getComponentType();
        }
        if (element.isPrimitive()) {
            return true;
        }
        String name = element.getPackageName();
        return patterns.stream()
                .anyMatch(pattern -> pattern.endsWith(".*")
                        ? (name + ".").startsWith(pattern.substring(0, pattern.length() - 1))
                        : name.equals(pattern));
    }

    @Override
    public byte[] encode(Object value) {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (ObjectOutputStream out = new Checked(bytes)) {
            out.writeObject(value);
        } catch (IOException e) {
            throw new IllegalArgumentException(
                    "an object of " + value.getClass() + " cannot be serialized: " + e
                            + "; make it Serializable, or define a bean whorlObjectCodec that can write it",
                    e);
        }
        return bytes.toByteArray();
    }

    @Override
    public Object decode(byte[] bytes) {
        try (ObjectInputStream in = new OfApplication(new ByteArrayInputStream(bytes))) {
            in.setObjectInputFilter(filter);
            return in.readObject();
        } catch (IOException | ClassNotFoundException e) {
            throw new IllegalArgumentException("an object cannot be read: " + e, e);
        }
    }

    /** Refuses what could not be read again. */
    private final class Checked extends ObjectOutputStream {
        Checked(OutputStream out) throws IOException {
            super(out);
        }

        /** The stream also writes down why it fails; nobody reads that. */
        @Override
        protected void annotateClass(Class<?> type) {
            if (!isAllowed(type) && !IOException.class.isAssignableFrom(type)) {
                throw new IllegalArgumentException(type.getName()
                        + " is in none of the packages that sessions and caches may have; add \""
                        + type.getPackageName() + "\" to whorl.serialization.allow");
            }
        }
    }

    /** Finds classes where the application has them, which is not always where this library is. */
    private final class OfApplication extends ObjectInputStream {
        OfApplication(ByteArrayInputStream in) throws IOException {
            super(in);
        }

        @Override
        protected Class<?> resolveClass(ObjectStreamClass type) throws IOException, ClassNotFoundException {
            try {
                return ClassUtils.forName(type.getName(), classLoader);
            } catch (ClassNotFoundException e) {
                return super.resolveClass(type);
            }
        }
    }
}
