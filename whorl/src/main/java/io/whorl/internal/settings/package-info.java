/**
 * Parses options that are given as text, for {@link io.whorl.WhorlBuilder#settings}, the server and the command line. Entry
 * class: {@link io.whorl.internal.settings.NodeSettings}.
 *
 * <p>Invariant: no class here creates a logger, because the server reads its log level with them.
 */
package io.whorl.internal.settings;
