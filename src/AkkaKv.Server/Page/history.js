// Recent history: failovers with their timelines, and the sentinels' events.
import { make } from './dom.js';
import { duration, milliseconds } from './format.js';
import { nodeName } from './machines.js';
import { address, card, foldedList, quiet } from './widgets.js';

const failures = {
  '-failover-abort-not-elected': 'The election had no winner',
  '-failover-abort-no-good-slave': 'No replica could be promoted',
  '-failover-abort-slave-timeout': 'The replica did not take over in time',
  '-failover-abort-master-back': 'The master came back',
  '-failover-abort-master-gone': 'The master was lost during the handover',
  '-failover-abort-handover-refused': 'The master refused the handover',
  '-failover-abort-superseded': 'A newer failover took over',
};

const ago = (entry, status) =>
  make('time', { class: 'quiet', title: new Date(status.time_ms - entry.ago_ms).toLocaleString() }, `${duration(entry.ago_ms / 1000)} ago`);

export const failovers = (status, view) => status.failovers.length > 0
  && card('failovers', 'Failovers', null, foldedList('failovers', status.failovers.map(one => failover(one, status)), 5, view));

function failover(one, status) {
  const isDone = one.outcome === 'switched';
  const writable = one.steps.find(step => step.name === 'promoted') ?? one.steps.at(-1);
  const outcome = isDone ? `Writable after ${milliseconds(writable?.ms)}` : failures[one.outcome] ?? one.outcome;
  return make('li', { class: 'dated', 'data-key': `${one.shard} ${one.from} ${one.outcome}` },
    ago(one, status),
    make('div', {},
      make('p', { class: 'outcome' },
        make('b', {}, one.shard),
        make('span', {}, outcome, one.count > 1 && `, ${one.count} times`),
        quiet(one.manual ? 'planned' : 'automatic', one.epoch > 0 && ` · epoch ${one.epoch}`)),
      isDone && [make('p', {}, address(nodeName(one.from, status)), ' → ', address(nodeName(one.to, status))), timeline(one.steps)]));
}

/** The steps' times count from the start of the failover. The timeline shows what each step added. */
function timeline(steps) {
  let reachedMs = 0;
  const phases = steps.map(step => {
    const ms = Math.max(0, step.ms - reachedMs);
    reachedMs += ms;
    return { name: step.name, ms, text: `${step.name} ${milliseconds(ms)}` };
  }).filter(phase => phase.ms > 0);
  return [
    make('div', { class: 'timeline' }, phases.map(phase => make('i', { 'data-step': phase.name, style: `flex: ${phase.ms}`, title: phase.text }))),
    make('p', { class: 'legend' }, phases.map(phase => quiet(make('i', { class: 'swatch', 'data-step': phase.name }), phase.text))),
  ];
}

export const events = (status, view) => status.events?.length > 0
  && card('events', 'Events', null, foldedList('events', status.events.map(one => event(one, status)), 6, view));

const event = (one, status) => make('li', { class: 'dated', 'data-key': `${one.name} ${one.text}` },
  ago(one, status), make('code', {}, one.name, ' ', quiet(one.text)));
