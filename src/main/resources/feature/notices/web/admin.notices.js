// Adds the announcement button to the administration page.
import "./admin.js";
import { h } from "./dom.js";
import { toast } from "./frame.js";
import { t } from "./words.js";

const onclick = () => import("./announce.js").then((form) => form.announce()).catch((error) => toast(error.message, "bad"));
document.getElementById("actions")?.prepend(h("button.plain", { type: "button", onclick }, t("announce.title")));
