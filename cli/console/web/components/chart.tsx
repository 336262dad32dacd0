import type { VNode } from 'preact';
import { useLayoutEffect, useRef, useState } from 'preact/hooks';
import uPlot from 'uplot';
import type { SourceTraffic } from '../../../base/views.ts';
import { formatNumber } from '../format.ts';
import { Time } from './values.tsx';

/** The chart's series. Some lines are dashed, so that two series with the same values both stay visible. */
const SERIES = [
  { key: 'received', label: 'Received', dash: [] },
  { key: 'duplicates', label: 'Dedup hits', dash: [] },
  { key: 'failed', label: 'Failed attempts', dash: [5, 4] },
  { key: 'rejected', label: 'Rejected', dash: [2, 3] },
] as const;

const HEIGHT = 170;
const WHOLE_STEPS = Array.from({ length: 10 }, (_, power) => [1, 2, 5].map((step) => step * 10 ** power)).flat();
const COMPACT = new Intl.NumberFormat('en', { notation: 'compact' });
const HOUR = new Intl.DateTimeFormat(undefined, { timeStyle: 'short', hourCycle: 'h23' });
const DAY = new Intl.DateTimeFormat(undefined, { month: 'short', day: 'numeric' });

export const sum = (values: readonly number[]): number => values.reduce((total, value) => total + value, 0);

const formatTick = (ms: number): string => (new Date(ms).setHours(0, 0, 0, 0) === ms ? DAY : HOUR).format(ms);

/** One source's counts over time. The legend shows totals, or the bucket under the pointer. */
export function Chart({ timesMs, traffic }: { readonly timesMs: number[]; readonly traffic: SourceTraffic }): VNode {
  const canvas = useRef<HTMLDivElement>(null);
  const plot = useRef<uPlot | undefined>(undefined);
  const [hovered, setHovered] = useState(-1);
  const hoveredAt = timesMs[hovered];

  useLayoutEffect(() => {
    const element = canvas.current;
    if (element === null) return;
    const chart = new uPlot(buildOptions(element, setHovered), [[], ...SERIES.map(() => [])], element);
    plot.current = chart;
    const resize = new ResizeObserver(() => chart.setSize({ width: element.clientWidth, height: HEIGHT }));
    const repaint = (): void => chart.redraw(false);
    resize.observe(element);
    addEventListener('themechange', repaint);
    return () => {
      removeEventListener('themechange', repaint);
      resize.disconnect();
      chart.destroy();
    };
  }, []);
  useLayoutEffect(() => {
    // Runs of zeros become gaps; otherwise the last series would paint a red line under healthy traffic.
    const line = (values: number[]) =>
      values.map((value, n) => (sum(values.slice(Math.max(0, n - 1), n + 2)) === 0 ? null : value));
    plot.current?.setData([
      timesMs,
      ...SERIES.map(({ key }) => (key === 'received' ? traffic[key] : line(traffic[key]))),
    ]);
  }, [timesMs, traffic]);

  return (
    <div class="chart">
      <ul class="legend">
        {SERIES.map(({ key, label }) => (
          <li key={key}>
            <i class={key} />
            {label} <strong>{formatNumber(traffic[key][hovered] ?? sum(traffic[key]))}</strong>
          </li>
        ))}
      </ul>
      <div ref={canvas} class="plot" role="img" aria-label={`Traffic of ${traffic.source} over time`} />
      {hoveredAt !== undefined && (
        <span class="chart-note badge">
          <Time at={new Date(hoveredAt).toISOString()} />
        </span>
      )}
      {hoveredAt === undefined && SERIES.every(({ key }) => sum(traffic[key]) === 0) && (
        <span class="chart-note badge">No traffic in this period</span>
      )}
    </div>
  );
}

/** Colors are read from the stylesheet at each paint, so that they follow the theme. */
function buildOptions(element: HTMLElement, onHover: (index: number) => void): uPlot.Options {
  const colorOf = (key: string): string =>
    getComputedStyle(element.parentElement?.querySelector(`.${key}`) ?? element).color;
  const axis: uPlot.Axis = {
    stroke: () => getComputedStyle(element).color,
    font: '11px Inter, system-ui, sans-serif',
    ticks: { show: false },
  };
  return {
    width: element.clientWidth,
    height: HEIGHT,
    ms: 1,
    padding: [12, 18, 0, 0],
    legend: { show: false },
    cursor: { y: false, drag: { x: false } },
    scales: { y: { range: (_plot, _min, max) => [0, Math.max(4, max * 1.1)] } },
    axes: [
      { ...axis, size: 26, space: 70, grid: { show: false }, values: (_plot, ticks) => ticks.map(formatTick) },
      {
        ...axis,
        size: 36,
        incrs: WHOLE_STEPS,
        grid: { width: 1, stroke: () => getComputedStyle(element).borderTopColor },
        values: (_plot, ticks) => ticks.map((tick) => COMPACT.format(tick)),
      },
    ],
    series: [
      {},
      ...SERIES.map(({ key, dash }) => ({
        width: 2,
        dash: dash.map((length) => length * devicePixelRatio),
        stroke: () => colorOf(key),
        fill: () => colorOf(key).replace(')', ', 0.1)'),
        points: { show: false },
      })),
    ],
    hooks: { setCursor: [({ cursor }) => onHover(cursor.idx ?? -1)] },
  };
}
