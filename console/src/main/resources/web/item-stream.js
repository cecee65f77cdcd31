// Shows the changes to a table as they happen. The tab holds the iterators; the server keeps nothing for it.

import * as format from './format.js';
import { panel } from './item-dialogs.js';
import { attributeNames, excerpt, literal, writeItem } from './item-json.js';
import { ask, showDialog } from './store.js';
import { Component, button, el, empty, loading, notice, table } from './ui.js';

/**
 * @typedef {'opening' | 'live' | 'paused' | 'failed'} Phase
 * @typedef {{account: string, description: any}} Props
 * @typedef {{phase: Phase, records: any[], error?: string}} State
 */

const POLL_MILLIS = 1000;
const MAX_RECORDS = 200;
const MAX_CHANGES = 8;
const TONES = { INSERT: 'good', MODIFY: 'busy', REMOVE: 'bad' };

/** Describes the attributes that differ between a record's images. */
function changes({ Keys, OldImage = {}, NewImage = {} }) {
  const values = (name) => [OldImage, NewImage].map((image) => (Object.hasOwn(image, name) ? image[name] : null));
  const compared = Object.keys(OldImage).length > 0 && Object.keys(NewImage).length > 0;
  const differs = (name) => new Set(values(name).map((value) => JSON.stringify(value))).size > 1;
  return attributeNames([OldImage, NewImage], [])
    .filter((name) => !Object.hasOwn(Keys, name) && differs(name))
    .slice(0, MAX_CHANGES)
    .map((name) => `${name}: ${values(name).filter((value) => value || compared)
      .map((value) => (value ? literal(value) : '(none)')).join(' → ')}`)
    .join(', ');
}

function showRecord({ eventName, dynamodb: { Keys, OldImage, NewImage } }) {
  const parts = Object.entries(OldImage || NewImage ? { Before: OldImage, After: NewImage } : { Key: Keys });
  showDialog(panel(format.words(eventName), parts.map(([title, item]) =>
    item && el('div', el('strong', title), el('pre.json', { tabindex: 0 }, writeItem(item))))));
}

/** @extends {Component<Props, State>} */
export class StreamView extends Component {
  /** @type {State} */
  state = { phase: 'opening', records: [] };

  /** @type {string[]} One for each shard. */
  iterators = [];

  removed = false;

  componentDidMount() {
    this.follow();
  }

  componentWillUnmount() {
    this.removed = true;
  }

  /** Polling redraws the console every second, which this component skips. */
  shouldComponentUpdate(props, state) {
    return state !== this.state;
  }

  /** Reads from the end of the stream until a request fails or the view is removed. */
  async follow() {
    const { account, description } = this.props;
    this.setState({ phase: 'opening' });
    try {
      this.iterators = await ask('items/open-stream', { account, table: description.TableName });
      this.setState({ phase: 'live' });
      while (!this.removed) {
        if (this.state.phase === 'live') await this.readShards();
        await new Promise((resolve) => setTimeout(resolve, POLL_MILLIS));
      }
    } catch (error) {
      this.setState({ phase: 'failed', error: error.message });
    }
  }

  async readShards() {
    for (const [shard, iterator] of this.iterators.entries()) {
      const { Records, NextShardIterator } = await ask('items/read-stream', { account: this.props.account, iterator });
      const added = Records.slice(-MAX_RECORDS).reverse().map((record) =>
        ({ ...record, key: excerpt(literal({ M: record.dynamodb.Keys })), changes: excerpt(changes(record.dynamodb)) }));
      if (added.length > 0) this.setState(({ records }) => ({ records: [...added, ...records].slice(0, MAX_RECORDS) }));
      if (!NextShardIterator) throw new Error('The stream has ended.');
      this.iterators[shard] = NextShardIterator;
    }
  }

  list() {
    const { phase, records } = this.state;
    if (records.length === 0) {
      if (phase === 'opening') return loading();
      return phase !== 'failed' && empty('No change yet', 'Each write to the table appears here, the newest first.');
    }
    return el('.items', table(records, {
      Time: (record) => format.time(record.dynamodb.ApproximateCreationDateTime * 1000),
      Event: ({ eventName, userIdentity }) =>
        el(`span.badge.${TONES[eventName]}`, userIdentity ? 'Expired' : format.words(eventName)),
      Key: (record) => el('span.literal', record.key),
      Record: (record) => button('Open', () => showRecord(record)),
      Changes: (record) => el('span.literal', record.changes),
    }, (record) => record.eventID));
  }

  render() {
    const { phase, records, error } = this.state;
    const status = { opening: '', live: `Live. Keeps the last ${MAX_RECORDS} changes.`, paused: 'Paused', failed: '' }[phase];
    return el('section.card.results',
      el('header', el('h2', 'Stream'), el('.aside',
        el('span', { role: 'status' }, status),
        phase === 'failed' && button('Watch from now', () => this.follow()),
        records.length > 0 && button('Clear', () => this.setState({ records: [] })),
        ['live', 'paused'].includes(phase)
          && button(phase === 'live' ? 'Pause' : 'Resume', () => this.setState({ phase: phase === 'live' ? 'paused' : 'live' })))),
      phase === 'failed' && notice('bad', error),
      this.list());
  }
}
