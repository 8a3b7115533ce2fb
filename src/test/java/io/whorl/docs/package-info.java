/**
 * Tests that compare the documentation with the code: the methods, options, defaults, exceptions and metrics that it
 * mentions, and its links, commands and Java snippets.
 *
 * <p>Every snippet in a document must occur in a compiled source. Most are in {@code TutorialTest}, or in the
 * classes whose names end with {@code Examples}.
 */
package io.whorl.docs;
