/**
 * The {@code whorl} command line. Entry class: {@link io.whorl.cli.Main}, which is the only Java API of this module.
 *
 * <p>Each command is a class in one of the subpackages {@code data}, {@code cluster}, {@code backup} and
 * {@code cert}. Those import {@code command}, which has the base classes, and do not import each other. A command
 * accesses the cluster as an ordinary client. This package assembles the commands, and has those that describe the
 * others.
 */
package io.whorl.cli;
