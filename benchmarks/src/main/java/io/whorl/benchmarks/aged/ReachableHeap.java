package io.whorl.benchmarks.aged;

import io.whorl.core.version.DotSet;
import java.lang.ref.Reference;
import java.lang.reflect.Array;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.ArrayDeque;
import java.util.Collections;
import java.util.Deque;
import java.util.IdentityHashMap;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * Adds up the objects that a simulated node refers to, as HotSpot lays them out with compressed pointers. The size of the
 * whole heap would include the other nodes, the disks and the simulator's own history.
 */
final class ReachableHeap {
    private static final int OBJECT_HEADER_BYTES = 12;
    private static final int ARRAY_HEADER_BYTES = 16;
    private static final int ALIGNMENT_BYTES = 8;

    private final Set<Object> visited = Collections.newSetFromMap(new IdentityHashMap<>());
    private final Deque<OwnedObject> pending = new ArrayDeque<>();

    private record OwnedObject(Object object, String owner) {}

    private ReachableHeap() {}

    /** Returns the bytes by the field of a Whorl class through which they were first reached. */
    static Map<String, Long> of(Object root) {
        ReachableHeap heap = new ReachableHeap();
        Map<String, Long> bytes = new TreeMap<>();
        heap.add(root, "root");
        while (!heap.pending.isEmpty()) {
            OwnedObject next = heap.pending.remove();
            long size = next.object.getClass().isArray() ? heap.visitArray(next) : heap.visitFields(next);
            bytes.merge(next.owner, (size + ALIGNMENT_BYTES - 1) / ALIGNMENT_BYTES * ALIGNMENT_BYTES, Long::sum);
        }
        return bytes;
    }

    private void add(Object object, String owner) {
        if (object != null && !isOutsideNode(object) && visited.add(object)) {
            pending.add(new OwnedObject(object, owner));
        }
    }

    /** The storage engine is left out, because the simulator gives a record cache to every second process at random. */
    private static boolean isOutsideNode(Object object) {
        String name = object.getClass().getName();
        return object instanceof Class
                || object instanceof ClassLoader
                || object instanceof Thread
                || object instanceof Reference
                || Stream.of("io.whorl.testkit.", "io.whorl.storage.", "io.whorl.benchmarks.", "org.slf4j.")
                        .anyMatch(name::startsWith);
    }

    private long visitArray(OwnedObject array) {
        if (array.object instanceof Object[] elements) {
            for (Object element : elements) {
                add(element, array.owner);
            }
        }
        return ARRAY_HEADER_BYTES
                + Array.getLength(array.object)
                        * bytesOf(array.object.getClass().getComponentType());
    }

    private long visitFields(OwnedObject instance) {
        long size = OBJECT_HEADER_BYTES;
        for (Class<?> type = instance.object.getClass(); type != null; type = type.getSuperclass()) {
            boolean isOwner = type.getName().startsWith("io.whorl.")
                    && !type.isRecord()
                    && !type.isHidden()
                    && type != DotSet.class;
            for (Field field : type.getDeclaredFields()) {
                if (Modifier.isStatic(field.getModifiers())) {
                    continue;
                }
                size += bytesOf(field.getType());
                if (!field.getType().isPrimitive() && field.trySetAccessible()) {
                    add(
                            read(field, instance.object),
                            isOwner ? type.getSimpleName() + "." + field.getName() : instance.owner);
                }
            }
        }
        return size;
    }

    private static Object read(Field field, Object instance) {
        try {
            return field.get(instance);
        } catch (IllegalAccessException e) {
            throw new IllegalStateException("cannot read " + field, e);
        }
    }

    private static long bytesOf(Class<?> type) {
        return switch (type.getName()) {
            case "boolean", "byte" -> 1;
            case "char", "short" -> 2;
            case "long", "double" -> 8;
            default -> 4;
        };
    }
}
