/*
 * opsbro-helper.exe: the Windows APIs that Node does not expose. It also hosts the agent service,
 * because Node cannot respond to the service control manager. Output is UTF-8, separated by tabs,
 * and does not depend on the system language. Errors go to standard error, with exit code 1.
 */
#define _WIN32_WINNT 0x0A00
#include <winsock2.h>
#include <ws2ipdef.h>
#include <windows.h>
#include <aclapi.h>
#include <iphlpapi.h>
#include <sddl.h>
#include <shlobj.h>
#include <fcntl.h>
#include <io.h>
#include <stdio.h>
#include <stdlib.h>

#define SERVICE L"opsbro-agent"
#define LENGTH 4096
#define WAIT_MS 60000

static void put(FILE *stream, const wchar_t *text) {
  static char bytes[LENGTH * 16];
  if (WideCharToMultiByte(CP_UTF8, 0, text, -1, bytes, sizeof bytes, NULL, NULL) == 0) exit(1);
  fputs(bytes, stream);
}

static void fail(const wchar_t *subject, const char *problem, DWORD code) {
  put(stderr, subject);
  fprintf(stderr, ": %s", problem);
  if (code == ERROR_ACCESS_DENIED) fputs(" (access denied; run this as an administrator)", stderr);
  else if (code != 0) fprintf(stderr, " (Windows error %lu)", code);
  exit(1);
}

/* Access control */

static PSID current_user(void) {
  static union { TOKEN_USER user; BYTE room[256]; } token;
  HANDLE handle;
  DWORD size;
  if (!OpenProcessToken(GetCurrentProcess(), TOKEN_QUERY, &handle) ||
      !GetTokenInformation(handle, TokenUser, &token, sizeof token, &size))
    fail(L"current user", "lookup failed", GetLastError());
  CloseHandle(handle);
  return token.user.User.Sid;
}

static BOOL is_trusted(PSID sid) {
  return IsWellKnownSid(sid, WinLocalSystemSid) || IsWellKnownSid(sid, WinBuiltinAdministratorsSid) ||
         EqualSid(sid, current_user());
}

/* Any user can create folders in ProgramData, and an owner can always regain access. */
static void check_owner(wchar_t *path) {
  PSID owner;
  PSECURITY_DESCRIPTOR descriptor;
  DWORD code = GetNamedSecurityInfoW(path, SE_FILE_OBJECT, OWNER_SECURITY_INFORMATION, &owner, NULL,
                                     NULL, NULL, &descriptor);
  if (code != ERROR_SUCCESS) fail(path, "cannot read its owner", code);
  if (!is_trusted(owner))
    fail(path, "it belongs to another user; review it and make Administrators its owner", 0);
  LocalFree(descriptor);
}

/* Creates a directory or resets its ACL: SYSTEM, Administrators and an unprivileged caller. */
static void protect(wchar_t *path) {
  wchar_t sddl[LENGTH], *user;
  if (!ConvertSidToStringSidW(current_user(), &user)) fail(path, "no user", GetLastError());
  const wchar_t *owner = IsUserAnAdmin() ? L"BA" : user;
  swprintf(sddl, LENGTH, L"O:%lsD:P(A;OICI;FA;;;SY)(A;OICI;FA;;;BA)(A;OICI;FA;;;%ls)", owner, owner);
  SECURITY_ATTRIBUTES attributes = {sizeof attributes, NULL, FALSE};
  if (!ConvertStringSecurityDescriptorToSecurityDescriptorW(sddl, SDDL_REVISION_1,
                                                            &attributes.lpSecurityDescriptor, NULL))
    fail(path, "invalid ACL", GetLastError());
  if (CreateDirectoryW(path, &attributes)) return;
  if (GetLastError() != ERROR_ALREADY_EXISTS) fail(path, "cannot create it", GetLastError());
  if (GetFileAttributesW(path) & FILE_ATTRIBUTE_REPARSE_POINT) fail(path, "it must not be a link", 0);
  check_owner(path);
  BOOL present, defaulted;
  PACL acl;
  GetSecurityDescriptorDacl(attributes.lpSecurityDescriptor, &present, &acl, &defaulted);
  DWORD code = SetNamedSecurityInfoW(path, SE_FILE_OBJECT,
                                     DACL_SECURITY_INFORMATION | PROTECTED_DACL_SECURITY_INFORMATION,
                                     NULL, NULL, acl, NULL);
  if (code != ERROR_SUCCESS) fail(path, "cannot restrict access", code);
}

/* Metrics */

/* Mount point, size and used bytes. A volume that cannot be queried has only its mount point. */
static void print_disk(wchar_t *root) {
  ULARGE_INTEGER total, unused;
  BOOL is_read = GetDiskFreeSpaceExW(root, NULL, &total, &unused);
  size_t last = wcslen(root) - 1;
  root[last] = L'\0';
  put(stdout, root);
  root[last] = L'\\';
  if (is_read) printf("\t%llu\t%llu", total.QuadPart, total.QuadPart - unused.QuadPart);
  printf("\n");
}

