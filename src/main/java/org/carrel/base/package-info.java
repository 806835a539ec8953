/// Small utilities that every package except `domain` and the features' models may use. Look here before you write
/// code for threads (`Threads`), polling (`Loop`), closing resources (`Closer`), hashes (`Digests`) or random
/// bytes (`RandomBytes`).
package org.carrel.base;
