// The buttons that act, and the dialog that asks who acts and why.

import {post} from './api.js';
import {h} from './dom.js';
import {capitalized, sentence, visible} from './format.js';

const NOTICE_MILLIS = 8000;

const EFFECTS = {
  hold: 'The item stays at its home until it is released. A migration may copy it, but does not switch its home.',
  release: 'The item may move again, and a migration that waits for it continues.',
  cancel: 'The migration is aborted, and the item stays at its home. Hold the item as well if the planner must not try again.',
  reverse: 'The item moves back to its former home. Its writes pause briefly, as in any move.',
  pause: 'Migrations wait until they are resumed. Reads and writes continue.',
  resume: 'Migrations that wait for this pause continue, unless another pause remains.',
};

const EFFECTS_ON_CUSTOMER = {
  hold: 'The customer and all its items stay where they are until it is released. A migration may copy them, but does not switch a home.',
  release: 'The customer may move again, and migrations that wait for it continue. The holds of single items remain.',
  cancel: 'The move is aborted, and the customer keeps its home. Hold the customer as well if the planner must not try again.',
  reverse: 'The customer moves back to its former home. Its writes pause briefly, as in any move.',
};

const itemName = ({customer, item}) => visible(item === '*' ? `customer ${customer}` : `${customer}:${item}`);

const subjectOf = target => target.customer === undefined ? target.name ?? target.region ?? 'all regions' : itemName(target);

/** Returns nothing for a viewer. The target is a customer with an item or *, a region, the name of a pause, or empty for all regions. */
export function actionButton(session, action, target, label = capitalized(action)) {
  return session.role === 'OPERATOR' && h('button', {
    type: 'button',
    'data-key': action,
    'aria-label': `${capitalized(action)} ${subjectOf(target)}`,
    disabled: session.offline,
    onclick: () => confirm(session, action, target),
  }, label);
}

/** The actions that apply to an item or a whole customer. Its move is null if none is open. */
export function itemButtons(session, target, held, move) {
  return [
    actionButton(session, held ? 'release' : 'hold', target),
    move?.cancellable && actionButton(session, 'cancel', target),
    move?.state === 'COOLDOWN' && actionButton(session, 'reverse', target),
  ];
}

function confirm(session, action, target) {
  const dialog = document.querySelector('dialog');
  const name = localStorage.getItem('name') ?? '';
  const verb = action === 'cancel' ? 'Cancel the move of' : action === 'reverse' ? 'Reverse the move of' : capitalized(action);
  const field = (label, attributes) => h('label', {}, label, h('input', {required: true, autocomplete: 'off', ...attributes}));
  dialog.replaceChildren(h('form', {onsubmit: event => submit(event, action, target)},
    h('h2', {id: 'dialog-title'}, `${verb} `, h('bdi', {}, subjectOf(target)), '?'),
    h('p', {class: 'soft'}, (target.item === '*' ? EFFECTS_ON_CUSTOMER : EFFECTS)[action]),
    !session.user && field('Your name', {name: 'by', value: name, maxlength: 200}),
    field('Reason', {name: 'reason', maxlength: 1000, autofocus: Boolean(session.user || name)}),
    action === 'pause' && target.region === undefined && field('Pause name (optional)',
      {name: 'name', required: false, maxlength: 64, placeholder: 'Only a resume with this name ends the pause'}),
    h('p', {class: 'soft small'}, `The action is logged with ${session.user ? `the name ${session.user}` : 'your name'} and this reason.`),
    h('p', {class: 'callout failed', role: 'alert'}),
    h('div', {class: 'buttons'},
      h('button', {type: 'button', onclick: () => dialog.close()}, 'Close'),
      h('button', {type: 'submit', class: 'primary'}, action === 'cancel' ? 'Cancel the move' : capitalized(action)))));
  dialog.showModal();
}

async function submit(event, action, target) {
  event.preventDefault();
  const form = event.target;
  const fields = Object.fromEntries([...new FormData(form)].filter(([, value]) => value !== ''));
  const button = form.querySelector('[type=submit]');
  button.disabled = true;
  if (fields.by) {
    localStorage.setItem('name', fields.by);
  }
  try {
    const result = await post(action, {...target, ...fields});
    form.closest('dialog')?.close();
    notify(sentence(result.text));
  } catch (error) {
    const message = sentence(error.message) + (error.status === 0 ? ' The action may have been taken all the same.' : '');
    form.querySelector('[role=alert]').textContent = message;
    button.disabled = false;
    if (!form.closest('dialog')?.open) {
      notify(message);
    }
  }
  dispatchEvent(new Event('acted'));
}

function notify(text) {
  const notice = h('p', {}, text);
  document.getElementById('notice').replaceChildren(notice);
  setTimeout(() => notice.remove(), NOTICE_MILLIS);
}