/* Volumes without a letter, under their first folder. Recovery partitions have no path. */
static void list_folder_mounts(void) {
  static wchar_t volume[MAX_PATH], paths[32768];
  HANDLE search = FindFirstVolumeW(volume, MAX_PATH);
  if (search == INVALID_HANDLE_VALUE) return;
  do {
    DWORD length;
    if (GetDriveTypeW(volume) != DRIVE_FIXED ||
        !GetVolumePathNamesForVolumeNameW(volume, paths, ARRAYSIZE(paths), &length))
      continue;
    BOOL has_letter = FALSE;
    for (wchar_t *path = paths; *path; path += wcslen(path) + 1) has_letter |= wcslen(path) == 3;
    if (paths[0] && !has_letter) print_disk(paths);
  } while (FindNextVolumeW(search, volume, MAX_PATH));
  FindVolumeClose(search);
}

static void list_disks(void) {
  SetErrorMode(SEM_FAILCRITICALERRORS);
  for (wchar_t root[] = L"A:\\"; root[0] <= L'Z'; root[0]++)
    if (GetDriveTypeW(root) == DRIVE_FIXED) print_disk(root);
  list_folder_mounts();
}

static void list_interfaces(void) {
  MIB_IF_TABLE2 *table;
  DWORD code = GetIfTable2(&table);
  if (code != NO_ERROR) fail(L"interfaces", "cannot list them", code);
  for (ULONG i = 0; i < table->NumEntries; i++) {
    MIB_IF_ROW2 *row = &table->Table[i];
    /* Filter drivers repeat the counters of their adapter. */
    if (row->InterfaceAndOperStatusFlags.FilterInterface || row->OperStatus != IfOperStatusUp) continue;
    put(stdout, row->Alias);
    printf("\t%llu\t%llu\t%d\n", row->InOctets, row->OutOctets,
           row->InterfaceAndOperStatusFlags.HardwareInterface != 0);
  }
}

/* Services */

static SC_HANDLE open_manager(DWORD access) {
  SC_HANDLE manager = OpenSCManagerW(NULL, NULL, access);
  if (manager == NULL) fail(L"service control manager", "cannot open it", GetLastError());
  return manager;
}

/* Name, state, start type (-1 if unreadable) and last exit code. */
static void list_services(void) {
  SC_HANDLE manager = open_manager(SC_MANAGER_ENUMERATE_SERVICE);
  static union { ENUM_SERVICE_STATUSW list[1]; BYTE room[256 * 1024]; } all;
  static union { QUERY_SERVICE_CONFIGW config; BYTE room[8192]; } one;
  DWORD size, count;
  if (!EnumServicesStatusW(manager, SERVICE_WIN32, SERVICE_STATE_ALL, all.list, sizeof all, &size, &count, NULL))
    fail(L"services", "cannot list them", GetLastError());
  for (ENUM_SERVICE_STATUSW *each = all.list; count-- > 0; each++) {
    SC_HANDLE service = OpenServiceW(manager, each->lpServiceName, SERVICE_QUERY_CONFIG);
    BOOL known = service != NULL && QueryServiceConfigW(service, &one.config, sizeof one, &size);
    put(stdout, each->lpServiceName);
    printf("\t%lu\t%d\t%lu\n", each->ServiceStatus.dwCurrentState,
           known ? (int)one.config.dwStartType : -1, each->ServiceStatus.dwWin32ExitCode);
    if (service != NULL) CloseServiceHandle(service);
  }
}

static void await_state(SC_HANDLE service, const wchar_t *name, DWORD wanted) {
  SERVICE_STATUS status;
  for (int waited = 0; waited < WAIT_MS; waited += 100, Sleep(100)) {
    if (!QueryServiceStatus(service, &status)) fail(name, "cannot query it", GetLastError());
    if (status.dwCurrentState == wanted) return;
    if (status.dwCurrentState == SERVICE_STOPPED) fail(name, "it did not start", status.dwWin32ExitCode);
  }
  fail(name, "timed out", 0);
}

