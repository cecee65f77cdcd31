import uPlot from './webjars/uplot/uPlot.esm.js';
import { Component, el } from './ui.js';

const HEIGHT = 176;
const MIN_SECONDS = 30;

const cssValue = (name) => getComputedStyle(document.body).getPropertyValue(name).trim();

/** @returns {[number, number]} */
const timeRange = (first, last) => [Math.min(first, last - MIN_SECONDS), last];

/**
 * Plots traffic over time. The properties are `label`, `points`, `series` (each with the `key` in a point, a `label`
 * and a CSS `color` variable), `format` for values, and `minScale`, the lowest maximum of the value axis.
 */
export class Chart extends Component {
  componentDidMount() {
    const { series, format, minScale } = this.props;
    const frame = /** @type {HTMLElement} */ (this.base);
    const axis = { stroke: () => cssValue('--muted'), font: `11px ${cssValue('font-family')}`, ticks: { show: false } };
    const clock = (seconds) => new Date(seconds * 1000).toISOString().slice(11, 19);
    const pointAt = (hovered) => this.props.points.at(hovered ?? -1) ?? this.props.points.at(-1);
    this.plot = new uPlot({
      width: frame.clientWidth,
      height: HEIGHT,
      cursor: { y: false, drag: { x: false } },
      scales: {
        x: { range: ({ data: [times] }) => timeRange(times[0], times.at(-1)) },
        y: { range: (plot, min, max) => [0, Math.max(minScale, max * 1.15)] },
      },
      axes: [
        { ...axis, size: 26, space: 90, grid: { show: false }, values: (plot, ticks) => ticks.map(clock) },
        {
          ...axis,
          size: 56,
          grid: { width: 1, stroke: () => cssValue('--line') },
          values: (plot, ticks) => ticks.map(format),
        },
      ],
      series: [
        { label: 'UTC', value: (plot, value, index, hovered) => clock(pointAt(hovered).millis / 1000) },
        ...series.map(({ key, label, color }) => ({
          label,
          width: 2,
          points: { show: false },
          stroke: () => cssValue(color),
          fill: () => `${cssValue(color)}14`,
          value: (plot, value, index, hovered) => format(pointAt(hovered)[key]),
        })),
      ],
    }, this.columns(), /** @type {HTMLElement} */ (frame.firstChild));
    this.observer = new ResizeObserver(() => this.plot?.setSize({ width: frame.clientWidth, height: HEIGHT }));
    this.observer.observe(frame);
  }

  componentDidUpdate(previous) {
    if (previous.points !== this.props.points) this.plot?.setData(this.columns());
  }

  componentWillUnmount() {
    this.observer?.disconnect();
    this.plot?.destroy();
  }

  /** @returns {uPlot.AlignedData} */
  columns() {
    const { points, series } = this.props;
    const times = points.map((point) => point.millis / 1000);
    // A series that is always zero is not drawn, so that a red line always means errors.
    const values = ({ key }) => {
      const drawn = points.some((point) => point[key] > 0);
      return points.map((point) => (drawn ? (point[key] ?? null) : null));
    };
    return [times, ...series.map(values)];
  }

  render({ label, points }) {
    const idle = !points.some((point) => point.requests > 0);
    return el('.chart', { role: 'figure', 'aria-label': label }, el('div'), idle && el('p', 'Waiting for requests'));
  }
}
