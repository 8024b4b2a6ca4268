// The page's controls. Handlers are attached to the document and only change the view, because elements are replaced.
import { momentMax } from './hour.js';

const copiedNoticeMs = 2000;

export const shardInUrl = () => new URLSearchParams(location.hash.slice(1)).get('shard');

export function attachControls(view, render) {
  let isPointing = false;

  function change(choices) {
    Object.assign(view, choices);
    if (choices.shard && !document.querySelector('main').hidden) history.replaceState(null, '', `#${new URLSearchParams({ shard: choices.shard })}`);
    render();
  }

  addEventListener('hashchange', () => change({ shard: shardInUrl() ?? view.shard }));
  document.querySelector('main').addEventListener('input', ({ target }) => change({ [target.name]: target.value }));
  document.querySelector('main').addEventListener('pointermove', ({ target, clientX }) => {
    const plot = target.closest('.plot')?.getBoundingClientRect();
    const moment = plot ? Math.round(momentMax * (clientX - plot.left) / plot.width) : momentMax;
    if ((plot || isPointing) && moment !== view.moment) change({ moment });
    isPointing = Boolean(plot);
  });
  document.addEventListener('click', async ({ target }) => {
    const control = target.closest('[data-shard], [data-fold], [data-copy]');
    const { shard, fold, copy } = control?.dataset ?? {};
    if (shard) {
      change({ shard });
      document.getElementById('details')?.scrollIntoView({ block: 'nearest' });
    } else if (fold) {
      if (!view.unfolded.delete(fold)) view.unfolded.add(fold);
      render();
    } else if (copy && await copyText(control.previousElementSibling)) {
      change({ copied: copy });
      setTimeout(() => change({ copied: null }), copiedNoticeMs);
    }
  });
}

async function copyText(element) {
  try {
    await navigator.clipboard.writeText(element.textContent);
    return true;
  } catch {
    // Browsers offer the clipboard only to HTTPS and localhost.
    getSelection().selectAllChildren(element);
    return document.execCommand('copy');
  }
}
