// Sparklines are decorative, because the numbers are shown next to them.
import { svg } from "./dom.js";

/**
 * A small curve of the last samples; newest at the right edge.
 * @param {number[]} values at most 60
 * @param {number} least the top of the scale is at least this, so that noise near zero stays flat
 */
export function sparkline(values, least) {
  const width = 120;
  const height = 28;
  const slots = 59;
  const top = Math.max(least, ...values) * 1.08;
  const points = values.map((value, index) => {
    const x = width - ((values.length - 1 - index) * width) / slots;
    return `${x.toFixed(1)} ${(height - 1.5 - (value / top) * (height - 4)).toFixed(1)}`;
  });
  const line = points.length > 1 ? `M${points.join("L")}` : "";
  const left = points.length > 1 ? points[0].split(" ")[0] : "0";
  return svg(
    "svg.spark",
    { viewBox: `0 0 ${width} ${height}`, preserveAspectRatio: "none", "aria-hidden": "true", focusable: "false" },
    svg("path.spark-base", { d: `M0 ${height - 0.5}H${width}` }),
    svg("path.spark-area", { d: line && `${line}L${width} ${height}L${left} ${height}Z` }),
    svg("path.spark-line", { d: line }),
  );
}
