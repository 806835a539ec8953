/// Apps that users publish: begin at `PublishedApp`, of which every node has a copy, and at its `merged`.
package org.carrel.domain.publish;
