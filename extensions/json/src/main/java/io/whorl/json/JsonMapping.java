package io.whorl.json;

/**
 * Converts one type with one Jackson mapper. There is an implementation for each major version of Jackson, and no other
 * class of this package needs both. The methods throw the exceptions of {@link JsonErrors}.
 */
interface JsonMapping<T> {

    /** Returns the name of the type, for messages. */
    String typeName();

    /** Returns the bytes to store, which have the properties of the declared type. */
    byte[] write(T value);

    T read(byte[] json);

    /** Writes the properties of the value's actual classes, including those that only a subclass has. */
    byte[] writeAllProperties(T value);

    /** Returns true if {@link #writeAllProperties} returns the same as {@link #write} for this value. */
    boolean writesAllProperties(T value);

    /** Parses JSON into the form that {@link JsonContent} compares. */
    Object parse(byte[] json);
}