static void control(const wchar_t *verb, const wchar_t *name) {
  BOOL start = !wcscmp(verb, L"start"), stop = !wcscmp(verb, L"stop"), remove = !wcscmp(verb, L"delete");
  DWORD access = start ? SERVICE_START : stop ? SERVICE_STOP : remove ? DELETE : SERVICE_CHANGE_CONFIG;
  SC_HANDLE service = OpenServiceW(open_manager(SC_MANAGER_CONNECT), name, access | SERVICE_QUERY_STATUS);
  SERVICE_STATUS status;
  BOOL done;
  if (service == NULL) fail(name, "cannot open the service", GetLastError());
  if (start) done = StartServiceW(service, 0, NULL) || GetLastError() == ERROR_SERVICE_ALREADY_RUNNING;
  else if (stop) done = ControlService(service, SERVICE_CONTROL_STOP, &status) || GetLastError() == ERROR_SERVICE_NOT_ACTIVE;
  else if (remove) done = DeleteService(service);
  else done = ChangeServiceConfigW(service, SERVICE_NO_CHANGE, wcscmp(verb, L"enable") ? SERVICE_DISABLED : SERVICE_AUTO_START,
                                   SERVICE_NO_CHANGE, NULL, NULL, NULL, NULL, NULL, NULL, NULL);
  if (!done) fail(name, "the request failed", GetLastError());
  if (start || stop) await_state(service, name, start ? SERVICE_RUNNING : SERVICE_STOPPED);
  CloseServiceHandle(service);
}

static void register_service(void) {
  wchar_t own[LENGTH], line[LENGTH * 2];
  GetModuleFileNameW(NULL, own, LENGTH);
  swprintf(line, LENGTH * 2, L"\"%ls\" host", own);
  if (!CreateServiceW(open_manager(SC_MANAGER_CREATE_SERVICE), SERVICE, L"OpsBro agent", SERVICE_QUERY_STATUS,
                      SERVICE_WIN32_OWN_PROCESS, SERVICE_AUTO_START, SERVICE_ERROR_NORMAL, line, NULL, NULL,
                      NULL, NULL, NULL))
    fail(SERVICE, "cannot create the service", GetLastError());
}

/* The service host */

static SERVICE_STATUS_HANDLE status_handle;
static HANDLE stop_requested;

static void report(DWORD state, DWORD code) {
  DWORD accepted = state == SERVICE_RUNNING ? SERVICE_ACCEPT_STOP | SERVICE_ACCEPT_SHUTDOWN : 0;
  SERVICE_STATUS status = {SERVICE_WIN32_OWN_PROCESS, state, accepted, code, 0, 0, 20000};
  SetServiceStatus(status_handle, &status);
}

static void WINAPI on_control(DWORD request) {
  if (request != SERVICE_CONTROL_STOP && request != SERVICE_CONTROL_SHUTDOWN) return;
  report(SERVICE_STOP_PENDING, 0);
  SetEvent(stop_requested);
}

/* Runs the agent's CLI in a job, so that its children end with the service. */
static HANDLE run_agent(const wchar_t *words, HANDLE job, HANDLE errors) {
  wchar_t folder[LENGTH], node[LENGTH * 2], line[LENGTH * 4];
  GetModuleFileNameW(NULL, folder, LENGTH);
  *wcsrchr(folder, L'\\') = 0;
  swprintf(node, LENGTH * 2, L"%ls\\node.exe", folder);
  swprintf(line, LENGTH * 4, L"\"%ls\" " NODE_FLAGS " \"%ls\\agent\\opsbro.mjs\" %ls", node, folder, words);
  SECURITY_ATTRIBUTES inherited = {sizeof inherited, NULL, TRUE};
  HANDLE none = CreateFileW(L"NUL", GENERIC_READ | GENERIC_WRITE, FILE_SHARE_READ | FILE_SHARE_WRITE,
                            &inherited, OPEN_EXISTING, 0, NULL);
  STARTUPINFOW startup = {.cb = sizeof startup, .dwFlags = STARTF_USESTDHANDLES,
                          .hStdInput = none, .hStdOutput = none, .hStdError = errors};
  PROCESS_INFORMATION process;
  BOOL started = CreateProcessW(node, line, NULL, NULL, TRUE, CREATE_SUSPENDED | DETACHED_PROCESS, NULL,
                                folder, &startup, &process);
  CloseHandle(none);
  if (!started) return NULL;
  AssignProcessToJobObject(job, process.hProcess);
  ResumeThread(process.hThread);
  CloseHandle(process.hThread);
  return process.hProcess;
}

/* Restarts the agent after a crash. Returns a Windows error code. */
static DWORD supervise(HANDLE job, HANDLE errors) {
  for (;;) {
    HANDLE waits[] = {stop_requested, run_agent(L"agent start", job, errors)};
    DWORD code;
    if (waits[1] == NULL) return ERROR_FILE_NOT_FOUND;
    if (WaitForMultipleObjects(2, waits, FALSE, INFINITE) == WAIT_OBJECT_0) {
      run_agent(L"agent stop", job, errors);
      WaitForSingleObject(waits[1], 15000);
      return NO_ERROR;
    }
    GetExitCodeProcess(waits[1], &code);
    CloseHandle(waits[1]);
    if (code == 0) return NO_ERROR;
    if (code == 78) return ERROR_BAD_CONFIGURATION;
    if (WaitForSingleObject(stop_requested, 5000) == WAIT_OBJECT_0) return NO_ERROR;
  }
}

