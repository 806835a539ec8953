/// Files on disk that must be whole after any crash, disks that hang, and libraries that lie beside the program's own.
/// It needs nothing of the other packages, and each of them may use it.
@org.jspecify.annotations.NullMarked
package org.carrel.base.file;
