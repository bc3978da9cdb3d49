import { createHash } from 'node:crypto';
import { readdirSync } from 'node:fs';
import { join } from 'node:path';

/** Identifies the product across versions. Never change it. */
const UPGRADE_CODE = '6F1B7C52-3A0D-4E8B-9C41-0B5E7D2A9F63';

const SERVICE = `
<ServiceInstall Id="Service" Name="opsbro-agent" DisplayName="OpsBro agent" Type="ownProcess" Start="auto" ErrorControl="normal" Arguments="host"/>
<ServiceControl Id="Service" Name="opsbro-agent" Start="install" Stop="both" Remove="uninstall" Wait="yes"/>`;

/**
 * The WiX source of an installer for all files below a directory.
 * @param {string} payload
 * @param {string} version
 * @returns {string}
 */
export function wixSource(payload, version) {
  /** @type {string[]} */
  const components = [];
  /** @type {(folder: string) => string} */
  const entries = (folder) =>
    readdirSync(join(payload, folder), { withFileTypes: true })
      .map((entry) => {
        const path = join(folder, entry.name);
        if (!/^[\w./-]+$/.test(path)) throw new Error(`${path} cannot be named in an MSI`);
        const id = `i${createHash('sha256').update(path).digest('hex').slice(0, 24)}`;
        if (entry.isDirectory())
          return `<Directory Id="${id}" Name="${entry.name}">${entries(path)}</Directory>`;
        components.push(`<ComponentRef Id="${id}"/>`);
        const file = `<File Id="${id}" Name="${entry.name}" Source="${path}" KeyPath="yes"/>`;
        return `<Component Id="${id}" Guid="*" Win64="yes">${file}${path === 'opsbro-helper.exe' ? SERVICE : ''}</Component>`;
      })
      .join('\n');
  const files = entries('');
  return `<?xml version="1.0" encoding="utf-8"?>
<Wix xmlns="http://schemas.microsoft.com/wix/2006/wi">
<Product Id="*" Name="OpsBro agent" Language="1033" Version="${version}" Manufacturer="OpsBro" UpgradeCode="${UPGRADE_CODE}">
<Package InstallerVersion="200" Compressed="yes" InstallScope="perMachine"/>
<MajorUpgrade AllowSameVersionUpgrades="yes" DowngradeErrorMessage="A newer OpsBro agent is installed."/>
<Media Id="1" Cabinet="agent.cab" EmbedCab="yes"/>
<Directory Id="TARGETDIR" Name="SourceDir"><Directory Id="ProgramFiles64Folder"><Directory Id="INSTALLDIR" Name="OpsBro">
${files}
</Directory></Directory></Directory>
<Feature Id="Agent" Level="1">${components.join('')}</Feature>
</Product>
</Wix>
`;
}