static void WINAPI service_main(DWORD count, wchar_t **arguments) {
  (void)count, (void)arguments;
  wchar_t base[MAX_PATH], path[LENGTH];
  stop_requested = CreateEventW(NULL, TRUE, FALSE, NULL);
  status_handle = RegisterServiceCtrlHandlerW(SERVICE, on_control);
  if (SHGetFolderPathW(NULL, CSIDL_COMMON_APPDATA, NULL, 0, base) != S_OK) exit(1);
  SetEnvironmentVariableW(L"ProgramData", base);
  swprintf(path, LENGTH, L"%ls\\OpsBro", base);
  protect(path);
  wcscat(path, L"\\service-errors.log");
  SECURITY_ATTRIBUTES inherited = {sizeof inherited, NULL, TRUE};
  HANDLE errors = CreateFileW(path, GENERIC_WRITE, FILE_SHARE_READ, &inherited, CREATE_ALWAYS, 0, NULL);
  HANDLE job = CreateJobObjectW(NULL, NULL);
  JOBOBJECT_EXTENDED_LIMIT_INFORMATION limits = {.BasicLimitInformation.LimitFlags = JOB_OBJECT_LIMIT_KILL_ON_JOB_CLOSE};
  SetInformationJobObject(job, JobObjectExtendedLimitInformation, &limits, sizeof limits);
  report(SERVICE_RUNNING, 0);
  DWORD code = supervise(job, errors);
  TerminateJobObject(job, 1);
  CloseHandle(errors);
  report(SERVICE_STOPPED, code);
}

/* Registry values below HKEY_LOCAL_MACHINE */

/* Prints nothing for a missing value, otherwise its type and data. */
static void registry_get(const wchar_t *key, const wchar_t *name) {
  static union { DWORD number; wchar_t text[LENGTH * 4]; } data;
  DWORD type, size = sizeof data - sizeof(wchar_t);
  LSTATUS code = RegGetValueW(HKEY_LOCAL_MACHINE, key, name, RRF_RT_ANY | RRF_NOEXPAND, &type, &data, &size);
  if (code == ERROR_FILE_NOT_FOUND) return;
  if (code != ERROR_SUCCESS) fail(key, "cannot read the value", code);
  if (type == REG_DWORD) printf("dword\t%lu", data.number);
  else if (type == REG_SZ) fputs("string\t", stdout), put(stdout, data.text);
  else printf("other\t%lu", type);
}

static void registry_set(const wchar_t *key, const wchar_t *name, const wchar_t *type, const wchar_t *text) {
  DWORD number = wcstoul(text, NULL, 10);
  LSTATUS code = !wcscmp(type, L"dword")
      ? RegSetKeyValueW(HKEY_LOCAL_MACHINE, key, name, REG_DWORD, &number, sizeof number)
      : RegSetKeyValueW(HKEY_LOCAL_MACHINE, key, name, REG_SZ, text, (wcslen(text) + 1) * sizeof(wchar_t));
  if (code != ERROR_SUCCESS) fail(key, "cannot write the value", code);
}

static void registry_delete(const wchar_t *key, const wchar_t *name) {
  LSTATUS code = RegDeleteKeyValueW(HKEY_LOCAL_MACHINE, key, name);
  if (code != ERROR_SUCCESS && code != ERROR_FILE_NOT_FOUND) fail(key, "cannot delete the value", code);
}

int wmain(int count, wchar_t **words) {
#define IS(verb, arguments) (count == 2 + (arguments) && !wcscmp(words[1], verb))
  _setmode(_fileno(stdout), _O_BINARY);
  SERVICE_TABLE_ENTRYW table[] = {{SERVICE, service_main}, {NULL, NULL}};
  if (IS(L"host", 0)) return !StartServiceCtrlDispatcherW(table);
  else if (IS(L"register", 0)) register_service();
  else if (IS(L"start", 1) || IS(L"stop", 1) || IS(L"enable", 1) || IS(L"disable", 1) || IS(L"delete", 1))
    control(words[1], words[2]);
  else if (IS(L"protect", 1)) protect(words[2]);
  else if (IS(L"check", 1)) check_owner(words[2]);
  else if (IS(L"disks", 0)) list_disks(), puts("end");
  else if (IS(L"interfaces", 0)) list_interfaces(), puts("end");
  else if (IS(L"services", 0)) list_services(), puts("end");
  else if (IS(L"registry-get", 2)) registry_get(words[2], words[3]);
  else if (IS(L"registry-set", 4)) registry_set(words[2], words[3], words[4], words[5]);
  else if (IS(L"registry-delete", 2)) registry_delete(words[2], words[3]);
  else fail(L"opsbro-helper", "unknown command; use opsbro.cmd", 0);
  return 0;
}
