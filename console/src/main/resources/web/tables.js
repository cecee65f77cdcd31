import { canMove, moveButton } from './dialogs.js';
import * as format from './format.js';
import { resetButton } from './requests.js';
import { resources } from './store.js';
import { createTableButton } from './table-dialogs.js';
import { Component, badge, card, chip, el, empty, paged, problem, search, table, tableLink, withData } from './ui.js';

const PAGE_SIZE = 50;

/** Per-table metrics that get a column once any table has them. */
const METRIC_COLUMNS = {
  backup_age_seconds: '#Backup age',
  stream_lag_seconds: '#Stream lag',
  pitr_lag_seconds: '#Archive lag',
};

const nameOf = (row) => format.tableName(row.account, row.name);

function metricColumns() {
  const columns = {};
  for (const [name, heading] of Object.entries(METRIC_COLUMNS)) {
    const values = new Map((resources.metrics.data ?? [])
      .filter((metric) => metric.name === name)
      .map(({ labels, value }) => [format.tableName(labels.account, labels.table), value]));
    if (values.size > 0) columns[heading] = (row) => format.duration(values.get(nameOf(row)));
  }
  return columns;
}

/** Lists the tables with their placement, and selects those to move. */
export class TablesPage extends Component {
  state = { filter: '', names: [] };

  checkbox(row, selected) {
    const checked = selected.includes(row);
    const toggled = checked ? selected.filter((other) => other !== row) : [...selected, row];
    return el('input', {
      type: 'checkbox',
      checked,
      'aria-label': `Select ${nameOf(row)}`,
      // A swap moves the tables of one account.
      disabled: selected.some((other) => other.account !== row.account),
      onChange: () => this.setState({ names: toggled.map(nameOf) }),
    });
  }

  list(tables, selected) {
    if (tables.length === 0) return empty('No tables yet', 'Create one with an AWS SDK or aws dynamodb create-table.');
    const filter = this.state.filter.trim().toLowerCase();
    const matches = tables.filter((row) =>
      `${nameOf(row)} ${row.instance} ${format.words(row.status)}`.toLowerCase().includes(filter));
    if (matches.length === 0) return empty('No table matches the filter');
    return paged(filter, matches, PAGE_SIZE, (page) => table(page, {
      Table: (row) => [
        el('.check', canMove([row]) && this.checkbox(row, selected), el('strong', tableLink(row.account, row.name))),
        problem(row.problem),
      ],
      Instance: (row) => chip(row.instance),
      Status: (row) => badge(row.status),
      '#Indexes': (row) => format.count(row.indexes),
      '#Items': (row) => format.count(row.items),
      '#Size': (row) => format.bytes(row.bytes),
      ...metricColumns(),
      ...(page.some((row) => canMove([row])) && { '#Actions': (row) => moveButton([row]) }),
    }, nameOf));
  }

  render(props, { filter, names }) {
    const tables = resources.tables.data;
    const selected = (tables ?? []).filter((row) => names.includes(nameOf(row)) && canMove([row]));
    const tools = tables?.length > 0 && [
      selected.length > 1 && moveButton(selected),
      search(filter, 'Filter by name, instance or status', (value) => this.setState({ filter: value })),
    ];
    const title = tables?.length ? format.plural(tables.length, 'table') : 'Tables';
    return card(title, [resetButton(), createTableButton(), tools], withData('tables', (rows) => this.list(rows, selected)));
  }
}
