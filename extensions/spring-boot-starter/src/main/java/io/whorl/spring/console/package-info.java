/**
 * Starts the console for the application's node. The entry class is {@link
 * io.whorl.spring.console.WhorlConsoleAutoConfiguration}.
 *
 * <p>The module {@code whorl-console} is optional, so only a configuration that is conditional on it refers to its
 * classes.
 */
package io.whorl.spring.console;
