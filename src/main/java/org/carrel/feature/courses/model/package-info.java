/// People who come together to use some apps, and whether the machines hold them. Begin with `Course`.
package org.carrel.feature.courses.model;
