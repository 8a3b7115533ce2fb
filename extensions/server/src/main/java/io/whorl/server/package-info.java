/**
 * The {@code whorl} command line with the commands that run nodes: {@code serve}, {@code dev} and {@code console}.
 * Entry class: {@link io.whorl.server.ServerMain}, which is the only Java API of this module.
 *
 * <p>Invariants: nothing listens beyond the loopback interface unless an option says so. A command that receives SIGTERM
 * or SIGINT closes its nodes before the process exits.
 */
package io.whorl.server;
