// Adds homes and moves to the Cluster page. The cards of the nodes do not wait for them.
import "./cluster.js";

import("./homemoves.js");
