// The latest requests of a development server, and its reset.

import { Form, SignIn, showOutput } from './dialogs.js';
import * as format from './format.js';
import { mayEdit } from './item-dialogs.js';
import { currentUser, post, resources, showDialog } from './store.js';
import { Component, badge, button, card, chip, el, empty, h, paged, problem, table, when, withData } from './ui.js';

const PAGE_SIZE = 25;

export function resetButton() {
  const submit = async () => showOutput('The server was reset', (await post('dev/reset')).output);
  const form = { title: 'Reset this server?', action: 'Delete tables', danger: true, submit };
  const ask = () => showDialog(h(Form, form, el('p', 'All tables on the instance ', chip('local'),
    ' are deleted, and the seed is loaded again. Tables on other instances stay as they are.')));
  return resources.session.data.development && mayEdit() && button('Reset server', ask, 'destructive');
}

const list = (requests) => (requests.length === 0 ? empty('No requests yet', 'Those of the console are not listed.')
  : paged('requests', requests, PAGE_SIZE, (page) => table(page, {
    Time: (request) => when(request.time),
    Operation: (request) => el('strong', request.operation),
    Tables: (request) => request.tables.map((name) => [chip(format.visible(name)), ' ']),
    Result: ({ error }) => (error ? problem(format.visible(error)) : badge('OK')),
    '#Duration': (request) => format.duration(request.durationMillis / 1000),
  })));

export class RequestsPage extends Component {
  render(props, { onlyErrors }) {
    if (!resources.session.data.development) return empty('Only a server with --dev keeps its requests');
    if (!currentUser()) return el('.card.narrow', h(SignIn, { cancel: null, title: 'Sign in to see requests' }));
    const filter = el('label.check',
      el('input', { type: 'checkbox', onChange: (event) => this.setState({ onlyErrors: event.target.checked }) }),
      'Only errors');
    return card('Recent requests', [filter, resetButton()],
      withData('recent-requests', (requests) => list(requests.filter(({ error }) => error || !onlyErrors))));
  }
}
