/**
 * Codecs that store objects as JSON. Start with {@link io.whorl.json.JsonCodec}.
 *
 * <p>The stored bytes are plain UTF-8 JSON without class names, so other programs can read them, and a class can be
 * renamed or moved.
 */
package io.whorl.json;
