package io.whorl.spring;

import java.io.Externalizable;
import java.io.IOException;
import java.io.ObjectOutputStream;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Copies the result of Kotlin's {@code buildList}, {@code buildSet} or {@code buildMap} into a collection of the JDK.
 * Kotlin's serial forms of these collections are not among the {@link AllowedClasses}, because they allocate the size
 * that the stream states without asking the stream's filter. A few bytes could exhaust the heap.
 *
 * <p>A serial form reveals its content only by writing it, so this class poses as a stream. It receives a tag, the
 * size, and then the elements, or the keys and values in turn.
 */
final class KotlinCollectionCopier extends ObjectOutputStream {
    private static final String COLLECTION = "kotlin.collections.builders.SerializedCollection";
    private static final String MAP = "kotlin.collections.builders.SerializedMap";
    private static final int SET_TAG = 1;

    private final List<@Nullable Object> objects = new ArrayList<>();
    private int tag;

    private KotlinCollectionCopier() throws IOException {}

    static boolean accepts(Object object) {
        String name = object.getClass().getName();
        return name.equals(COLLECTION) || name.equals(MAP);
    }

    static Object copy(Object serialForm) throws IOException {
        KotlinCollectionCopier copier = new KotlinCollectionCopier();
        ((Externalizable) serialForm).writeExternal(copier);
        if (serialForm.getClass().getName().equals(COLLECTION)) {
            return copier.tag == SET_TAG ? new LinkedHashSet<>(copier.objects) : copier.objects;
        }
        Map<@Nullable Object, @Nullable Object> map = new LinkedHashMap<>();
        for (int i = 0; i < copier.objects.size(); i += 2) {
            map.put(copier.objects.get(i), copier.objects.get(i + 1));
        }
        return map;
    }

    @Override
    public void writeByte(int value) {
        tag = value;
    }

    @Override
    public void writeInt(int size) {
        // The number of objects implies the size.
    }

    @Override
    protected void writeObjectOverride(@Nullable Object object) {
        objects.add(object);
    }
}
