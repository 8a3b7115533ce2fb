/** A complete HTTP service in plain Java, with readiness and shutdown. Start with {@code ServiceMain}. */
package io.whorl.examples.service;
