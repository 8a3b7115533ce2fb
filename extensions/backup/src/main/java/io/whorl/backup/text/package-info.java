/**
 * Converts between the entries of a bucket and CSV or JSON text. This package is not API: its types are public only for
 * use by {@code io.whorl.backup}, and may change in any release.
 *
 * <p>Entry classes: {@link io.whorl.backup.text.EntryReader} and {@link io.whorl.backup.text.EntryWriter}. A file is
 * either in the <i>export layout</i>, whose columns {@link io.whorl.backup.text.TextLayout} defines, or is a
 * <i>table</i> with any columns, of which a {@link io.whorl.backup.text.ColumnChoice} selects some.
 *
 * <p>Invariants:
 * <ul>
 *   <li>The heap that a reader needs does not depend on the size of the file. Keys and values are read as UTF-8 bytes,
 *       because a string of the largest value needs several times its size.
 *   <li>Messages quote the file only through {@link io.whorl.backup.text.Excerpt}.
 * </ul>
 */
package io.whorl.backup.text;
