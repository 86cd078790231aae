/** Lets a test fixture add a sentence to the errors of its cluster's calls, without a public method for that. */
import type { ClusterError, ErrorCode } from '../base/errors/errors.js';
import type { Cluster } from './cluster.js';

export const errorAdvice = new WeakMap<Cluster, Map<ErrorCode, (error: ClusterError) => string | undefined>>();
