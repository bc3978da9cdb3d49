/** Keywords of sshd_config(5) that the inventory evaluates. */
const EVALUATED = `allowgroups allowusers authenticationmethods authorizedkeyscommand authorizedkeysfile
  chrootdirectory denygroups denyusers forcecommand gssapiauthentication gssapikeyexchange
  hostbasedauthentication kbdinteractiveauthentication kerberosauthentication maxauthtries
  maxsessions pamservicename passwordauthentication permitrootlogin pubkeyacceptedalgorithms
  pubkeyauthentication pubkeyauthoptions refuseconnection requiredrsasize revokedkeys rsaminsize
  permitemptypasswords strictmodes trustedusercakeys usepam`;

/** Those that refine an evaluated keyword, or that do not decide who gets a shell. */
const IRRELEVANT = `acceptenv addressfamily allowagentforwarding allowstreamlocalforwarding
  allowtcpforwarding authorizedkeyscommanduser authorizedprincipalscommand
  authorizedprincipalscommanduser authorizedprincipalsfile banner casignaturealgorithms
  channeltimeout ciphers clientalivecountmax clientaliveinterval compression debianbanner
  disableforwarding exposeauthinfo fingerprinthash gatewayports gssapicleanupcredentials
  gssapidelegatecredentials gssapienablek5users gssapikexalgorithms gssapistorecredentialsonrekey
  gssapistrictacceptorcheck hostbasedacceptedalgorithms hostbasedusesnamefrompacketonly
  hostcertificate hostkey hostkeyagent hostkeyalgorithms ignorerhosts ignoreuserknownhosts ipqos
  kerberosgetafstoken kerberosorlocalpasswd kerberosticketcleanup kerberosuniqueccache
  kerberosusekuserok kexalgorithms listenaddress logingracetime loglevel logverbose macs maxstartups
  modulifile permitlisten permitopen permittty permittunnel
  permituserenvironment permituserrc persourcemaxstartups persourcenetblocksize persourcepenalties
  persourcepenaltyexemptlist pidfile port printlastlog printmotd rekeylimit securitykeyprovider
  setenv streamlocalbindmask streamlocalbindunlink subsystem syslogfacility tcpkeepalive
  unusedconnectiontimeout usedns versionaddendum x11displayoffset x11forwarding x11maxdisplays
  x11uselocalhost xauthlocation`;

/** Obsolete ones, which sshd ignores. */
const IGNORED = `authorizedkeysfile2 checkmail keyregenerationinterval protocol reversemappingcheck
  rhostsauthentication rhostsrsaauthentication rsaauthentication serverkeybits showpatchlevel
  uselogin useprivilegeseparation verifyreversemapping`;

export const UNDERSTOOD_KEYWORDS: ReadonlySet<string> = new Set(
  [EVALUATED, IRRELEVANT, IGNORED].flatMap((list) => list.split(/\s+/)),
);
