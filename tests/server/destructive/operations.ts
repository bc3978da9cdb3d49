/** Procedures are `api NAME`; commands are `server PATH` and `agent PATH`. */
function operations(lists: Partial<Record<'api' | 'server' | 'agent', string>>): string[] {
  return Object.entries(lists).flatMap(([kind, names]) =>
    names.split(',').map((name) => `${kind} ${name.trim().replace(/\s+/g, ' ')}`),
  );
}

/** Every mutation and command, by what it can destroy. The manual has the same classes. */
export const OPERATIONS = {
  /** Saved as a pack revision, which a rollback undoes. */
  revision: operations({
    api: `packs.push, packs.restore, packs.setThresholds, packs.removeCheck, packs.saveWatch,
      packs.removeWatch, packs.removeService, hostAccess.endRemoval, monitors.save, monitors.remove, monitors.removeMany,
      monitors.setPaused, rollouts.abort`,
    server: `packs push, packs rollback, packs set, packs parameters set, packs promote,
      packs delete, packs update, packs rollout abort, devices thresholds`,
  }),
  /** The replaced files are kept beside the new ones. */
  copy: operations({
    server: `packs pull, restore`,
    agent: `packs delete, packs promote, packs update`,
  }),
  /** The description and any confirmation say that it cannot be undone. */
  permanent: operations({
    api: `nodes.remove, nodes.retire, devices.remove, devices.save, enrolment.revokeNode,
      enrolment.revokeToken, enrolment.retireServerKey, enrolment.resolveConflict,
      users.remove, tokens.revoke, channels.remove, channels.save, routes.remove,
      zones.remove, packs.setSecret, packs.removeSecret, monitors.setSecrets, kv.put,
      kv.delete, statusPage.removeIncident, agentBuilds.remove, provisioning.applyFiles,
      packs.saveDraft, dashboards.remove, hostAccess.remove`,
    server: `devices remove, tokens revoke, join-token revoke, builds remove, packs secrets set,
      packs secrets remove, monitors set-secret, config apply, retire-node`,
    agent: `kv-store put, kv-store delete, agent rekey, raft recover, gossip zone key retire,
      zone key retire`,
  }),
  /** Replaces a setting, which is undone by setting it again. */
  setting: operations({
    api: `account.rename, channels.setHeartbeat, dashboards.save, devices.watchPorts,
      nodes.edit, parents.set, rollouts.edit, rollouts.setPolicy, routes.save, routes.order,
      nodes.addToGroup, nodes.removeFromGroup, routes.addOverride, routes.removeOverride,
      silences.extend, statusPage.save, statusPage.updateIncident, users.edit, zones.edit,
      zones.moveNode, zones.switchGossip, zones.switchDns, zones.switchRaft`,
    server: `parents set, parents clear, devices watch, devices unwatch, packs policy approval,
      packs policy unfreeze, packs rollout edit, service-install, service-uninstall,
      service-remove, users set-expiry`,
    agent: `agent allow, agent parameters remove, agent parameters set, agent service-install,
      agent dns-connect, agent dns-disconnect, agent dns-standby,
      agent service-remove, agent service-update, packs parameters set, packs publish,
      gossip zone change, zone change, gossip zone key master, zone key master`,
  }),
  /** Ends or rotates something that holds no data, such as a session, silence or key. */
  renewable: operations({
    api: `account.endSession, account.endOtherSessions, users.endSessions, users.resetTwoFactor,
      alerts.unacknowledge, checks.forgetItem, monitors.forgetReachability, compliance.endWaiver, silences.end,
      enrolment.refuse, enrolment.rotateNodeKey, enrolment.askNewKey,
      enrolment.rotateServerKey, zones.rotateKey, zones.forceKey`,
    server: `keys rotate`,
    agent: `alerts unack, alerts unsilence, monitoring forget, agent rotate-key, gossip leave,
      leave, raft remove, login, logout`,
  }),
  /** Overwrites only an output that the caller names, or with a flag such as --erase. */
  optIn: operations({
    server: `backup, builds export`,
    agent: `gossip zone key generate, zone key generate, gossip zone key import, zone key import,
      packs test, builds sign`,
  }),
  /** Changes hosts or runs what the caller chooses, under permissions and tests of its own. */
  hostChange: operations({
    api: `compliance.enforce, compliance.fix, exec.start, exec.cancel, patches.start,
      patches.cancel, patches.resume, patches.retry, patches.release`,
    server: `patch run, patch cancel, patch resume, patch retry, patch release, call`,
    agent: `compliance launch, compliance undo, exec, executors exec, lock, deploy, agent upgrade,
      agent uninstall, patch apply, patch return`,
  }),
  /** A deprecated name of a permanent operation. */
  alias: operations({ api: 'enrolment.settle' }),
  /** Reads or adds, or has an opposite such as resume. */
  harmless: operations({
    api: `account.reauthenticate, account.prove, agentBuilds.publish, alertmanager.receive,
      alerts.acknowledge, alerts.note, auth.setUp, auth.acceptInvite, backups.create,
      channels.test, channels.preview, checks.run, checks.submit, checks.tell,
      checks.heartbeat, collectors.run, compliance.waive, compliance.pause,
      compliance.resume, dashboards.addPanel, demo.trigger, demonstration.wish,
      devices.test, enrolment.create, enrolment.approve, lab.evaluate, metrics.write,
      metrics.copyHistory, monitors.import, monitors.test, packs.preview, packs.check, packs.mask,
      packs.explain, packs.recheck, packs.edit, packs.draftRule, packs.createCheck, packs.createService, rollouts.pause, rollouts.resume,
      rollouts.approve, rollouts.finish, silences.create, statusPage.createIncident, tokens.create,
      users.invite, users.resetLink, users.unlock, zones.create`,
    server: `status, setup-link, audit verify, check, move, copy-samples, users create-admin,
      users list, users invite, users reset-link, users unlock, tokens create, tokens list, tokens scopes,
      join-token create, join-token list, keys show, builds publish, builds list,
      ansible-inventory,
      nodes, services, monitors list, monitors import, monitors pause, monitors resume, parents list,
      devices list, devices add, devices ports, packs preview, packs history, packs nodes,
      packs overload, packs copy, packs parameters get, packs secrets list, packs record,
      packs policy show, packs policy freeze, packs rollout status, packs rollout pause,
      packs rollout resume, packs rollout approve, packs rollout finish, patch pending, patch runs, patch show,
      compliance export, compliance pause, compliance resume, compliance status, config export,
      dashboards import, report availability`,
    agent: `agent follow-log, agent info, agent join, agent list-follow-log, agent modules state,
      agent parameters add, agent parameters get, agent parameters show, agent print,
      agent show-threads, agent start, agent stop, agent wait-initialized, alerts ack,
      alerts history, alerts list, alerts maintenance, alerts note, alerts show,
      alerts silence, alerts silences, alerts test, builds keygen, collectors list,
      collectors run, collectors show, collectors state, collectors wait-ok, completion,
      compliance check, compliance diff, compliance history, compliance pause,
      compliance plan, compliance resume, compliance rules, compliance state,
      compliance wait-compliant, dashboards list, dashboards show, detectors explain,
      detectors history, detectors list, detectors run, detectors state,
      detectors wait-group, devices test, docker show, evaluator eval, evaluator list,
      evaluator wait-eval-true, generators history, generators state,
      generators wait-compliant, gossip detect, gossip dns, gossip events add,
      gossip events wait, gossip history, gossip join, gossip members, gossip ping,
      gossip wait-members, gossip zone key accept, gossip zone key use, gossip zone list,
      handlers list, handlers state, join, keygen, kv-store get, kv-store list,
      kv-store wait-exists, logs, members, monitoring explain, monitoring history,
      monitoring items, monitoring run, monitoring state, monitoring wait-ok, packs check,
      packs copy, packs fetch, packs list, packs overload, packs parameters get, packs show,
      packs types, patch list, patch refresh, raft add, raft bootstrap, raft state, raft wait-leader,
      roles explain, roles state, silence, state, ts dump, ts list, ts put, ts render,
      version, zone key accept, zone key use, zone list`,
  }),
} as const;
