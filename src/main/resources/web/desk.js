// The illustration on the sign-in page.
import { svg } from "./dom.js";

/** Draws a larger version of the logo's desk, with a book and a lamp. */
export function desk() {
  return svg(
    "svg.desk",
    { viewBox: "0 0 320 300", "aria-hidden": "true", focusable: "false" },
    svg("path.desk-light", { d: "M182 92h52l44 108H120z" }),
    svg("path.desk-wall", { d: "M40 276V60c0-16 8-24 24-24h192c16 0 24 8 24 24v216" }),
    svg("path.desk-line", { d: "M40 78h96M64 78V52h8v26M78 78V46h12v32M98 78V56h8v22M112 78l7-27 9 2-6 25" }),
    svg("path.desk-lamp", { d: "M182 92c0-15 11-25 26-25s26 10 26 25z" }),
    svg("path.desk-line", { d: "M208 67V36" }),
    svg("path.desk-top", { d: "M28 200h264v12H28z" }),
    svg("path.desk-line", { d: "M58 212v64M262 212v64M58 232h68M126 212v20M88 222h10" }),
    svg("path.desk-page", { d: "M206 197c-14-10-34-13-52-9v-5c18-5 38-2 52 8 14-10 34-13 52-8v5c-18-4-38-1-52 9z" }),
    svg("path.desk-line", { d: "M206 191v6" }),
    svg("path.desk-line", { d: "M84 200v-34h48v34M94 190l9-9 8 5 12-13" }),
  );
}
