/**
 * Mutation testing of changed lines with PIT. {@link io.whorl.mutation.MutationMain} is the entry class. PIT loads the
 * other public classes as plugins. A mutant counts as killed only if a test fails that passes without it.
 */
package io.whorl.mutation;
