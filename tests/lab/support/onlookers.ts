import type { Browser, Page } from 'playwright-core';
import type { MembershipEvidence } from '@/common/fleet/membership-view';
import { type NodeState, nodeState } from '@/common/fleet/node';
import { type Client, createClient } from '@/server/api/client/create-client';
import { openBrowser, openPage } from '../../e2e/support/browser';
import { makeFirstAccount } from '../../e2e/support/dashboard';
import { personApi } from '../../e2e/support/person-api';

/** Status labels in the UI. */
const WORDS: Readonly<Record<string, NodeState>> = {
  Live: 'live',
  Down: 'down',
  'Up, not reporting': 'unreporting',
  'No data': 'stale',
  Left: 'left',
  'Not reported yet': 'pending',
};

const TOKEN = { name: 'lab', scopes: ['*:read'], expiresInDays: 1, addressRange: '' };
const ROWS = 100;

/** Displayed states by node ID. */
export type Seen = ReadonlyMap<string, NodeState>;

interface Opened {
  readonly browser: Browser;
  readonly page: Page;
  readonly client: Client;
  readonly faults: readonly string[];
}

/** The whole fleet starts at the same time on the same CPUs. */
const FIRST_VISIT_MS_MAX = 180_000;

/** Two observers: an API client and a browser on the node list. */
export class Onlookers {
  readonly #opened: Opened;

  private constructor(opened: Opened) {
    this.#opened = opened;
  }

  static async open(url: string, setUpLink: string): Promise<Onlookers> {
    const browser = await openBrowser();
    const launched = { url, setUpLink, startSeconds: 0 };
    const { session } = await makeFirstAccount(browser, launched, FIRST_VISIT_MS_MAX);
    const { token } = await personApi(url, session)<{ token: string }>('tokens.create', TOKEN);
    const { page, faults } = await openPage(browser, url, { storageState: session });
    await page.goto(`${url}/nodes`, { timeout: FIRST_VISIT_MS_MAX });
    return new Onlookers({ browser, page, faults, client: createClient({ url, token }) });
  }

  /** Page errors and policy violations. */
  get faults(): readonly string[] {
    return this.#opened.faults;
  }

  async atApi(): Promise<Seen> {
    const { rows } = await this.#opened.client.nodes.list.query({ pageSize: ROWS });
    return new Map(rows.map((row) => [row.id, nodeState(row, Date.now())]));
  }

  async atPage(): Promise<Seen> {
    const rows = await this.#opened.page.evaluate(() => {
      const column = [...document.querySelectorAll('thead th')].findIndex((header) =>
        header.textContent?.includes('Connection'),
      );
      return [...document.querySelectorAll('tbody tr')].map((row) => ({
        id: row.querySelector('a[id^="node-"]')?.id.slice('node-'.length) ?? '',
        word: row.children[column]?.textContent?.trim() ?? '',
      }));
    });
    return new Map(rows.map(({ id, word }) => [id, stateOf(word)]));
  }

  evidence(nodeId: string): Promise<MembershipEvidence> {
    return this.#opened.client.membership.evidence.query({ nodeId });
  }

  async close(): Promise<void> {
    this.#opened.client.close();
    await this.#opened.browser.close();
  }
}

function stateOf(word: string): NodeState {
  const state = WORDS[word];
  if (state === undefined) throw new Error(`the page says ${JSON.stringify(word)} of a node`);
  return state;
}
