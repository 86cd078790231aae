/** Describes operating system and Node errors in plain words. Programs find the code in `details`. */
import { messageOf } from './errors.ts';

const CAUSES: readonly (readonly [codes: RegExp, cause: string])[] = [
  [/^ENOENT$/, 'no such file'],
  [/^(EACCES|EPERM)$/, 'this user lacks the permission'],
  [/^EISDIR$/, 'it is a folder'],
  [/^(ENOTDIR|EEXIST)$/, 'it or a part of its path is not a folder'],
  [/^ENOTEMPTY$/, 'the folder is not empty'],
  [/^ENAMETOOLONG$/, 'the name is too long'],
  [/^ELOOP$/, 'its symbolic links form a loop'],
  [/^ENXIO$/, 'it is a socket or a missing device'],
  [/^EROFS$/, 'its disk is read-only'],
  [/^ENOSPC$/, 'the storage is full'],
  [/^EDQUOT$/, 'the disk quota of this user is used up'],
  [/^EFBIG$/, 'the file has reached the size limit (ulimit -f)'],
  [/^EIO$/, 'the disk reports an error'],
  [/^(EMFILE|ENFILE)$/, 'too many files are open (ulimit -n)'],
  [/^(ENOMEM|EAGAIN)$/, 'the system has no more memory or processes'],
  [/^E2BIG$/, 'its arguments and environment are too long'],
  [/^EADDRINUSE$/, 'the port is in use'],
  [/^EADDRNOTAVAIL$/, 'this machine does not have that address'],
  [/^(ENOTFOUND|EAI_\w+)$/, 'this machine does not know the host'],
  [/^(EHOSTUNREACH|ENETUNREACH)$/, 'there is no route to the host'],
  [/^ECONNREFUSED$/, 'nothing listens on that port'],
  [/^(ECONNRESET|EPIPE|UND_ERR_SOCKET)$/, 'the other side closed the connection'],
  [/^(ETIMEDOUT|UND_ERR_\w+_TIMEOUT)$/, 'the other side did not respond in time'],
  [/^ERR_SSL_(WRONG_VERSION_NUMBER|PACKET_LENGTH_TOO_LONG)$/, 'the other side does not use TLS'],
];

export function codeOf(thrown: unknown): string | undefined {
  const { code } = Object(thrown) as { readonly code?: unknown };
  return typeof code === 'string' ? code : undefined;
}

/** Takes an error, or its code. The result continues a phrase such as "cannot read x: ". */
export function causeOf(thrown: unknown): string {
  const code = typeof thrown === 'string' ? thrown : (codeOf(thrown) ?? '');
  // OpenSSL's own message begins with numbers and the name of a function.
  const { reason } = Object(thrown) as { readonly reason?: unknown };
  if (code === 'ERR_TLS_CERT_ALTNAME_INVALID' && typeof reason === 'string')
    return `the certificate is for another name than that of the address (${reason.replace(/: $/, '')})`;
  return CAUSES.find(([codes]) => codes.test(code))?.[1] ?? (typeof reason === 'string' ? reason : messageOf(thrown));
}
