import { createHmac, timingSafeEqual } from 'node:crypto';
import { createServer } from 'node:http';
import { text } from 'node:stream/consumers';

const { WEBHOOK_SECRET, PORT = '8080' } = process.env;
const key = Buffer.from(WEBHOOK_SECRET.replace('whsec_', ''), 'base64');

function isAuthentic(headers, body) {
  const { 'webhook-id': id, 'webhook-timestamp': seconds } = headers;
  const digest = createHmac('sha256', key).update(`${id}.${seconds}.${body}`).digest('base64');
  const expected = Buffer.from(`v1,${digest}`);
  const given = Buffer.from(headers['webhook-signature'] ?? '');
  const isRecent = Math.abs(Date.now() / 1000 - seconds) < 300;
  return isRecent && given.length === expected.length && timingSafeEqual(given, expected);
}

const server = createServer(async (request, response) => {
  const body = await text(request).catch(() => '');
  if (!isAuthentic(request.headers, body)) return response.writeHead(401).end();
  const { type, data } = JSON.parse(body);
  console.log(type, data.subject);
  response.writeHead(204).end();
});
server.listen(PORT, '127.0.0.1', () => console.log(`Listening on port ${server.address().port}`));
