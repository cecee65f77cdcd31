// Roles, issuers, and the requests that policies have denied.

import { SignIn, close } from './dialogs.js';
import { Explainer } from './explain.js';
import * as format from './format.js';
import { currentUser, showDialog } from './store.js';
import { button, caption, card, chip, el, empty, h, paged, problem, table, when, withData } from './ui.js';

const DENIALS_PER_PAGE = 10;

/** Drops the service, region and account of an ARN, which its tooltip keeps. */
const shortArn = (arn) => el('span', { title: arn }, format.visible(arn.replace(/^arn:(?:[^:]*:){4}/, '')));

function policyButton(name, json) {
  const show = () => showDialog(el('fieldset',
    el('h2', { id: 'form-title' }, name),
    el('pre.json', { tabindex: 0 }, JSON.stringify(JSON.parse(json), null, 2)),
    el('footer', button('Close', close))));
  return button(name, show);
}

const denialList = (denials) => (denials.length === 0
  ? empty('No denials', 'No policy has denied a request since this server started.')
  : paged('denials', denials, DENIALS_PER_PAGE, (rows) => table(rows, {
    Time: (denial) => when(denial.time),
    Sender: (denial) => [format.visible(denial.sender), caption(denial.sourceIp)],
    Action: (denial) => denial.action,
    Resource: (denial) => shortArn(denial.resource),
    Decision: (denial) => denial.decision,
  })));

const roleList = (roles) => (roles.length === 0
  ? empty('No roles', 'Declare one with ', chip('role:create'), '.')
  : table(roles, {
    Role: (role) => [el('strong', role.definition.name), caption(role.arn), problem(role.problem)],
    Policies: ({ definition }) =>
      el('.switch', Object.entries(definition.policies).map(([name, json]) => policyButton(name, json))),
    Sessions: ({ definition }) => (definition.trust ? policyButton('Trust policy', definition.trust) : 'Only for access keys'),
    Tags: ({ definition }) => Object.entries(definition.tags).map((tag) => chip(tag.join('='))),
  }, (role) => role.id));

const issuerList = (issuers) => (issuers.length === 0
  ? empty('No issuers', 'To accept web identity tokens, declare their issuer with ', chip('issuer:add'), '.')
  : table(issuers, {
    Issuer: (issuer) => el('strong', issuer.url),
    Account: (issuer) => issuer.account,
    Audiences: (issuer) => issuer.audiences.join(', '),
    Keys: (issuer) => (issuer.jwks ? 'Stored' : issuer.jwksUrl ?? 'Discovered'),
  }));

export function AccessPage() {
  if (!currentUser()) return el('.card.narrow', h(SignIn, { cancel: null, title: 'Sign in to see roles and denials' }));
  return withData('access', ({ roles, issuers, denials }) => el('.stack',
    h(Explainer, { roles: roles.map((role) => role.definition) }),
    card('Recent denials', 'On this server', denialList(denials)),
    card('Roles', null, roleList(roles)),
    card('Issuers', null, issuerList(issuers))));
}
