// The backup that the cluster takes itself. Only a machine of `akkakv start` reports one.
import { make } from './dom.js';
import { duration } from './format.js';
import { card, figures, quiet } from './widgets.js';

const off = () => card('backup', 'Backup', quiet('off'),
  make('p', { class: 'quiet' }, 'The cluster takes no backups. ', make('code', {}, 'akkakv backup enable'), ' sets a target.'));

const on = ({ target, age_ms: ageMs, retention_ms: retentionMs, machine }) => card('backup', 'Backup', quiet(target), figures([
  ['Last restorable point', Number.isFinite(ageMs) ? `${duration(ageMs / 1000)} ago` : 'none'],
  ['Kept for', duration(retentionMs / 1000)],
  ['Run by', machine ?? 'no machine'],
]));

export const backup = status => status.backup && (status.backup.target ? on(status.backup) : off());
